exercise: trouble.slow-answers
session: 8
number: 1
title: { en: The shop answers slowly, ar: المتجر يرد ببطء }
minutes: 30
lab: { shape: minimal, load: shop }
goal:
  en: Visitors say that the shop is slow. Every server is up. Find the cause before you change anything, then remove it. Another seed brings another cause.
  ar: يشكو الزوار من بطء المتجر، والخوادم كلها تعمل. اعرف السبب قبل أن تغيّر شيئًا، ثم أزله. وكل بذرة تأتي بسبب آخر.
variants:
  - { name: index, faults: [{ fault: lost-index, hidden: true }] }
  - { name: report, faults: [{ fault: slow-query, on: mongo-1, hidden: true }, { wait: 2 s }] }
  - { name: cache, faults: [{ act: shop.switch, with: { cache: false } }] }
steps:
  - id: cause
    title: { en: Name the cause, ar: سمِّ السبب }
    how:
      en: Rule out one cause after the other. Read the hit rate in the Shop tab. On the MongoDB screen, read the running operations, the slow queries and the indexes. On the Redis screen, read the response time.
      ar: استبعد الأسباب واحدًا بعد آخر. اقرأ نسبة hit rate في قسم المتجر. وفي شاشة MongoDB اقرأ العمليات الجارية والاستعلامات البطيئة والفهارس. وفي شاشة Redis اقرأ زمن الرد.
    open: mongo?tab=queries
    choose:
      - id: index
        right: index
        label: { en: A query has lost its index, ar: فقد استعلام فهرسه }
        say:
          en: The orders of a customer are still found by an index. Without it, the slow queries would show COLLSCAN for them.
          ar: ما زالت طلبات العميل تُقرأ عبر فهرس. ولولاه لظهر لها COLLSCAN في الاستعلامات البطيئة.
      - id: report
        right: report
        label: { en: One long operation keeps the database busy, ar: عملية طويلة واحدة تشغل قاعدة البيانات }
        say:
          en: No operation has been running for long. Look at the running operations of MongoDB.
          ar: لا توجد عملية تعمل منذ وقت طويل. انظر إلى العمليات الجارية في MongoDB.
      - id: cache
        right: cache
        label: { en: The cache answers nothing, ar: لا يجيب الـ cache عن شيء }
        say:
          en: The cache still answers requests. Look at its hit rate in the Shop tab.
          ar: ما زال الـ cache يجيب عن الطلبات. انظر إلى نسبة إصابته في قسم المتجر.
      - id: network
        label: { en: The network to Redis is slow, ar: الشبكة إلى Redis بطيئة }
        say:
          en: Redis answers as fast as ever. A slow network would delay even a PING.
          ar: يرد Redis بسرعته المعتادة. ولو كانت الشبكة بطيئة لتأخر حتى الأمر PING.
    hints:
      - en: Does the database get more queries than usual, or does each query take longer?
        ar: هل تصل إلى قاعدة البيانات استعلامات أكثر من المعتاد، أم صار كل استعلام أطول؟
        costs: 5
      - en: Look at three places. They are the hit rate of the shop, the running operations, and the indexes of `almashooq.orders`.
        ar: انظر في ثلاثة أماكن، هي نسبة hit rate في المتجر، والعمليات الجارية، وفهارس `almashooq.orders`.
        costs: 10
  - id: repaired
    title: { en: The cause is gone, ar: زال السبب }
    how:
      en: Build a lost index with "Build an index". End a long operation with "Kill a running operation". Switch a cache on in the Shop tab.
      ar: ابنِ الفهرس المفقود عبر «بناء فهرس». وأنهِ العملية الطويلة عبر «إنهاء عملية جارية». وشغّل الـ cache من قسم المتجر.
    open: runbooks
    check:
      - { reading: mongo.index, of: almashooq.orders customerId, is: ready }
      - { reading: mongo.long-operations, is: 0 }
      - { reading: app.hit-rate, at-least: 20 % }
    for: 3 s
    within: 10 s
    wrong:
      - when: { reading: lab.stopped, above: 0 }
        say:
          en: You stopped a server. That turns a slow shop into a broken one. Start it again, and remove only the cause.
          ar: أوقفت خادمًا، فصار المتجر البطيء متجرًا معطلًا. شغّله من جديد وأزل السبب وحده.
      - when: { reading: mongo.index, of: almashooq.orders customerId, is: none }
        say:
          en: No index of the orders begins with `customerId`. An index helps only a query that names its first field.
          ar: لا يبدأ أي فهرس للطلبات بالحقل `customerId`. ولا ينفع الفهرس إلا استعلامًا يذكر أول حقوله.
      - when: { reading: mongo.long-operations, above: 0 }
        say:
          en: The long operation still runs. It does not end by itself, and no index or cache helps against it.
          ar: ما زالت العملية الطويلة تعمل. لن تنتهي من تلقاء نفسها، ولا ينفع معها فهرس ولا cache.
    hints:
      - en: The screen on which you found the cause offers its repair.
        ar: الشاشة التي وجدت فيها السبب تعرض إصلاحه.
        costs: 5
solutions:
  - name: builds-the-index
    variant: index
    passes: true
    do:
      - { answer: cause, with: [index] }
      - { runbook: mongo.create-index, with: { namespace: almashooq.orders, keys: '{{ "customerId": 1 }}' } }
  - name: ends-the-operation
    variant: report
    passes: true
    do:
      - { answer: cause, with: [report] }
      - { act: mongo.kill-long-operations }
  - name: switches-the-cache-on
    variant: cache
    passes: true
    do:
      - { answer: cause, with: [cache] }
      - { act: shop.switch, with: { cache: true } }
  - name: wrong-first-field
    variant: index
    passes: false
    stops-at: repaired
    says: names its first field
    do:
      - { answer: cause, with: [index] }
      - {
          runbook: mongo.create-index,
          with: { namespace: almashooq.orders, keys: '{{ "total": 1, "customerId": 1 }}' },
        }
  - name: waits-it-out
    variant: report
    passes: false
    stops-at: repaired
    says: does not end by itself
    do:
      - { answer: cause, with: [report] }
