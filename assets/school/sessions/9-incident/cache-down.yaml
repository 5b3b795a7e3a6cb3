minutes: 7
lights: [apps, redis-primaries, mongo-primary]
title: { en: When the cache is gone, ar: حين يغيب الـ cache }
text:
  en: |
    Faults come in chains, and the most common chain starts at the cache. The database normally sees only the misses. At a hit rate of 90 % that is one read in ten, so without the cache its load is ten times as high. At 95 % it is twenty times as high. The better the cache, the harder the fall.

    ::picture tenfold

    Do this calculation before the incident. If the database would not survive, prepare **load shedding**: reject some requests, or switch off expensive pages, so that orders still get through. Let the traffic back in gradually while the cache warms up.

    The application also has to notice quickly that Redis is gone. Code that falls back to the database needs an error to react to, but many Redis clients first hold commands in an **offline queue** while they try to reconnect. The example sends `GET` to a port on which nothing listens, with and without that queue.

    ::example offline-queue

    With the queue, the command is still waiting when the example gives up, and so is the visitor. Without it, the error arrives at once and the code can read the database. For a cache, turn the queue off and set a short `commandTimeout`, which also covers a node that is frozen.
  ar: |
    تأتي الأعطال في سلاسل، وأشيع سلسلة تبدأ من الـ cache. فلا يصل إلى قاعدة البيانات عادة إلا ما لم يوجد فيه. وعند نسبة hit rate قدرها 90 % تصلها قراءة من كل عشر، فيصير حملها من دونه عشرة أضعاف. وعند 95 % يصير عشرين ضعفًا. فكلما كان الـ cache أنجح كان غيابه أقسى.

    ::picture tenfold

    أجرِ هذا الحساب قبل الحادثة. فإن كانت قاعدة البيانات لن تصمد فجهّز **تخفيف الحمل** (load shedding): ارفض بعض الطلبات، أو أوقف الصفحات المكلفة، لتبقى عمليات الشراء ممكنة. ثم أعد الحركة تدريجيًا ريثما يمتلئ الـ cache.

    وعلى التطبيق أيضًا أن يلاحظ غياب Redis بسرعة. فالكود الذي يلجأ إلى قاعدة البيانات يحتاج إلى خطأ يتصرف عنده، لكن كثيرًا من مكتبات Redis تحتجز الأوامر أولًا في **طابور انتظار** (offline queue) وهي تحاول الاتصال من جديد. يرسل المثال `GET` إلى منفذ لا يستمع عليه أحد، مرة مع هذا الطابور ومرة من دونه.

    ::example offline-queue

    مع الطابور يبقى الأمر منتظرًا إلى أن يتخلى عنه المثال، والزائر ينتظر معه. ومن دونه يصل الخطأ فورًا، فيستطيع الكود أن يقرأ من قاعدة البيانات. فأوقف الطابور في عميل الـ cache، واضبط `commandTimeout` على مهلة قصيرة، فهي تغطي حالة العقدة المتجمّدة أيضًا.
mistake:
  en: Calling the cache optional because the code has a fallback. It is optional only if the database can carry the full load, and only a test shows that.
  ar: اعتبار الـ cache اختياريًا لأن في الكود بديلًا عنه. فهو لا يكون اختياريًا إلا إذا احتملت قاعدة البيانات الحمل كاملًا، ولا يثبت ذلك إلا اختبار.
slides:
  - picture: tenfold
    say:
      en: The better the cache, the harder the fall. If the database would not survive, prepare **load shedding**.
      ar: كلما كان الـ cache أفضل كان غيابه أقسى. فإن كانت قاعدة البيانات لا تحتمله فجهّز **تخفيف الحمل**.
  - example: offline-queue
    title: { en: Fail fast without the cache, ar: افشل سريعًا عند غياب الـ cache }
    say:
      en: An **offline queue** keeps the visitor waiting. Turn it off, and set a short `commandTimeout`.
      ar: '**طابور الانتظار** يُبقي الزائر منتظرًا. عطّله، واضبط `commandTimeout` على مدة قصيرة.'
notes:
  en: Ask what is demanded of a database that is half busy at a hit rate of 95 % when the cache fails. Twenty times a half, so ten times its capacity.
  ar: اسأل ماذا يُطلب من قاعدة بيانات مشغولة بنصف طاقتها عند نسبة hit rate قدرها 95 % إذا تعطل الـ cache. عشرون ضعف النصف، أي عشرة أضعاف طاقتها.
pictures:
  tenfold:
    caption:
      en: Of 100 reads, the database gets 10 with the cache, and all of them without it.
      ar: من كل مئة قراءة تصل إلى قاعدة البيانات عشر مع الـ cache، وتصل كلها من دونه.
    bars:
      - { label: { en: With the cache, ar: مع الـ cache }, parts: [{ size: 10, say: '10', tone: good }] }
      - { label: { en: Its capacity, ar: طاقتها }, parts: [{ size: 30, say: '30', tone: muted }] }
      - { label: { en: Without the cache, ar: دون الـ cache }, parts: [{ size: 100, say: '100', tone: bad }] }
examples:
  offline-queue:
    js: |
      for (const enableOfflineQueue of [true, false]) {
        const options = { port: {{listen.port}}, retryStrategy: () => 500, enableOfflineQueue };
        const cache = redis.nodes()[0].duplicate(options).on('error', () => {});

        const result = await Promise.race([
          cache.get('lesson:product').catch(() => 'an error at once'),
          sleep(500).then(() => 'still waiting after 500 ms'),
        ]);
        console.log({ enableOfflineQueue, result });
        cache.disconnect();
      }
    expect: ['true, result: .still waiting', 'false, result: .an error at once']
