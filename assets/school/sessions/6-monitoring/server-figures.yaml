minutes: 9
lights: [redis-primaries, redis-replicas]
title: { en: Reading the metrics of Redis, ar: قراءة مقاييس Redis }
text:
  en: |
    The command `INFO` returns the metrics of one Redis node and costs almost nothing. In a cluster you must ask every node. These are the lines to know:

    ::example info

    `used_memory` and `connected_clients` are **gauges**: they describe the present moment, and you compare them with their limits, `maxmemory` and `maxclients`. `used_memory_rss` is what the process holds in RAM. On a node with real amounts of data, a much larger RSS means **fragmentation**. A much smaller one means that the system has moved memory to **swap** on the disk, which makes Redis very slow.

    The other lines are **counters**, which only grow from the start of the server. Their value says little; their growth is what matters. The hit rate is the growth of `keyspace_hits`, divided by the growth of hits and misses together. The next example reads the counters before and after three hits and one miss.

    ::example hit-rate

    The result is 75 % on an idle lab. When the hit rate falls, two more counters tell you why. `expired_keys` counts keys whose TTL ran out, and `evicted_keys` counts keys that Redis removed early to free memory.

    ::picture why-misses
  ar: |
    يعيد الأمر `INFO` مقاييس عقدة Redis واحدة، ولا يكاد يكلّف شيئًا. وفي الـ cluster عليك أن تسأل كل عقدة. وهذه هي الأسطر التي ينبغي أن تعرفها:

    ::example info

    القيمتان `used_memory` و`connected_clients` **مقياسان لحظيان** (gauges) يصفان الوضع الآن، وتقارنهما بحدّيهما `maxmemory` و`maxclients`. أما `used_memory_rss` فهو ما تشغله العملية من RAM. فإن كان أكبر بكثير في عقدة فيها بيانات حقيقية الحجم فتلك **تجزئة الذاكرة** (fragmentation). وإن كان أصغر بكثير فقد نقل النظام جزءًا من الذاكرة إلى **swap** على القرص، وهذا يبطئ Redis كثيرًا.

    وبقية الأسطر **عدّادات** (counters) تزيد منذ بدء تشغيل الخادم ولا تنقص. قيمتها لا تقول الكثير، والمهم مقدار زيادتها. فنسبة hit rate هي زيادة `keyspace_hits` مقسومة على زيادة hits وmisses معًا. يقرأ المثال التالي العدّادين قبل أربع قراءات وبعدها، ثلاث منها تجد المفتاح وواحدة لا تجده.

    ::example hit-rate

    النتيجة 75 % في مختبر خامل. وحين تنخفض النسبة يدلّك على السبب عدّادان آخران: يعدّ `expired_keys` المفاتيح التي انتهى الـ TTL لها، ويعدّ `evicted_keys` المفاتيح التي حذفها Redis قبل أوانها ليوفّر ذاكرة.

    ::picture why-misses
mistake:
  en: Leaving `MONITOR` running to see what Redis does. It copies every command to you and can halve the throughput. `INFO commandstats` counts the commands at almost no cost.
  ar: ترك `MONITOR` يعمل لمعرفة ما يفعله Redis. فهو ينسخ إليك كل أمر، وقد يخفض الإنتاجية إلى النصف. أما `INFO commandstats` فيعدّ الأوامر دون كلفة تُذكر.
slides:
  - example: info
    say:
      en: 'A **gauge** describes this moment: compare it with its limit. A **counter** only grows: look at its growth.'
      ar: يصف **المقياس اللحظي** هذه اللحظة، فقارنه بحدّه. أما **العدّاد** فيزيد دائمًا، فانظر إلى زيادته.
  - example: hit-rate
    title: { en: 'Read twice, and subtract', ar: اقرأ مرتين واطرح }
    say:
      en: We read the counters before and after three hits and one miss. What is the hit rate?
      ar: نقرأ العدّادات قبل ثلاث قراءات hit وقراءة miss واحدة، ثم بعدها. ما نسبة hit rate؟
  - picture: why-misses
    title: { en: 'Why does the hit rate fall?', ar: لماذا تنخفض نسبة hit rate؟ }
    say:
      en: '`expired_keys` counts keys whose TTL ran out. `evicted_keys` counts keys that were removed to free memory.'
      ar: يعدّ `expired_keys` المفاتيح التي انتهت مدتها. ويعدّ `evicted_keys` ما حُذف لتوفير الذاكرة.
notes:
  en: Ask for the hit rate if hits grew by 600 and misses by 200 in a minute. It is 75 %. Point out that the lab's RSS is several times its used memory only because the node is nearly empty. With load running, the second example also counts the shop's reads.
  ar: اسأل عن نسبة hit rate إذا زادت hits في دقيقة 600 وزادت misses مئتين. النسبة 75 %. ونبّه إلى أن RSS في المختبر أضعاف الذاكرة المستخدمة لأن العقدة شبه فارغة فقط. وإن كان الحمل يعمل دخلت قراءات المتجر في حساب المثال الثاني.
pictures:
  why-misses:
    caption:
      en: The counter that climbs tells you whether keys lack time or room.
      ar: العدّاد الذي يرتفع يبيّن هل ينقص المفاتيحَ الوقتُ أم المكان.
    boxes:
      rows:
        - { top: { say: { en: The hit rate falls, ar: تنخفض نسبة hit rate }, tone: bad } }
        - { a: expired_keys, b: evicted_keys }
        - c: { say: { en: Check for short TTLs, ar: راجع قِصَر الـ TTL }, tone: good }
          d: { say: { en: More memory or smaller values, ar: ذاكرة أكبر أو قيم أصغر }, tone: good }
      arrows: [{ from: top, to: a }, { from: top, to: b }, { from: a, to: c }, { from: b, to: d }]
examples:
  info:
    shell: |
      redis-cli -p {{redis-1.port}} INFO | grep -E \
        -e '^(used_memory|used_memory_rss|maxmemory)_human' \
        -e '^(connected_clients|maxclients|keyspace_|expired_keys:|evicted_keys)'
    expect: ['^used_memory_human:', '^keyspace_hits:\d+', '^evicted_keys:\d+']
  hit-rate:
    js: |
      async function counters() {
        const infos = await Promise.all(redis.nodes('master').map((n) => n.info('stats')));
        const sum = (name) =>
          infos.reduce((all, info) => all + Number(info.match(`${name}:(\\d+)`)[1]), 0);
        return { hits: sum('keyspace_hits'), misses: sum('keyspace_misses') };
      }
      await redis.set('lesson:present', 'yes', 'EX', 60);
      const before = await counters();
      for (const name of ['present', 'present', 'present', 'absent']) {
        await redis.get(`lesson:${name}`);
      }
      const after = await counters();
      const hits = after.hits - before.hits;
      const misses = after.misses - before.misses;
      console.log({ hits, misses, hitRate: Math.round((100 * hits) / (hits + misses)) });
    tidy: |
      await redis.del('lesson:present');
    expect: ['hits: [1-9]\d*, misses: [1-9]\d*, hitRate: \d+']
