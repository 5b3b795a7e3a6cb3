chapter: mongo
order: 7
screens: [mongo?tab=members]
title:
  en: Renew certificates
  ar: تجديد الشهادات
when:
  en: The board warns that a certificate of a server ends soon. Before it has expired, MongoDB needs no restart.
  ar: تحذّر اللوحة من قرب انتهاء شهادة خادم. قبل انتهائها لا يحتاج MongoDB إلى إعادة تشغيل.
steps:
  - en: Get new certificates from your authority, for the same names.
    ar: احصل على شهادات جديدة من جهة التوثيق، بالأسماء نفسها.
  - en: Start **Renew the certificates of MongoDB**. Put the files in place when it asks.
    ar: ابدأ **تجديد شهادات MongoDB**. ضع الملفات في مكانها عندما يطلب ذلك.
    go: '#/runbooks/mongo.renew-certificates'
  - en: Marsad lets the members read them, and looks at what each shows then.
    ar: يطلب مرصد من الأعضاء قراءتها، ثم يفحص الشهادة التي يعرضها كل عضو.
commands:
  - run: marsad run mongo.renew-certificates
    en: Leads through the same steps.
    ar: يقودك عبر الخطوات نفسها.
trouble:
  - en: It has expired already. Marsad opens no new connection to that member, and the runbook leads you by hand.
    ar: انتهت الشهادة فعلًا. لا يفتح مرصد اتصالًا جديدًا بذلك العضو، ويقودك الـ runbook يدويًا.
  - en: The certificate is one of Redis. Replace its files, then use **Restart Redis nodes one by one**.
    ar: الشهادة تخص Redis. استبدل ملفاتها ثم استخدم **إعادة تشغيل عقد Redis واحدة تلو الأخرى**.
  - en: That of Redis has expired already, so Marsad cannot connect. Replace its files and restart the nodes by hand, one at a time and replicas first.
    ar: انتهت شهادة Redis فعلًا فلا يستطيع مرصد الاتصال. استبدل ملفاتها وأعد تشغيل العقد يدويًا واحدة تلو الأخرى، بدءًا بعقد replica.
more: [docs/mongodb.md#members, docs/connecting.md#tls]
