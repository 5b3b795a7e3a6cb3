chapter: ready
order: 8
screens: ['readiness?tab=road']
title:
  en: Go from one machine to a replica set and a cluster
  ar: الانتقال من جهاز واحد إلى replica set وإلى cluster
when:
  en: You run a single MongoDB and a single Redis, and the application must stay online while you scale out.
  ar: خادم MongoDB واحد وخادم Redis واحد يحملان كل شيء، ويجب أن يستمر التطبيق أثناء تغيير ذلك.
steps:
  - en: Practise first. Build the shape **One machine** in the class lab, and press **Open the road to a cluster**. Press **Start load** there.
    ar: تدرّب أولًا. ابنِ الشكل **جهاز واحد** في مختبر الصف، واضغط **فتح الطريق إلى cluster**، ثم **بدء الحمل**.
    go: '#/school?tab=lab'
  - en: On your own servers, enter your application server and nginx in the connection. nginx holds the requests while a database restarts.
    ar: على خوادمك، أدخل خادم التطبيق وnginx في ملف الاتصال. يحجز nginx الطلبات أثناء إعادة تشغيل قاعدة البيانات.
  - en: Open **Road to a cluster**. It shows which stages are done, and how the next one affects users.
    ar: افتح **الطريق إلى cluster**. ترى المراحل المنجزة وما سيلاحظه المستخدمون من المرحلة التالية.
    go: '#/readiness?tab=road'
  - en: Press **Read the score** now, and again at the end. The page shows both.
    ar: اضغط **قراءة الدرجة** الآن، ثم مرة أخرى في النهاية. تعرض الصفحة الدرجتين.
  - en: Press **Open the runbook**, and read its plan. The run tells you what to do on the machines. Come back after each run.
    ar: اضغط **فتح runbook** واقرأ خطته. يخبرك التنفيذ بما تفعله على الأجهزة. عد بعد كل تنفيذ.
commands:
  - run: marsad scale-out
    en: Shows the stages, and the next command.
    ar: يعرض المراحل والأمر التالي.
  - run: marsad run road.plain-redis
    en: Disables cluster mode again, as long as Redis is the only node.
    ar: يخرج Redis من وضع cluster ما دام العقدة الوحيدة.
trouble:
  - en: nginx cannot hold requests. Add the line that the run shows to the `server` block, and run again.
    ar: لا يستطيع nginx حجز الطلبات. ضع السطر الذي يذكره التنفيذ في كتلة `server`، وأعد التنفيذ.
  - en: The application gets `CROSSSLOT` errors. Roll back with **Take Redis out of cluster mode**, and give keys that are used together the same hash tag.
    ar: يتلقى التطبيق الخطأ `CROSSSLOT`. ارجع عبر **إخراج Redis من وضع cluster**، وأعطِ المفاتيح التي تُستخدم معًا hash tag واحدًا.
  - en: 'The console stopped during a restart. Resume the run immediately: requests fail until you do.'
    ar: توقف مرصد أثناء إعادة التشغيل. استأنف التنفيذ فورًا، فالطلبات تفشل حتى ذلك الحين.
next: [mongo-failover, redis-failover]
more: [docs/readiness/road.md]
