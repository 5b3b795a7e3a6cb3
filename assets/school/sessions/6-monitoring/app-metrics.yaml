minutes: 8
lights: [nginx, apps]
title: { en: Measuring in the application, ar: القياس داخل التطبيق }
text:
  en: |
    The databases know nothing about your visitors, so the application must measure its own requests. It needs to record only three facts about each one: how long it took, which status it had, and whether the cache served it. Five metrics follow from those records.

    ::picture five-metrics

    Collect the records for a **window** of time, such as a minute, summarize them, and start again. A total since the start of the process would hardly move when a fault begins today.

    The example sends 40 requests for 4 products and summarizes them. The shop names the source of each response in the header `X-Cache-Level`. In a real application, the same few lines are a middleware that runs for every request.

    ::example summarize

    No request failed, so the error rate is 0 % and the availability is 100 %. The hit rate is at least 90 %, because only the first request for each product can reach MongoDB. Run it again, and those requests are hits too.

    Note what counts as an error. A status from `500` upwards, a timeout and a refused connection are failures of the service. A `404` for a product that does not exist is a correct response.
  ar: |
    لا تعرف قواعد البيانات شيئًا عن زوارك، فعلى التطبيق أن يقيس طلباته بنفسه. ويكفيه أن يسجّل عن كل طلب ثلاث معلومات: مدته، وحالته، وهل خدمه الـ cache. ومن هذه السجلات تُحسب خمسة مقاييس.

    ::picture five-metrics

    اجمع السجلات خلال **نافذة** زمنية، كدقيقة مثلًا، ثم لخّصها وابدأ من جديد. فالمجموع المتراكم منذ بدء التشغيل لا يكاد يتحرك إذا بدأ عطل اليوم.

    يرسل المثال 40 طلبًا لأربعة منتجات ثم يلخّصها. ويذكر المتجر مصدر كل رد في الترويسة `X-Cache-Level`. وفي التطبيق الحقيقي توضع هذه الأسطر نفسها في middleware يعمل مع كل طلب.

    ::example summarize

    لم يفشل أي طلب، فنسبة الأخطاء صفر والتوافر 100 %. ونسبة hit rate لا تقل عن 90 %، إذ لا يصل إلى MongoDB إلا أول طلب لكل منتج. شغّل المثال ثانية تجد أن الـ cache خدم هذه الطلبات أيضًا.

    وانتبه إلى ما يُعدّ خطأ. الحالة `500` فما فوقها، وانتهاء المهلة، ورفض الاتصال، كلها فشل في الخدمة. أما الحالة `404` لمنتج غير موجود فرد صحيح.
mistake:
  en: Recording only the requests that complete. During an outage the worst requests never finish, so the chart looks better exactly when the shop is worse.
  ar: تسجيل الطلبات المكتملة وحدها. فأسوأ الطلبات أثناء الانقطاع لا تكتمل أبدًا، فيتحسن المخطط في اللحظة التي يسوء فيها المتجر.
slides:
  - picture: five-metrics
    say:
      en: The databases know nothing about your visitors. The application records each request's time, its status, and whether the cache served it.
      ar: لا تعرف قواعد البيانات شيئًا عن زوارك. فيسجّل التطبيق زمن كل طلب وحالته، وهل خدمه الـ cache.
  - example: summarize
    title: { en: Summarize a window of time, ar: لخّص نافذة من الوقت }
    say:
      en: A timeout or a status from `500` is a failure. A `404` for a missing product is not.
      ar: انتهاء المهلة فشل، وكذلك الحالة `500` فما فوق. أما `404` لمنتج غير موجود فليست فشلًا.
notes:
  en: Run the example twice and compare the hit rates. Ask what an application server reports after it has crashed. Nothing, which is why you also count errors at the load balancer or with a probe.
  ar: شغّل المثال مرتين وقارن نسبة hit rate. اسأل بماذا يبلّغ خادم التطبيق بعد انهياره. لا يبلّغ بشيء، ولهذا تُعدّ الأخطاء أيضًا عند الـ load balancer أو بفحص خارجي.
pictures:
  five-metrics:
    caption:
      en: Three facts about each request, and the number of requests, give five metrics.
      ar: ثلاث معلومات عن كل طلب، ومعها عدد الطلبات، تعطي خمسة مقاييس.
    boxes:
      rows:
        - a: { en: Duration, ar: المدة }
          b: { en: Status, ar: الحالة }
          c: { en: Source, ar: مصدر الرد }
          d: { en: Count, ar: العدد }
        - e: { say: p95, tone: good }
          f: { say: { en: Error rate and availability, ar: نسبة الأخطاء والتوافر }, tone: good }
          g: { say: hit rate, tone: good }
          h: { say: { en: Throughput, ar: الإنتاجية }, tone: good }
      arrows: [{ from: a, to: e }, { from: b, to: f }, { from: c, to: g }, { from: d, to: h }]
examples:
  summarize:
    js: |
      const records = [];
      const start = performance.now();
      for (let i = 0; i < 40; i++) {
        const began = performance.now();
        const url = `http://{{nginx}}/api/products/product-0010${i % 4}`;
        const response = await fetch(url).catch(() => null);
        await response?.text();
        const level = response?.headers.get('x-cache-level') ?? 'database';
        const failed = !response || response.status >= 500;
        records.push({ ms: performance.now() - began, failed, hit: level !== 'database' });
      }
      const seconds = (performance.now() - start) / 1000;
      const share = (test) => (100 * records.filter(test).length) / records.length;
      const times = records.map((r) => r.ms).sort((a, b) => a - b);
      console.log({
        p95Ms: Math.round(times[Math.ceil(0.95 * times.length) - 1]),
        requestsPerSecond: Math.round(records.length / seconds),
        hitRate: share((r) => r.hit),
        errorRate: share((r) => r.failed),
        availability: share((r) => !r.failed),
      });
    patience: 5
    slow: true
    expect: ['hitRate: (9\d|100)', 'errorRate: 0,', 'availability: 100']
