minutes: 6
lights: [apps, redis-primaries]
title: { en: Limits and policies in Redis, ar: الحدود والسياسات في Redis }
text:
  en: |
    Redis has a limit too, `maxmemory`, and `maxmemory-policy` says what happens when it is reached.

    | Policy | When memory is full |
    | --- | --- |
    | `noeviction`, the default | Reads work, and writes that need memory fail with `OOM` (out of memory). |
    | `allkeys-lru` | The least recently used keys are evicted. This suits most caches. |
    | `allkeys-lfu` | The least frequently used keys are evicted, so a nightly report that reads everything once does not displace the popular keys. |
    | `volatile-lru` | Only keys with a TTL are evicted. If there are none, writes fail with `OOM`. |

    The example starts a Redis of its own with 3 MB, and writes 5,000 values of 1 kB under two policies.

    ::example policies

    With `noeviction`, thousands of writes are refused. With `allkeys-lru` none is, because Redis evicts older keys to make room.

    The policy applies to the whole server. Data that must stay, such as a queue of jobs, therefore needs its own Redis with `noeviction`. Keep `maxmemory` well below the memory of the host, because the buffers for replicas and for the AOF come on top of it.

    ::picture headroom

    For L1, a count of entries is a safe limit only if they are similar in size. In the library `lru-cache`, `max` counts entries, while `maxSize` adds up their sizes and so really bounds memory.
  ar: |
    ولـ Redis حد أيضًا هو `maxmemory`، ويحدد `maxmemory-policy` ما يحدث عند بلوغه.

    | السياسة | حين تمتلئ الذاكرة |
    | --- | --- |
    | `noeviction`، وهي الافتراضية | تعمل القراءة، وتفشل الكتابة التي تحتاج إلى ذاكرة بالخطأ `OOM`، أي نفاد الذاكرة. |
    | `allkeys-lru` | تُحذف المفاتيح الأبعد عهدًا بالاستخدام. وهذا يناسب معظم حالات الـ cache. |
    | `allkeys-lfu` | تُحذف المفاتيح الأقل تكرارًا في الاستخدام، فلا يُخرج تقرير ليلي يقرأ كل شيء مرة واحدة المفاتيحَ الشائعة. |
    | `volatile-lru` | لا تُحذف إلا المفاتيح التي لها TTL. فإن لم توجد فشلت الكتابة بالخطأ `OOM`. |

    يشغّل المثال خادم Redis خاصًا به، حدّه 3 ميغابايت، ويكتب 5000 قيمة حجم كل منها كيلوبايت، مرة مع كل من سياستين.

    ::example policies

    مع `noeviction` تُرفض آلاف الكتابات. ومع `allkeys-lru` لا تُرفض أي كتابة، لأن Redis يحذف المفاتيح الأقدم ليفسح المكان.

    تسري السياسة على الخادم كله. لذلك تحتاج البيانات التي يجب أن تبقى، كطابور المهام، إلى خادم Redis خاص بها مع `noeviction`. واجعل `maxmemory` أقل من ذاكرة المضيف بهامش واضح، لأن الـ buffers الخاصة بعقد replica وبملف AOF تُضاف فوقه.

    ::picture headroom

    وفي L1 لا يكون عدد العناصر حدًا آمنًا إلا إذا تقاربت أحجامها. ففي المكتبة `lru-cache` يعدّ `max` العناصر، أما `maxSize` فيجمع أحجامها، وهو الذي يحدّ الذاكرة فعلًا.
mistake:
  en: |
    Running a cache with the default settings. On a 64-bit system there is no limit at all, so Redis grows until the operating system ends it. Set both the limit and the policy.
  ar: |
    تشغيل cache بالإعدادات الافتراضية. ففي أنظمة 64 بت لا يوجد أي حد، فينمو Redis حتى ينهيه نظام التشغيل. اضبط الحد والسياسة معًا.
slides:
  - boxes:
      rows:
        - a: { say: { en: "noeviction\nwrites fail", ar: "noeviction\nتفشل الكتابة" }, tone: bad }
          b: { say: { en: "allkeys-lru\nleast recently used", ar: "allkeys-lru\nالأقدم استخدامًا" }, tone: good }
        - c: { en: "allkeys-lfu\nleast often used", ar: "allkeys-lfu\nالأقل استخدامًا" }
          d: { en: "volatile-lru\nonly keys with a TTL", ar: "volatile-lru\nما له TTL فقط" }
    say:
      en: At `maxmemory`, the policy decides which keys go. It applies to the whole server, so data that must stay needs its own Redis.
      ar: عند بلوغ `maxmemory` تقرر السياسة أي المفاتيح يُحذف. وهي تشمل الخادم كله، فما يجب أن يبقى يحتاج إلى Redis مستقل.
  - example: policies
    title: { en: 'Two policies, one full server', ar: سياستان وخادم ممتلئ }
    say:
      en: We write 5 MB into a Redis of 3 MB. How many writes does each policy refuse?
      ar: نكتب 5 MB في خادم Redis سعته 3 MB. كم كتابة ترفضها كل سياسة؟
  - picture: headroom
    title: { en: Leave room on the host, ar: اترك متسعًا على الجهاز }
    say:
      en: The buffers for replicas and for the AOF come on top of `maxmemory`.
      ar: الذاكرة المؤقتة لعقد replica ولملف AOF تُضاف فوق `maxmemory`.
notes:
  en: |
    Ask the class to predict both lines of the example. Then ask for the difference between an expired key and an evicted one. The first reached its TTL, which is planned. The second was removed for lack of room, and many of those mean that the cache is too small.
  ar: |
    اطلب من المتدربين توقّع سطرَي النتيجة. ثم اسأل عن الفرق بين المفتاح المنتهي والمفتاح الـ evicted. الأول بلغ نهاية مدته، وهذا مقصود. والثاني حُذف لضيق المكان، وكثرة ذلك تعني أن الـ cache صغير.
pictures:
  headroom:
    caption:
      {
        en: 'On a host with 8 GB, the limit must leave room for everything else.',
        ar: على مضيف ذاكرته 8 غيغابايت يجب أن يترك الحد مكانًا لكل ما سواه.,
      }
    bars:
      - parts:
          [
            { size: 5, say: maxmemory 5gb, tone: good },
            { size: 2, say: { en: buffers and snapshots, ar: الـ buffers واللقطات }, tone: warn },
            { size: 1, say: { en: system, ar: النظام }, tone: muted },
          ]
examples:
  policies:
    shell: |
      redis-server --bind 127.0.0.1 --port {{listen.port}} --save '' --maxmemory 3mb > log &
      ask() { redis-cli -p {{listen.port}} "$@"; }
      until ask PING > /dev/null 2>&1; do sleep 0.05; done

      for policy in noeviction allkeys-lru; do
        ask CONFIG SET maxmemory-policy $policy > /dev/null
        refused=$(seq 5000 | awk '{ printf "SET key:%d %01000d\n", $1, 0 }' | ask | grep -c OOM)
        echo "$policy: $refused refused, $(ask INFO stats | grep evicted_keys)"
      done
      ask SHUTDOWN
    slow: true
    expect: ['noeviction: \d{4} refused, evicted_keys:0', 'allkeys-lru: 0 refused, evicted_keys:\d{4}']
