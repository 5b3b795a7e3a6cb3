minutes: 6
lights: [redis-primaries]
title: { en: Is it Redis?, ar: هل السبب Redis؟ }
text:
  en: |
    Redis normally responds in well under a millisecond, so its faults leave distinct patterns. Each has a tab on Marsad's Redis screen.

    | You see | Suspect | Look at |
    | --- | --- | --- |
    | The hit rate falls, and evictions rise. | The memory is full. | Cache |
    | One node is busy, and the others are idle. | A hot key | Slot map |
    | All clients of one node stall together. | One slow command | Slow log |
    | New connections are refused. | A connection leak | Clients |

    If Redis looks healthy but receives hardly any reads, the application is not using it. Compare with the hit rate that the application reports, which for the lab is in **School → Shop**.

    A **hot key** is one that receives a large share of all requests, such as the offer on the home page. The example reads 300 different keys, and then one key 300 times, and counts the lookups on each primary.

    ::example hot-key

    Different keys spread evenly. The hot key sends everything to one node, because a key belongs to one slot and a slot to one primary. The cure is to keep a copy in the memory of each application server, the L1 cache of session 3, even if only for a second.

    ::picture one-node
  ar: |
    يردّ Redis عادة في أقل من جزء من ألف من الثانية، ولذلك تترك أعطاله أنماطًا واضحة. ولكل نمط تبويب في شاشة Redis في مرصد.

    | ما تراه | السبب المحتمل | أين تنظر |
    | --- | --- | --- |
    | تنخفض نسبة hit rate وتزيد مفاتيح evicted. | الذاكرة ممتلئة. | الـ cache |
    | عقدة مشغولة والبقية خاملة. | مفتاح ساخن | خريطة الـ slots |
    | يتوقف كل عملاء عقدة واحدة معًا. | أمر واحد بطيء | الأوامر البطيئة |
    | تُرفض الاتصالات الجديدة. | تسرّب اتصالات | العملاء |

    وإن بدا Redis سليمًا ولا تكاد تصله قراءات فالتطبيق لا يستخدمه. قارن بنسبة hit rate التي يبلّغ عنها التطبيق، وتجدها للمختبر في تبويب **المتجر**.

    **المفتاح الساخن** (hot key) هو الذي يتلقى حصة كبيرة من كل الطلبات، كعرض الصفحة الرئيسية. يقرأ المثال 300 مفتاح مختلف، ثم يقرأ مفتاحًا واحدًا 300 مرة، ويعدّ القراءات في كل عقدة primary.

    ::example hot-key

    تتوزع المفاتيح المختلفة بالتساوي. أما المفتاح الساخن فيرسل كل شيء إلى عقدة واحدة، لأن المفتاح يقع في slot واحد، والـ slot تملكه عقدة primary واحدة. والعلاج أن تحفظ نسخة منه في ذاكرة كل خادم تطبيق، أي في L1 الذي عرفته في الجلسة 3، ولو لثانية واحدة.

    ::picture one-node
mistake:
  en: Adding nodes to cure a hot key. Resharding can move the key, but cannot divide it, so another node becomes the busy one.
  ar: إضافة عقد لعلاج مفتاح ساخن. فنقل الـ slots قد ينقل المفتاح لكنه لا يقسمه، فتصير عقدة أخرى هي المشغولة.
slides:
  - boxes:
      rows:
        - a: { en: "Evictions rise\nmemory is full", ar: "يزيد eviction\nالذاكرة ممتلئة" }
          b: { en: "One busy node\na hot key", ar: "عقدة واحدة مشغولة\nمفتاح ساخن" }
        - c: { en: "All clients stall\na slow command", ar: "يتعطل كل العملاء\nأمر بطيء" }
          d: { en: "Connections refused\na leak", ar: "تُرفض الاتصالات\nتسرّب" }
    say:
      en: Redis normally responds in under a millisecond, so each fault leaves its own pattern.
      ar: يرد Redis عادة في أقل من جزء من ألف من الثانية، فلكل عطل أثر يميّزه.
  - example: hot-key
    title: { en: 'Many keys, or one', ar: مفاتيح كثيرة أو مفتاح واحد }
    say:
      en: We read 300 different keys, and then one key 300 times. Which primaries do the work?
      ar: نقرأ 300 مفتاح مختلف، ثم مفتاحًا واحدًا 300 مرة. أي عقد primary تنجز العمل؟
  - picture: one-node
    title: { en: Cure a hot key in L1, ar: علاج المفتاح الساخن في L1 }
    say:
      en: Keep a copy in the memory of each application server, even if only for a second.
      ar: احفظ نسخة في ذاكرة كل خادم تطبيق، ولو لثانية واحدة.
notes:
  en: Cover the second column, read out each symptom, and let the class name the suspect. Ask how many reads of the hot key reach Redis if four servers each keep it for one second. Four a second, whatever the traffic.
  ar: غطِّ العمود الثاني، واقرأ كل عَرَض، ودع المتدربين يسمّون السبب. اسأل كم قراءة للمفتاح الساخن تصل إلى Redis إذا حفظه كل من الخوادم الأربعة ثانية واحدة. أربع في الثانية مهما بلغت الحركة.
pictures:
  one-node:
    caption:
      en: With a hot key, one primary does nearly all the work.
      ar: مع المفتاح الساخن تقوم عقدة primary واحدة بالعمل كله تقريبًا.
    bars:
      - { label: redis-1, parts: [{ size: 10, tone: good }] }
      - {
          label: redis-2,
          parts: [{ size: 10, tone: good }, { size: 80, say: { en: One key, ar: مفتاح واحد }, tone: bad }],
        }
      - { label: redis-3, parts: [{ size: 10, tone: good }] }
examples:
  hot-key:
    js: |
      async function lookups(node) {
        const counts = (await node.info('stats')).match(/(?<=keyspace_\w+:)\d+/g);
        return Number(counts[0]) + Number(counts[1]);
      }
      async function spread(name, keyOf) {
        const primaries = redis.nodes('master');
        const before = await Promise.all(primaries.map(lookups));
        await Promise.all(Array.from({ length: 300 }, (_, i) => redis.get(keyOf(i))));
        const after = await Promise.all(primaries.map(lookups));
        console.log(name, after.map((count, i) => count - before[i]));
      }
      await spread('300 keys:', (i) => `lesson:product:${i}`);
      await spread('one key: ', () => 'lesson:offer');
    expect: ['^300 keys: \[ \d{2,}, \d{2,}, \d{2,} \]', '^one key: .*\b3\d\d\b']
