chapter: redis
order: 7
screens: [redis?tab=slowlog]
title:
  en: Find out why Redis is slow
  ar: معرفة سبب بطء Redis
when:
  en: Latency is high. A node runs one command at a time, so one slow command blocks all its clients.
  ar: تتأخر الردود. تنفّذ العقدة أمرًا واحدًا في كل مرة، فيعطّل الأمر البطيء كل عملائها.
steps:
  - en: Open **Redis**, then **Slow commands**. The slow logs of all nodes are grouped by application.
    ar: افتح **Redis** ثم **الأوامر البطيئة**. تُجمع سجلات كل العقد حسب التطبيق.
    go: '#/redis?tab=slowlog'
  - en: In **Applications**, press **List the connections** to find that client’s connections.
    ar: في **التطبيقات** اضغط **سرد الاتصالات** لتجد اتصالات ذلك العميل.
    go: '#/applications?list=redis'
  - en: Have the application fixed. Until then, you can press **Disconnect…**
    ar: اطلب تعديل التطبيق. وحتى ذلك الحين يمكنك الضغط على **قطع الاتصال…**
commands:
  - run: marsad slowlog
    en: Lists the slow commands of all nodes.
    ar: يسرد الأوامر البطيئة في كل العقد.
  - run: marsad commandstats
    en: Shows which commands take the most time, and the errors.
    ar: يعرض الأوامر التي تستهلك الوقت، والأخطاء.
trouble:
  - en: The slow log is empty. It counts only execution time, not the network or a fork. Check **Errors and latency spikes**.
    ar: سجل الأوامر البطيئة فارغ. لا يحسب إلا زمن الأمر نفسه، دون الشبكة أو fork. انظر في **الأخطاء والتوقفات**.
  - en: A client that you disconnect usually reconnects immediately.
    ar: يعود العميل الذي تقطع اتصاله فورًا في العادة.
next: [redis-memory]
keywords: [SLOWLOG, latency, slow log]
more: [docs/redis.md#slow-commands]
