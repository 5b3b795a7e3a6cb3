minutes: 6
lights: [redis-primaries]
title: { en: Watching performance, ar: مراقبة الأداء }
text:
  en: |
    A cluster can be healthy and still be slow or nearly full. The command `INFO` reports several hundred figures about one node. A handful of them answer the daily questions.

    | Question | Figures | Look closer when |
    | --- | --- | --- |
    | Is it filling up? | `used_memory`, `maxmemory` | Usage approaches the limit. |
    | Is it dropping keys for lack of room? | `evicted_keys` | The count keeps rising. |
    | Does the cache help? | `keyspace_hits`, `keyspace_misses` | The share of hits falls. |
    | How busy is it? | `instantaneous_ops_per_sec` | One primary is far above the others. |
    | Do clients leak connections? | `connected_clients` | The count only ever grows. |

    ::example info

    Hits, misses and evictions are counted since the node started. To learn what is happening now, read them twice and subtract. The hit rate is the hits divided by the sum of hits and misses.

    These figures describe one node, so compare all primaries. Equal shares of slots do not guarantee equal work: a **hot key**, one that is read far more than the others, loads a single primary, and adding nodes does not spread it.

    ::picture hot

    `SLOWLOG GET` lists the recent commands that took longer than 10 ms, the default threshold. Marsad collects all of this for every node. Under **Redis**, see the tabs **Cache**, **Keys** and **Slow log**.
  ar: |
    قد يكون الـ cluster سليمًا وهو مع ذلك بطيء أو شبه ممتلئ. يعرض الأمر `INFO` مئات الأرقام عن عقدة واحدة، وتكفي بضعة منها للأسئلة اليومية.

    | السؤال | الأرقام | دقّق حين |
    | --- | --- | --- |
    | هل تمتلئ الذاكرة؟ | `used_memory`، `maxmemory` | يقترب الاستهلاك من الحد. |
    | هل تُحذف مفاتيح لضيق المكان؟ | `evicted_keys` | يواصل العدد ارتفاعه. |
    | هل يفيد الـ cache؟ | `keyspace_hits`، `keyspace_misses` | تنخفض نسبة hit rate. |
    | ما مقدار انشغال العقدة؟ | `instantaneous_ops_per_sec` | تفوق عقدة primary غيرها بكثير. |
    | هل يترك العملاء اتصالات مفتوحة؟ | `connected_clients` | يزيد العدد ولا ينقص. |

    ::example info

    تُعدّ الـ hits والـ misses والمفاتيح المحذوفة منذ تشغيل العقدة. فإن أردت معرفة ما يحدث الآن فاقرأها مرتين واطرح. ونسبة hit rate هي عدد الـ hits مقسومًا على مجموع الـ hits والـ misses.

    تصف هذه الأرقام عقدة واحدة، فقارن بين كل عقد primary. وتساوي حصص الـ slots لا يضمن تساوي العمل: فـ**المفتاح الساخن** (hot key)، وهو الذي يُقرأ أكثر من غيره بكثير، يُثقل عقدة primary واحدة، ولا توزّعه إضافة العقد.

    ::picture hot

    ويسرد `SLOWLOG GET` الأوامر الأخيرة التي تجاوزت 10 ملّي ثانية، وهي العتبة الافتراضية. ويجمع مرصد هذا كله من كل عقدة. انظر في شاشة **Redis** إلى تبويبات **الـ cache** و**المفاتيح** و**الأوامر البطيئة**.
mistake:
  en: |
    Running `KEYS *` to see what a busy node holds. It walks through every key while all other clients wait. `SCAN` does the same in small steps.
  ar: |
    تنفيذ `KEYS *` لمعرفة ما في عقدة مشغولة. يمر هذا الأمر على كل المفاتيح وبقية العملاء ينتظرون. أما `SCAN` فيفعل الشيء نفسه على دفعات صغيرة.
slides:
  - example: info
    say:
      en: A healthy cluster can still be slow or nearly full. Counters run from the node's start, so read them twice and subtract.
      ar: قد يكون الـ cluster سليمًا وهو بطيء أو شبه ممتلئ. والعدّادات تبدأ مع تشغيل العقدة، فاقرأها مرتين واطرح.
  - picture: hot
    title: { en: Compare all primaries, ar: قارن كل عقد primary }
    say:
      en: Equal shares of slots do not mean equal work. A **hot key** loads one primary, and more nodes do not spread it.
      ar: تساوي الـ slots لا يعني تساوي العمل. **المفتاح الساخن** يثقل عقدة واحدة، وزيادة العقد لا توزّعه.
notes:
  en: |
    Start load in the Shop tab, run the example twice, and let the class compute the hit rate between the two readings. Ask why the figure since the start can mislead. A month of good numbers hides a bad last hour.
  ar: |
    شغّل الحمل من تبويب «المتجر»، ونفّذ المثال مرتين، ودع المتدربين يحسبون نسبة hit rate بين القراءتين. اسأل: لماذا قد يضلل الرقم المحسوب منذ التشغيل؟ لأن شهرًا من الأرقام الجيدة يخفي ساعة أخيرة سيئة.
pictures:
  hot:
    caption:
      {
        en: 'Commands per second: the slots are even, but one key is hot.',
        ar: 'الأوامر في الثانية: الـ slots متساوية، لكن أحد المفاتيح ساخن.',
      }
    bars:
      - { label: redis-1, parts: [{ size: 10, say: '1000' }] }
      - {
          label: redis-2,
          parts:
            [
              { size: 10, say: '1000' },
              { size: 30, say: { en: '3000 for one key', ar: '3000 لمفتاح واحد' }, tone: bad },
            ],
        }
      - { label: redis-3, parts: [{ size: 10, say: '1000' }] }
examples:
  info:
    shell: |
      redis-cli -p {{redis-1.port}} INFO | grep -e connected_clients -e memory_human \
        -e instantaneous_ops -e evicted_keys -e keyspace_ | grep -v system
    expect: ['used_memory_human:', 'evicted_keys:\d+', 'keyspace_hits:\d+', 'keyspace_misses:\d+']
