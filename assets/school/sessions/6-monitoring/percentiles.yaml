minutes: 8
lights: [visitor, apps]
title: { en: The mean hides the slow requests, ar: المتوسط يخفي الطلبات البطيئة }
text:
  en: |
    Suppose that 90 of 100 responses take 10 ms and the other 10 take a second. The mean is 109 ms, which describes nobody's experience: it is ten times too slow for most visitors, and hides that some of them wait a whole second.

    **Percentiles** describe latency better. Sort the responses by their duration. The one in the middle is the **p50**, or median. The **p95** is the duration that 95 % of the responses do not exceed, and the **p99** is the same for 99 %.

    ::picture sorted

    The example computes them for two servers. One has handled 900 fast requests, and the other has handled 100 slow ones.

    ::example mean-and-p95

    The p50 says that the typical request is fast, and the p95 says that there is a slow group. Both statements are true, and both are useful. The last line averages the p95 of the two servers and gets 505 ms, although the real p95 is 1,000 ms. Percentiles cannot be averaged. Compute them from all the responses together.

    The slowest 5 % matter more than they seem to. If a page needs 20 requests, the chance that at least one of them is slower than the p95 is about 64 %.
  ar: |
    افترض أن 90 ردًا من كل مئة تستغرق 10 ms، وأن العشرة الباقية تستغرق ثانية. المتوسط 109 ms، وهو لا يصف تجربة أحد: فهو أبطأ عشر مرات مما يراه أكثر الزوار، ويخفي أن بعضهم ينتظر ثانية كاملة.

    **المئينات** (percentiles) تصف زمن الاستجابة وصفًا أدق. رتّب الردود حسب مدتها، فالذي في الوسط هو **p50** أو الوسيط. و**p95** هو المدة التي لا يتجاوزها 95 % من الردود، ومثله **p99** لنسبة 99 % منها.

    ::picture sorted

    يحسبها المثال لخادمين، خدم أحدهما 900 طلب سريع، وخدم الآخر 100 طلب بطيء.

    ::example mean-and-p95

    يقول p50 إن الطلب المعتاد سريع، ويقول p95 إن هناك فئة بطيئة، وكلا القولين صحيح ومفيد. أما السطر الأخير فيأخذ متوسط p95 للخادمين فيخرج بقيمة 505 ms، مع أن p95 الحقيقي ثانية كاملة. فالمئينات لا يؤخذ متوسطها، بل تُحسب من كل الردود معًا.

    وأبطأ 5 % من الطلبات أهم مما تبدو. فإذا احتاجت الصفحة إلى 20 طلبًا كان احتمال أن يتجاوز أحدها p95 نحو 64 %.
mistake:
  en: Reporting "the response time" without saying which percentile and which period you mean. Two people then compare numbers that measure different things.
  ar: ذكر «زمن الاستجابة» دون تحديد المئين والفترة، فيقارن شخصان رقمين يقيسان شيئين مختلفين.
slides:
  - picture: sorted
    say:
      en: The mean describes nobody's experience. **p50** is the typical response, and **p95** is the time that 95 % do not exceed.
      ar: المتوسط لا يصف تجربة أحد. **p50** هو الرد المعتاد، و**p95** هو الزمن الذي لا تتجاوزه 95 % من الردود.
  - example: mean-and-p95
    title: { en: Percentiles cannot be averaged, ar: لا يؤخذ متوسط المئينات }
    say:
      en: Compute them from the responses of all servers together. Compare the last line with the real p95.
      ar: احسبها من ردود كل الخوادم معًا. قارن السطر الأخير بقيمة p95 الحقيقية.
notes:
  en: Let the class compute the mean first, and ask whether this shop is fast. Then run the example. Ask what the p95 would be if only 3 of 100 requests were slow. It would be 10 ms, and only the p99 would show them.
  ar: دع المتدربين يحسبون المتوسط أولًا واسألهم هل هذا المتجر سريع، ثم شغّل المثال. اسأل كم يكون p95 لو كانت الطلبات البطيئة 3 من مئة فقط. يكون 10 ms، ولا يكشفها إلا p99.
pictures:
  sorted:
    caption:
      en: Among 100 sorted responses, the 50th is fast and the 95th is slow.
      ar: بين مئة رد مرتبة يكون الخمسون سريعًا والخامس والتسعون بطيئًا.
    bars:
      - label: { en: Responses, ar: الردود }
        parts: [{ size: 90, say: 10 ms, tone: good }, { size: 10, say: 1 s, tone: bad }]
      - { label: p50, parts: [{ size: 50, say: 10 ms, tone: muted }, { size: 50 }] }
      - { label: p95, parts: [{ size: 95, say: 1 s, tone: muted }, { size: 5 }] }
examples:
  mean-and-p95:
    js: |
      function percentile(times, p) {
        const sorted = times.toSorted((a, b) => a - b);
        return sorted[Math.ceil((p / 100) * sorted.length) - 1];
      }
      const fast = Array(900).fill(10);
      const slow = Array(100).fill(1000);
      const all = [...fast, ...slow];

      console.log('mean:', all.reduce((sum, ms) => sum + ms) / all.length, 'ms');
      console.log('p50:', percentile(all, 50), 'ms');
      console.log('p95:', percentile(all, 95), 'ms');
      const averaged = (percentile(fast, 95) + percentile(slow, 95)) / 2;
      console.log('mean of the two p95:', averaged, 'ms');
    expect: ['^mean: 109 ms', '^p50: 10 ms', '^p95: 1000 ms', 'two p95: 505 ms']
