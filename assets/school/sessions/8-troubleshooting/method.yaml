minutes: 6
lights: [visitor, nginx, apps]
title: { en: A method instead of guesses, ar: منهج بدل التخمين }
text:
  en: |
    Under pressure, people try whatever helped last time. A fixed method is faster, because each step rules something out.

    1. State the symptom exactly: what is wrong, for whom, and since when?
    2. Ask what changed at that time, such as a release, a setting or the traffic.
    3. Follow the request through the platform, and find where the time is lost.
    4. Name one cause, and what you would see if it were true. Then look.
    5. Change one thing, and measure the symptom again.

    For a slow shop there are four usual suspects. Check the hit rate first, because a cache that stops working makes a healthy database look guilty.

    ::picture suspects

    The example carries out step 3. It times the same request through nginx and directly, and then the cheapest possible command on each database.

    ::example layers

    The values depend on the machine and its load, so note yours while the lab is healthy, and compare with them later. If only the first line is slow, look at nginx. If both requests are slow and both pings are fast, the time goes into queries or application code. If even a ping is slow, the server is blocked or the network is slow.

    In Marsad, begin on the **Overview**, and find the moment at which the symptom began in **History → Recorder**.
  ar: |
    تحت الضغط يجرّب الناس ما نفع في المرة السابقة. والمنهج الثابت أسرع، لأن كل خطوة فيه تستبعد احتمالًا.

    1. صِف العَرَض بدقة: ما الخلل، وعند من، ومنذ متى؟
    2. اسأل ما الذي تغيّر في ذلك الوقت، كإصدار أو إعداد أو حجم الحركة.
    3. تتبّع الطلب عبر المنصة، واعرف أين يضيع الوقت.
    4. حدّد سببًا واحدًا، وقل ماذا سترى لو كان صحيحًا، ثم انظر.
    5. غيّر شيئًا واحدًا، وقِس العَرَض من جديد.

    ولبطء المتجر أربعة أسباب معتادة. افحص نسبة hit rate أولًا، لأن تعطل الـ cache يجعل قاعدة البيانات السليمة تبدو هي السبب.

    ::picture suspects

    ينفّذ المثال الخطوة الثالثة. فهو يقيس الطلب نفسه عبر nginx ثم مباشرة، وبعدها يقيس أخف أمر ممكن في كل قاعدة بيانات.

    ::example layers

    تختلف القيم باختلاف الجهاز وحمله، فدوّنها والمختبر سليم لتقارن بها لاحقًا. إن كان السطر الأول وحده بطيئًا فانظر في nginx. وإن كان الطلبان بطيئين وأمرا ping سريعين فالوقت يضيع في الاستعلامات أو في كود التطبيق. وإن كان ping نفسه بطيئًا فالخادم مشغول بأمر يعطّله أو الشبكة بطيئة.

    وفي مرصد ابدأ من **نظرة عامة**، وابحث عن لحظة بدء العَرَض في **سجل الأحداث** تحت **السجلات**.
mistake:
  en: Beginning with a restart. It erases the slow log and the counters that would have shown the cause, and it can empty the cache as well.
  ar: البدء بإعادة التشغيل. فهي تمحو سجل الأوامر البطيئة والعدّادات التي كانت ستكشف السبب، وقد تفرغ الـ cache أيضًا.
slides:
  - boxes:
      rows:
        - a: { en: 1. State the symptom, ar: 1. حدّد العَرَض }
          b: { en: 2. Ask what changed, ar: 2. اسأل ماذا تغيّر }
          c: { en: 3. Follow the request, ar: 3. تتبّع الطلب }
        - d: { en: 4. Test one cause, ar: 4. اختبر سببًا واحدًا }
          e: { say: { en: '5. Change one thing, and measure', ar: 5. غيّر شيئًا واحدًا وقِس }, tone: good }
    say:
      en: Under pressure, people try whatever helped last time. A method is faster, because each step rules something out.
      ar: تحت الضغط يجرّب الناس ما نفع آخر مرة. والمنهج أسرع، لأن كل خطوة تستبعد احتمالًا.
  - picture: suspects
    title: { en: Four usual suspects, ar: أربعة أسباب معتادة }
    say:
      en: Check the hit rate first. A cache that stops working makes a healthy database look guilty.
      ar: افحص نسبة hit rate أولًا. فتعطّل الـ cache يجعل قاعدة البيانات السليمة تبدو هي السبب.
  - example: layers
    title: { en: 'Where is the time lost?', ar: أين يضيع الوقت؟ }
    say:
      en: Time each layer while the lab is healthy, and note the values. Later, compare with them.
      ar: قِس زمن كل طبقة والمختبر سليم، وسجّل القيم. ثم قارن بها لاحقًا.
notes:
  en: Ask the class to turn "the shop is slow" into an exact symptom. A good one is "since 10:40 the p95 of the order history is 900 ms instead of 30, and other pages are normal". Ask what that already rules out. nginx and the visitors' network.
  ar: اطلب من المتدربين تحويل عبارة «المتجر بطيء» إلى عَرَض دقيق، مثل «منذ العاشرة وأربعين دقيقة صار p95 لصفحة الطلبات السابقة 900 ms بدل 30، وبقية الصفحات طبيعية». اسأل ماذا يستبعد هذا الوصف وحده. يستبعد nginx وشبكة الزوار.
pictures:
  suspects:
    caption:
      en: Each of the four usual causes has its own place to look.
      ar: لكل سبب من الأسباب الأربعة المعتادة مكان تنظر فيه.
    boxes:
      rows:
        - a: { en: Cache misses, ar: كثرة misses }
          b: { en: Redis is blocked, ar: Redis معطَّل بأمر }
          c: { en: Slow queries, ar: استعلامات بطيئة }
          d: { en: Slow network, ar: شبكة بطيئة }
        - e: { say: hit rate, tone: good }
          f: { say: { en: Slow log and clients, ar: الأوامر البطيئة والعملاء }, tone: good }
          g: { say: { en: Plans and operations, ar: الخطط والعمليات }, tone: good }
          h: { say: { en: Time of a ping, ar: مدة ping }, tone: good }
      arrows: [{ from: a, to: e }, { from: b, to: f }, { from: c, to: g }, { from: d, to: h }]
examples:
  layers:
    js: |
      async function time(name, work) {
        await work(); // the first call also opens the connection
        const began = performance.now();
        await work();
        console.log(name.padEnd(16), (performance.now() - began).toFixed(1), 'ms');
      }
      const path = '/api/customers/customer-00349/orders';
      await time('through nginx', async () => (await fetch(`http://{{nginx}}${path}`)).text());
      await time('app-1 directly', async () => (await fetch(`http://{{app-1}}${path}`)).text());
      await time('Redis ping', () => redis.ping());
      await time('MongoDB ping', () => db.command({ ping: 1 }));
    slow: true
    expect: ['^through nginx +[\d.]+ ms', '^MongoDB ping +[\d.]+ ms']
