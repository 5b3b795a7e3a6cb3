chapter: mongo
order: 3
screens: [mongo?tab=queries, mongo?tab=operations]
title:
  en: Find a slow query
  ar: العثور على استعلام بطيء
when:
  en: Pages load slowly, or MongoDB uses much processor time.
  ar: تتأخر الصفحات، أو يستهلك MongoDB المعالج بشدة.
steps:
  - en: Open **MongoDB**, then **Slow queries**. Queries that differ only in their values are one row.
    ar: افتح **MongoDB** ثم **الاستعلامات البطيئة**. تُجمع الاستعلامات التي لا تختلف إلا في قيمها في سطر واحد.
    go: '#/mongo?tab=queries'
  - en: Press **Explain** to see how the server finds it now. Marsad names an index where one would help.
    ar: اضغط **شرح** لترى كيف يجده الخادم الآن. يقترح مرصد فهرسًا إن كان سيفيد.
  - en: If one query holds everything up right now, find it among the running operations and press **End it…**
    ar: إن كان استعلام يعطّل كل شيء الآن فابحث عنه بين العمليات الجارية واضغط **إنهاؤها…**
    go: '#/mongo?tab=operations'
commands:
  - run: marsad queries
    en: Lists the slow queries of all members.
    ar: يسرد الاستعلامات البطيئة في كل الأعضاء.
  - run: marsad operations
    en: Lists what runs now.
    ar: يسرد ما يجري الآن.
trouble:
  - en: The list is empty. MongoDB writes down only what takes over 100 ms. Press **Set the profiler…** to lower that for a while.
    ar: القائمة فارغة. لا يسجّل MongoDB إلا ما يتجاوز 100 ميلي ثانية. اضغط **ضبط الـ profiler…** لخفض الحد مؤقتًا.
  - en: The profiler's run holds other changes of MongoDB back while it is open. Cancel it before you build an index. That puts the setting back.
    ar: يمنع تنفيذ الـ profiler بقية تغييرات MongoDB ما دام مفتوحًا. ألغه قبل بناء فهرس، فيعود الإعداد كما كان.
  - en: You want to practise, but the lab has no slow query. Start the class lab, and run `marsad class-lab scenario slow-answers --seed 0`.
    ar: تريد التدرّب وليس في المختبر استعلام بطيء. شغّل مختبر الصف ثم نفّذ `marsad class-lab scenario slow-answers --seed 0`.
next: [index]
more: [docs/mongodb.md#slow-queries]
