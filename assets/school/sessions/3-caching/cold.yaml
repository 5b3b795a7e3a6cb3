minutes: 7
lights: [apps, mongo-primary]
title: { en: Stampedes and cold starts, ar: التدافع والبداية الباردة }
text:
  en: |
    Suppose that a popular key expires, and that loading it takes 50 ms. Every request that arrives in those 50 ms misses too, and starts the same query. This is a **stampede**. It slows the database, so the load takes longer, so even more requests miss.

    The remedy is **single flight**: the first request loads, and the others wait for its result. To do that, you keep a second `Map` that holds the promise of each load that is under way.

    ::picture share

    The example asks a slow service for an exchange rate, for 100 visitors at once.

    ::example single-flight

    Without single flight the service is called 100 times, and with it once. Two details make it work. The promise goes into the `Map` immediately, with no `await` before it, so the second request already finds it. And `.finally()` removes it when the load has ended, whether it succeeded or failed. If the load fails, all who were waiting get the error, and the next request tries again.

    Single flight helps when many requests want one key. After a restart or a deployment, however, the cache is **cold**: all keys are missing at once. The remedy for that is **warming**, which loads the most popular values before the visitors come. It has to be selective and gentle, or it overloads the database that it should protect. The next page shows how.
  ar: |
    افترض أن مفتاحًا كثير الطلب انتهت مدته، وأن تحميله يستغرق 50 ملّي ثانية. كل طلب يصل خلال هذه المدة لا يجده أيضًا، فيبدأ الاستعلام نفسه. وهذا هو **التدافع** (stampede). وهو يبطئ قاعدة البيانات، فيطول التحميل، فتزيد الطلبات التي لا تجد المفتاح.

    وعلاجه طريقة **single flight**: يحمّل الطلب الأول القيمة، وتنتظر البقية نتيجته. ولذلك تحتفظ بـ `Map` ثانٍ فيه الـ promise الخاص بكل تحميل جارٍ.

    ::picture share

    يطلب المثال سعر صرف من خدمة بطيئة، لمئة زائر في وقت واحد.

    ::example single-flight

    من دون single flight تُستدعى الخدمة 100 مرة، ومعها مرة واحدة. ويعتمد ذلك على تفصيلين. الأول أن الـ promise يوضع في `Map` فورًا، دون أن تسبقه `await`، فيجده الطلب الثاني. والثاني أن `.finally()` تحذفه حين ينتهي التحميل، نجح أو فشل. فإذا فشل التحميل وصل الخطأ إلى كل المنتظرين، وحاول الطلب التالي من جديد.

    تنفع هذه الطريقة حين تريد طلبات كثيرة مفتاحًا واحدًا. أما بعد إعادة التشغيل أو النشر فيكون الـ cache **باردًا**، أي أن المفاتيح كلها غائبة معًا. وعلاج ذلك **التسخين** (warming)، وهو تحميل أكثر القيم طلبًا قبل قدوم الزوار. ويجب أن يكون انتقائيًا ومتمهلًا، وإلا أرهق قاعدة البيانات التي جاء ليحميها. وتشرح الصفحة التالية كيف.
mistake:
  en: |
    Removing the promise only after a success. One failed load then stays in the `Map`, and every later request gets the same old error, long after the database has recovered.
  ar: |
    حذف الـ promise بعد النجاح فقط. يبقى عندئذ تحميل فاشل واحد في `Map`، فيتلقى كل طلب لاحق الخطأ القديم نفسه، حتى بعد تعافي قاعدة البيانات.
slides:
  - picture: share
    say:
      en: 'When a popular key expires, every request starts the same query: a **stampede**. With **single flight**, only the first one loads.'
      ar: حين ينتهي مفتاح رائج تبدأ كل الطلبات الاستعلام نفسه، وهذا هو **التدافع**. ومع **single flight** يحمّل الأول وحده.
  - example: single-flight
    title: { en: '100 visitors, one call', ar: مئة زائر واستدعاء واحد }
    say:
      en: Put the promise into the `Map` before any `await`, and remove it when the load has ended.
      ar: ضع الـ promise في `Map` قبل أي `await`، واحذفه حين ينتهي التحميل.
notes:
  en: |
    Ask how many queries one expiry causes at 2,000 requests a second and 50 ms for a load. It causes 100. Ask how many remain with single flight on four application servers: four, one for each. Finally ask whether the trainees' own database would survive its busiest hour with an empty cache.
  ar: |
    اسأل: كم استعلامًا يسبب انتهاء مفتاح واحد عند 2000 طلب في الثانية وتحميل مدته 50 ملّي ثانية؟ مئة استعلام. وكم يبقى منها مع single flight على أربعة خوادم تطبيق؟ أربعة، واحد لكل خادم. وأخيرًا اسأل: هل تصمد قاعدة بياناتهم في ساعة الذروة والـ cache فارغ؟
pictures:
  share:
    caption:
      {
        en: The second request waits for the load that the first one started.,
        ar: ينتظر الطلب الثاني التحميل الذي بدأه الأول.,
      }
    sequence:
      actors:
        {
          a: { en: Request 1, ar: الطلب 1 },
          b: { en: Request 2, ar: الطلب 2 },
          cache: { en: Cache, ar: الـ cache },
          db: { en: Database, ar: قاعدة البيانات },
        }
      steps:
        - { from: a, to: cache, say: get }
        - { from: cache, to: db, say: { en: one query, ar: استعلام واحد } }
        - { from: b, to: cache, say: get }
        - { at: cache, say: { en: a load is under way, ar: يوجد تحميل جارٍ } }
        - { from: db, to: cache, say: { en: value, ar: القيمة }, dashed: true }
        - { from: cache, to: a, dashed: true, tone: good }
        - { from: cache, to: b, dashed: true, tone: good }
examples:
  single-flight:
    js: |
      let calls = 0;
      async function askBank(currency) {
        calls += 1;
        await sleep(50);
        return 3.75;
      }

      const underWay = new Map();
      function rateOf(currency) {
        if (!underWay.has(currency)) {
          const promise = askBank(currency).finally(() => underWay.delete(currency));
          underWay.set(currency, promise);
        }
        return underWay.get(currency);
      }

      const visitors = Array(100).fill('USD');
      await Promise.all(visitors.map((currency) => askBank(currency)));
      console.log('each for itself:', calls, 'calls');

      calls = 0;
      await Promise.all(visitors.map((currency) => rateOf(currency)));
      console.log('single flight:', calls, 'call');
    expect: ['itself: 100 calls', 'single flight: 1 call']
