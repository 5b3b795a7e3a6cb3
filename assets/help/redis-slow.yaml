chapter: redis
order: 7
screens: [redis?tab=slowlog, redis?tab=clients, redis?tab=commands]
title:
  en: Find out why Redis is slow
  ar: معرفة سبب بطء Redis
when:
  en: Answers take long. A node runs one command at a time, so one slow command holds up all its clients.
  ar: تتأخر الردود. تنفّذ العقدة أمرًا واحدًا في كل مرة، فيعطّل الأمر البطيء كل عملائها.
steps:
  - en: Open **Redis**, then **Slow log**. The worst commands of all nodes come first.
    ar: افتح **Redis** ثم **الأوامر البطيئة**. تظهر أسوأ الأوامر في كل العقد أولًا.
    go: '#/redis?tab=slowlog'
  - en: In **Clients**, find who sends them.
    ar: ابحث في **العملاء** عمّن يرسلها.
    go: '#/redis?tab=clients'
  - en: Have the application changed. Until then you can press **Disconnect…**
    ar: اطلب تعديل التطبيق. وحتى ذلك الحين يمكنك الضغط على **قطع الاتصال…**
commands:
  - run: marsad slowlog
    en: Lists the slow commands of all nodes.
    ar: يسرد الأوامر البطيئة في كل العقد.
  - run: marsad commands
    en: Shows which commands take the time, and the errors.
    ar: يعرض الأوامر التي تستهلك الوقت، والأخطاء.
trouble:
  - en: The slow log is empty. It counts only the time inside a command, not the network or a fork. Look at **Errors and standstills**.
    ar: سجل الأوامر البطيئة فارغ. لا يحسب إلا زمن الأمر نفسه، دون الشبكة أو fork. انظر في **الأخطاء والتوقفات**.
  - en: A client that you disconnect usually comes back at once.
    ar: يعود العميل الذي تقطع اتصاله فورًا في العادة.
next: [redis-memory]
