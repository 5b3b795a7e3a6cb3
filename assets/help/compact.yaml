chapter: mongo
order: 5
screens: [mongo]
title:
  en: Compact collections to reclaim disk space
  ar: استرجاع مساحة القرص بالأمر compact
when:
  en: You deleted many documents, and the disk is as full as before. MongoDB keeps the freed space for reuse; `compact` returns it to the operating system.
  ar: حذفت مستندات كثيرة وما زال القرص ممتلئًا كما كان. يحتفظ MongoDB بالمساحة ليستخدمها لاحقًا، ويعيدها `compact` إلى نظام التشغيل.
steps:
  - en: Open **Compact collections**, and choose the collections.
    ar: افتح **تصغير الملفات (compact)**، واختر الـ collections.
    go: '#/runbooks/mongo.compact'
  - en: Read the plan, and start the run. Marsad compacts one member at a time.
    ar: اقرأ الخطة وابدأ التنفيذ. يعمل مرصد على عضو واحد في كل مرة.
commands:
  - run: marsad runbooks mongo.compact
    en: Shows the parameters of the runbook.
    ar: يعرض مدخلات الـ runbook.
trouble:
  - en: Little space comes back. `compact` releases only unused space, so archive or delete old documents first.
    ar: لم تعد إلا مساحة قليلة. لا يعيد `compact` إلا المساحة غير المستخدمة، فأرشف المستندات القديمة أو احذفها أولًا.
next: [archive]
keywords: [compaction, fragmentation, reclaim disk space]
more: [docs/mongodb.md#weekly-maintenance]
