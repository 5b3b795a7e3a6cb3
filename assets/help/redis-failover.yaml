chapter: redis
order: 1
screens: [topology, slots, redis?tab=sentinel]
title:
  en: Fail over a Redis primary
  ar: تنفيذ failover لعقدة primary في Redis
when:
  en: You need to restart or replace a primary's machine, or the primary is down and no replica took over.
  ar: عليك إعادة تشغيل جهاز عقدة primary أو استبداله، أو تعطلت ولم تحل محلها عقدة replica.
steps:
  - en: Open **Overview**, choose a replica of that primary, and press **Fail over to this replica…**
    ar: افتح **نظرة عامة**، واختر عقدة replica تتبعها، ثم اضغط **تنفيذ failover إلى عقدة replica هذه…**
    go: '#/fleet'
  - en: Read the plan, and start the run. The plain mode loses no writes.
    ar: اقرأ الخطة وابدأ. لا يضيع شيء في النمط العادي.
  - en: Watch the **Measurements**. The run ends when the cluster agrees on the new primary.
    ar: راقب **القياسات**. ينتهي التنفيذ عندما يتفق الـ cluster على عقدة primary الجديدة.
commands:
  - run: marsad plan redis.failover replica=<host:port>
    en: Shows the plan, and changes nothing.
    ar: يعرض الخطة ولا يغيّر شيئًا.
  - run: marsad run redis.failover replica=<host:port>
    en: Fails over in a cluster.
    ar: ينفّذه في cluster.
  - run: marsad run redis.sentinel-failover
    en: Fails over under Sentinel.
    ar: ينفّذه عبر Sentinel.
trouble:
  - en: The primary is down, so the plain mode cannot work. Choose the mode `force` under **Options**. Writes that have not reached the replica are lost.
    ar: عقدة primary متوقفة، فلا يعمل النمط العادي. اختر النمط `force` من **الخيارات**. تضيع الكتابات التي لم تصل إلى عقدة replica.
  - en: Most primaries are down. Only `takeover` works then, and it can leave a slot with two owners.
    ar: فُقدت أغلب عقد primary. لا يعمل حينها إلا `takeover`، وقد يترك slot واحدًا بمالكَين.
next: [replica-behind]
keywords: [switchover, promote replica]
more: [docs/redis.md#failing-over, docs/redis.md#redis-under-sentinel]
