chapter: mongo
order: 7
screens: [mongo?tab=members]
title:
  en: Renew certificates
  ar: تجديد الشهادات
when:
  en: The Overview warns that a server certificate expires soon. If you renew it before then, MongoDB needs no restart.
  ar: تحذّر النظرة العامة من قرب انتهاء شهادة خادم. قبل انتهائها لا يحتاج MongoDB إلى إعادة تشغيل.
steps:
  - en: Get new certificates for the same names from your certificate authority.
    ar: احصل على شهادات جديدة من جهة التوثيق، بالأسماء نفسها.
  - en: Start **Renew MongoDB certificates**. Put the files in place when it asks.
    ar: ابدأ **تجديد شهادات MongoDB**. ضع الملفات في مكانها عندما يطلب ذلك.
    go: '#/runbooks/mongo.renew-certificates'
  - en: Marsad has the members reload the files, then checks the certificate that each one presents.
    ar: يطلب مرصد من الأعضاء قراءتها، ثم يفحص الشهادة التي يعرضها كل عضو.
commands:
  - run: marsad run mongo.renew-certificates
    en: Guides you through the same steps.
    ar: يقودك عبر الخطوات نفسها.
trouble:
  - en: The certificate has already expired. Marsad opens no new connection to that member, and the runbook guides you through the manual steps.
    ar: انتهت الشهادة فعلًا. لا يفتح مرصد اتصالًا جديدًا بذلك العضو، ويقودك الـ runbook يدويًا.
  - en: It is a Redis certificate. Replace its files, then use **Rolling restart of Redis nodes**.
    ar: الشهادة تخص Redis. استبدل ملفاتها ثم استخدم **إعادة تشغيل عقد Redis واحدة تلو الأخرى**.
  - en: The Redis certificate has already expired, so Marsad cannot connect. Replace its files and restart the nodes manually, one at a time, replicas first. A primary without persistence loses its keys, and so do its replicas.
    ar: انتهت شهادة Redis فعلًا فلا يستطيع مرصد الاتصال. استبدل ملفاتها وأعد تشغيل العقد يدويًا واحدة تلو الأخرى، بدءًا بعقد replica. إن كانت عقدة primary لا تحفظ على القرص فستضيع مفاتيحها ومفاتيح عقد replica.
more: [docs/connecting.md#tls]
keywords: [TLS, rotateCertificates, expiry]
