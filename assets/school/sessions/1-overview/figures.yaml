minutes: 9
lights: [visitor]
title: { en: Four metrics describe the service, ar: أربعة مقاييس تصف الخدمة }
text:
  en: |
    "The shop is slow" is a complaint. To act on it you need numbers, and four of them describe most of what matters.

    | Metric | What it measures | An ambitious target |
    | --- | --- | --- |
    | **Latency** | The time from a request to its response | p95 below 50 ms |
    | **Throughput** | The requests answered in one second | Your busiest hour, with room to spare |
    | **Error rate** | The share of requests that fail | Below 0.01 % |
    | **Hit rate** | The share of reads that the cache answers | 85 % or more |

    Latency is given as a **percentile**. Sort 100 responses from the fastest to the slowest. The 50th is **p50**, the typical response, and the 95th is **p95**. A p95 of 200 ms says that 95 of 100 requests took at most that long, so about one in twenty took longer.

    An average would hide those. If 90 requests take 5 ms and 10 take 400 ms, the average is about 45 ms. That looks healthy, yet it describes no real request, and every tenth visitor waits.

    ::picture percentiles

    The example measures your own lab. It sends 100 requests for ten products, one after the other.

    ::example measure-shop

    Compare p50 with the slowest response. The slow ones are misses and new connections. Run it again, and the hit rate reaches 100 % while the copies last. The throughput here is that of one client that waits for each response, and not the most that the platform can do.
  ar: |
    عبارة «المتجر بطيء» شكوى، ولكي تعالجها تحتاج إلى أرقام. وأربعة أرقام تصف معظم ما يهمك.

    | المقياس | ما يقيسه | هدف طموح |
    | --- | --- | --- |
    | **زمن الاستجابة** | المدة من الطلب إلى الرد | قيمة p95 دون 50 ملّي ثانية |
    | **الإنتاجية** | عدد الطلبات المخدومة في الثانية | حمل ساعة الذروة مع هامش |
    | **نسبة الأخطاء** | حصة الطلبات التي تفشل | أقل من 0.01 بالمئة |
    | **نسبة hit rate** | حصة القراءات التي يرد عليها الـ cache | 85 بالمئة أو أكثر |

    يُذكر زمن الاستجابة بقيمة **مئينية** (percentile). رتّب 100 رد من الأسرع إلى الأبطأ: الرد الخمسون هو **p50**، ويمثل الرد المعتاد، والخامس والتسعون هو **p95**. فإذا كانت قيمة p95 هي 200 ملّي ثانية فإن 95 طلبًا من كل 100 لم تتجاوز هذه المدة، أي أن نحو طلب من كل عشرين تجاوزها.

    أما المتوسط فيخفي هذه الطلبات. فإذا استغرق كل من 90 طلبًا 5 ملّي ثانية، وكل من العشرة الباقية 400، كان المتوسط نحو 45. يبدو الرقم جيدًا، لكنه لا يصف أي طلب حقيقي، وزائر من كل عشرة ينتظر.

    ::picture percentiles

    يقيس المثال مختبرك أنت، فيرسل 100 طلب لعشرة منتجات، واحدًا بعد آخر.

    ::example measure-shop

    قارن p50 بأبطأ رد. الردود البطيئة هي التي لم تجد نسخة أو احتاجت إلى اتصال جديد. أعد التنفيذ تصل نسبة hit rate إلى 100 بالمئة ما دامت النسخ باقية. والإنتاجية هنا هي إنتاجية عميل واحد ينتظر كل رد، وليست أقصى ما تتحمله المنصة.
mistake:
  en: |
    Quoting a figure such as "50,000 requests a second" as a property of the architecture. A figure holds for particular machines, data and requests. Until you have measured it on yours, it is a target.
  ar: |
    ذكر رقم مثل «خمسون ألف طلب في الثانية» كأنه صفة للبنية. كل رقم يصحّ لأجهزة وبيانات وطلبات معيّنة، ويبقى مجرد هدف حتى تقيسه عندك.
slides:
  - boxes:
      rows:
        - a: { en: "Latency\ntime to a response", ar: "زمن الاستجابة\nالوقت حتى الرد" }
          b: { en: "Throughput\nrequests a second", ar: "الإنتاجية\nالطلبات في الثانية" }
        - c: { en: "Error rate\nshare that fails", ar: "نسبة الأخطاء\nحصة ما يفشل" }
          d: { en: "Hit rate\nshare from the cache", ar: "نسبة hit rate\nحصة الـ cache" }
    say:
      en: '"The shop is slow" is a complaint. To act on it, you need numbers.'
      ar: «المتجر بطيء» شكوى. ولكي تعالجها تحتاج إلى أرقام.
  - picture: percentiles
    title: { en: An average hides who waits, ar: المتوسط يخفي من ينتظر }
    say:
      en: Sort 100 responses by their time. The 50th is **p50**, the typical one. The 95th is **p95**, which shows the slow ones.
      ar: رتّب 100 رد بحسب الزمن. الخمسون هو **p50**، أي الرد المعتاد. والخامس والتسعون هو **p95**، ويكشف البطيء.
  - example: measure-shop
    title: { en: Measure your own lab, ar: قِس مختبرك }
    say:
      en: Compare p50 with the slowest response. Then run it again, and watch the hit rate.
      ar: قارن p50 بأبطأ رد. ثم أعد التشغيل وراقب نسبة hit rate.
notes:
  en: |
    Have everybody run the example and call out their p95. The numbers differ although the software is the same, which is the point of the mistake. Ask: a page needs 20 requests, so how many visitors meet at least one that is slower than p95? About two in three, because 0.95 to the power of 20 is 0.36.
  ar: |
    اطلب من الجميع تنفيذ المثال وذكر قيمة p95 عندهم. ستختلف الأرقام مع أن البرنامج واحد، وهذا مغزى الخطأ الشائع. اسأل: إذا احتاجت صفحة إلى 20 طلبًا، فكم زائرًا يصادف طلبًا واحدًا على الأقل أبطأ من p95؟ نحو اثنين من كل ثلاثة، لأن 0.95 مرفوعة إلى القوة 20 تساوي 0.36.
pictures:
  percentiles:
    caption: { en: Three ways to describe the same 100 requests., ar: ثلاث طرق لوصف الطلبات المئة نفسها. }
    bars:
      - { label: p50, parts: [{ size: 5, say: 5 ms, tone: good }] }
      - { label: { en: Average, ar: المتوسط }, parts: [{ size: 45, say: 45 ms, tone: muted }] }
      - { label: p95, parts: [{ size: 400, say: 400 ms, tone: bad }] }
examples:
  measure-shop:
    js: |
      const times = [];
      let hits = 0;
      let errors = 0;
      for (let i = 0; i < 100; i += 1) {
        const start = performance.now();
        const response = await fetch(`http://{{nginx}}/api/products/product-0500${i % 10}`);
        await response.text();
        times.push(performance.now() - start);
        if (!response.ok) errors += 1;
        else if (response.headers.get('x-cache-level') !== 'database') hits += 1;
      }
      times.sort((a, b) => a - b);
      const ms = (rank) => times[rank - 1].toFixed(1) + ' ms';
      const seconds = times.reduce((sum, time) => sum + time) / 1000;
      console.log('p50', ms(50), '| p95', ms(95), '| slowest', ms(100));
      console.log('throughput', Math.round(100 / seconds), 'requests/s');
      console.log('error rate', errors, '% | hit rate', hits, '%');
    slow: true
    expect: ['^p50 [\d.]+ ms', 'error rate 0 % \| hit rate ([89]\d|100) %']
