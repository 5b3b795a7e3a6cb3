minutes: 8
lights: [redis-primaries]
title: { en: Adding a node, ar: إضافة عقدة }
text:
  en: |
    When the primaries run short of memory or processor time, you add another. That takes two steps, and forgetting the second is the classic mistake.

    First the node joins, with `redis-cli --cluster add-node`, followed by its own address and that of any node in the cluster. It is now a primary **without slots**, so it gets no keys and no requests. Slots never move by themselves.

    Then you move slots to it. Moving slots with their keys is **resharding**, and resharding until every primary has its share is **rebalancing**. With four primaries, a share is 4,096 slots.

    ::picture shares

    The recorded example adds `redis-7`, and asks for a rebalance twice.

    ::example grow

    The first attempt reports that no rebalancing is needed, because by default it ignores primaries that own nothing. Only with `--cluster-use-empty-masters` does each old primary hand over about 1,365 slots. `--cluster-simulate` prints that plan without moving anything. Leave it out to carry the plan out.

    Clients keep working meanwhile, because a slot moves a few keys at a time. If a client asks for a key that is no longer on the old node, that node replies `ASK` with the address of the new one. Unlike `MOVED`, this holds for one command only, and the client keeps its map. Many such replies during resharding are normal.

    In Marsad, run **Add a Redis node** with the role primary, and then **Rebalance the cluster** by slots, which includes empty primaries. Check the result in the **Slot map**. In production, also add a replica for the new primary.
  ar: |
    حين تضيق ذاكرة عقد primary أو معالجاتها تضيف عقدة أخرى. ويتم ذلك في خطوتين، ونسيان الثانية هو الخطأ المعتاد.

    تنضم العقدة أولًا بالأمر `redis-cli --cluster add-node`، يليه عنوانها ثم عنوان أي عقدة في الـ cluster. فتصير عقدة primary **بلا slots**، لا تصلها مفاتيح ولا طلبات. فالـ slots لا تنتقل من تلقاء نفسها.

    ثم تنقل إليها slots. ويسمّى **نقل الـ slots** مع مفاتيحها resharding، ونقلها حتى تنال كل عقدة primary حصتها هو **الموازنة** (rebalancing). ومع أربع عقد primary تكون الحصة 4096 slot.

    ::picture shares

    يضيف المثال المسجّل العقدة `redis-7`، ثم يطلب الموازنة مرتين.

    ::example grow

    تقول المحاولة الأولى إنه لا حاجة إلى موازنة، لأنها تتجاهل افتراضيًا عقد primary التي لا تملك شيئًا. ومع الخيار `--cluster-use-empty-masters` فقط تتنازل كل عقدة primary قديمة عن نحو 1365 slot. ويطبع الخيار `--cluster-simulate` هذه الخطة دون أن ينقل شيئًا، فاحذفه لتنفيذها.

    يواصل العملاء عملهم في أثناء ذلك، لأن الـ slot ينتقل بضعة مفاتيح في كل مرة. فإذا طلب عميل مفتاحًا لم يعد على العقدة القديمة ردّت بـ `ASK` ومعه عنوان الجديدة. وهذا الرد، بخلاف `MOVED`، يسري على أمر واحد فقط، ولا يغيّر العميل خريطته. وكثرة هذه الردود أثناء نقل الـ slots أمر طبيعي.

    وفي مرصد نفّذ **إضافة عقدة Redis** بدور primary، ثم **موازنة الـ cluster** بحسب الـ slots، وهي تشمل عقد primary الفارغة. وتحقق من النتيجة في **خريطة الـ slots**. وفي الإنتاج أضف أيضًا عقدة replica للعقدة الجديدة.
mistake:
  en: |
    Trusting the message of the tool. A plain `redis-cli --cluster rebalance` ends successfully and leaves the new node empty. After any change, look at who owns the slots.
  ar: |
    الوثوق برسالة الأداة. ينتهي الأمر `redis-cli --cluster rebalance` وحده بنجاح ويترك العقدة الجديدة فارغة. بعد كل تغيير انظر من يملك الـ slots.
slides:
  - picture: shares
    say:
      en: 'A new primary joins **without slots**, so it gets no requests. Slots never move by themselves: you must **rebalance**.'
      ar: تنضم عقدة primary الجديدة **بلا slots**، فلا تصلها طلبات. والـ slots لا تنتقل وحدها، فلا بد من **الموازنة**.
  - example: grow
    title: { en: Include the empty primary, ar: أدخل العقدة الفارغة في الموازنة }
    say:
      en: By default, a rebalance ignores primaries that own nothing. Add `--cluster-use-empty-masters`.
      ar: تتجاهل الموازنة افتراضيًا العقد التي لا تملك شيئًا. أضف الخيار `--cluster-use-empty-masters`.
  - lab: slots
    title: { en: Watch slots move, ar: شاهد انتقال الـ slots }
    say:
      en: A slot moves a few keys at a time, so clients keep working. `ASK` sends them to a key that has already moved.
      ar: ينتقل الـ slot بضعة مفاتيح كل مرة، فيواصل العملاء عملهم. ويوجّههم الرد `ASK` إلى المفتاح الذي انتقل.
notes:
  en: |
    Ask what share of the keys has to move when three primaries become four. A quarter moves, and the rest stays in place. Then ask how to remove a node: the same steps in reverse, first moving its slots away. The seventh node exists only in the lab of the exercise.
  ar: |
    اسأل: ما حصة المفاتيح التي تنتقل حين تصير عقد primary الثلاث أربعًا؟ ينتقل الربع ويبقى الباقي في مكانه. ثم اسأل: كيف نزيل عقدة؟ بالخطوات نفسها معكوسة، فننقل ما تملكه من slots أولًا. والعقدة السابعة موجودة في مختبر التمرين فقط.
pictures:
  shares:
    caption:
      {
        en: 'Each old primary gives a quarter of its slots to redis-7, shown in green.',
        ar: تعطي كل عقدة primary قديمة ربع ما تملكه للعقدة السابعة، وهي باللون الأخضر.,
      }
    bars:
      - label: { en: Before, ar: قبل }
        parts: [{ size: 4, say: redis-1 }, { size: 4, say: redis-2 }, { size: 4, say: redis-3 }]
      - label: { en: After, ar: بعد }
        parts:
          [
            { size: 1, say: '7', tone: good },
            { size: 3, say: redis-1 },
            { size: 1, say: '7', tone: good },
            { size: 3, say: redis-2 },
            { size: 1, say: '7', tone: good },
            { size: 3, say: redis-3 },
          ]
examples:
  grow:
    lab: cluster
    button: false
    shell: |
      redis-cli --cluster add-node {{redis-7}} {{redis-1}} | tail -n 1
      sleep 5 # until all nodes have heard of it

      redis-cli --cluster rebalance {{redis-1}} | tail -n 1
      redis-cli --cluster rebalance {{redis-1}} --cluster-use-empty-masters \
        --cluster-simulate | grep Moving
    expect: ['New node added correctly', 'No rebalancing needed', '(Moving 136\d slots[^]*){3}']
