minutes: 7
lights: [apps, redis-primaries, mongo-primary]
title: { en: Building a dashboard, ar: بناء لوحة مراقبة }
text:
  en: |
    A **dashboard** has to answer two questions within seconds: are visitors affected, and where should I look? So it fits on one screen, has one chart for each question, and puts the symptoms before their possible causes.

    ::picture layout

    In Marsad, open **History → Recorder** and choose **my dashboard**. Pick metrics under **Add a chart**, and order the charts with their arrows. For Redis, these five are a good start: response time, errors as a share of commands, commands per second, memory in use, and hit rate.

    A chart is useful only if you know what normal looks like, so compare with the same hour yesterday or last week. For saturation, look at the worst server, because the average hides it. The example puts 4 MB on one primary and compares the memory of all three with their limits.

    ::example worst-node

    One node is clearly fuller than the average. That node will reach `maxmemory` first, and the free memory of the other two will not help it.

    Finally, a missing value is not zero. A server that does not respond also reports no errors. Marsad shows such a value as unknown.
  ar: |
    على **لوحة المراقبة** (dashboard) أن تجيب في ثوانٍ عن سؤالين: هل الزوار متضررون؟ وأين أبحث؟ ولذلك تتسع لها شاشة واحدة، وفيها مخطط واحد لكل سؤال، وتسبق فيها الأعراضُ أسبابَها المحتملة.

    ::picture layout

    في مرصد افتح **السجلات** ثم **سجل الأحداث** واختر **لوحتي**. اختر المقاييس من **إضافة مخطط**، ورتّب المخططات بأسهمها. وهذه خمسة مقاييس تصلح بداية في Redis: زمن الرد، ونسبة الأخطاء إلى الأوامر، والأوامر في الثانية، والذاكرة المستخدمة، ونسبة hit rate.

    ولا يفيدك المخطط حتى تعرف شكله الطبيعي، فقارنه بالساعة نفسها من أمس أو من الأسبوع الماضي. وفي التشبّع انظر إلى أسوأ خادم، لأن المتوسط يخفيه. يضع المثال 4 MB في عقدة primary واحدة، ثم يقارن ذاكرة العقد الثلاث بحدودها.

    ::example worst-node

    إحدى العقد أكثر امتلاءً من المتوسط بوضوح. وهي التي ستبلغ `maxmemory` أولًا، ولن تنفعها الذاكرة الحرة في العقدتين الأخريين.

    وأخيرًا، القيمة الغائبة ليست صفرًا، فالخادم الذي لا يردّ لا يبلّغ عن أخطاء أيضًا. ويعرض مرصد هذه القيمة على أنها غير معروفة.
mistake:
  en: Adding a chart after every incident and never removing one. During an outage nobody scrolls through forty charts.
  ar: إضافة مخطط بعد كل حادثة دون حذف شيء. فلا أحد يتصفح أربعين مخططًا أثناء الانقطاع.
slides:
  - picture: layout
    say:
      en: 'A **dashboard** answers two questions on one screen: are visitors affected, and where should I look?'
      ar: 'تجيب **لوحة المراقبة** عن سؤالين في شاشة واحدة: هل تأثر الزوار؟ وأين أبحث؟'
  - example: worst-node
    title: { en: Look at the worst server, ar: انظر إلى أسوأ خادم }
    say:
      en: The average hides it. The fullest node reaches `maxmemory` first, and the others' free memory does not help.
      ar: المتوسط يخفيه. أكثر العقد امتلاءً تبلغ `maxmemory` أولًا، ولا تنفعها ذاكرة غيرها.
notes:
  en: Open the Recorder, which by now shows the load from the start of the session, and add two charts. Ask where the hit rate belongs. After latency and errors, because no visitor feels a hit rate.
  ar: افتح «سجل الأحداث»، وفيه الآن أثر الحمل منذ بداية الجلسة، وأضف مخططين. اسأل أين توضع نسبة hit rate. بعد زمن الاستجابة والأخطاء، لأن الزائر لا يشعر بها.
pictures:
  layout:
    caption:
      en: Symptoms come first, and the metrics that may explain them follow.
      ar: الأعراض أولًا، ثم المقاييس التي قد تفسّرها.
    boxes:
      rows:
        - a: { say: { en: Latency, ar: زمن الاستجابة }, tone: warn }
          b: { say: { en: Errors, ar: الأخطاء }, tone: warn }
        - { c: { en: Traffic, ar: الحركة }, d: { en: Saturation, ar: التشبّع }, e: hit rate }
      arrows: []
examples:
  worst-node:
    js: |
      await redis.set('lesson:large', 'x'.repeat(4_000_000), 'EX', 60);
      const shares = [];
      for (const node of redis.nodes('master')) {
        const info = await node.info('memory');
        const read = (name) => Number(info.match(`\n${name}:(\\d+)`)[1]);
        shares.push(Math.round((100 * read('used_memory')) / read('maxmemory')));
      }
      await redis.unlink('lesson:large');
      console.log('memory in use, in % of the limit:', shares);
      console.log('average:', Math.round(shares.reduce((a, b) => a + b) / shares.length));
      console.log('worst:', Math.max(...shares));
    expect: ['^average: (\d+)\nworst: (?!\1$)\d+$']
