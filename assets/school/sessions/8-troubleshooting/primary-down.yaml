minutes: 8
lights: [redis-primaries, redis-replicas]
title: { en: A Redis primary is down, ar: توقفت عقدة primary في Redis }
text:
  en: |
    When a primary fails, the cluster normally repairs the service by itself. Your job is to confirm that, find the cause, and restore the redundancy.

    1. Check in **Topology**, or with `CLUSTER NODES` on a healthy node, that the replica has taken over and all slots are served.
    2. If it has not, find out why. A failover needs a live replica, and the votes of a majority of the primaries.
    3. Find the cause before you start the node. Read the end of its log, and the system's log for a full disk or a process killed for lack of memory.
    4. Repair that, and start the node. It rejoins as a replica.
    5. Wait until `INFO replication` shows `master_link_status:up`.

    ::picture exposed

    How a node fails to respond is a clue. The example freezes a temporary server, and then kills it.

    ::example frozen-or-dead

    The port of a dead process refuses the connection at once. A frozen process says nothing, so its clients wait for their timeouts, which often hurts more. From outside, a cut network looks just like a frozen process. Only the state of the process on its machine tells them apart, and in the lab you see that in **School → Class lab**.

    The roles need not go back to how they were. If you want that, for example to keep the primaries on different machines, run **Redis failover** for the node once it has caught up.
  ar: |
    حين تتعطل عقدة primary يعيد الـ cluster الخدمة بنفسه عادة. ومهمتك أن تتأكد من ذلك، وتعرف السبب، وتعيد للبيانات نسختها الثانية.

    1. تأكد من **البنية**، أو بالأمر `CLUSTER NODES` على عقدة سليمة، أن عقدة replica تسلمت الدور وأن كل الـ slots مخدومة.
    2. إن لم يحدث ذلك فاعرف لماذا. يحتاج الـ failover إلى عقدة replica عاملة، وإلى أصوات أغلبية عقد primary.
    3. اعرف السبب قبل أن تشغّل العقدة. اقرأ آخر سجلها، وابحث في سجل النظام عن قرص ممتلئ أو عملية أُنهيت لنقص الذاكرة.
    4. أصلح السبب وشغّل العقدة، فتنضم بدور replica.
    5. انتظر حتى يعرض `INFO replication` السطر `master_link_status:up`.

    ::picture exposed

    وطريقة امتناع العقدة عن الرد تدل على السبب. يجمّد المثال خادمًا مؤقتًا، ثم ينهيه.

    ::example frozen-or-dead

    منفذ العملية المنتهية يرفض الاتصال فورًا. أما العملية المتجمّدة فلا تقول شيئًا، فينتظر عملاؤها حتى تنتهي مهلتهم، وهذا أضرّ في الغالب. وانقطاع الشبكة يبدو من الخارج كالتجمّد تمامًا، ولا يفرّق بينهما إلا حالة العملية على جهازها، وتراها للمختبر في تبويب **مختبر الصف**.

    ولا يلزم أن تعود الأدوار كما كانت. فإن أردت ذلك، لتبقى عقد primary على أجهزة مختلفة مثلًا، فنفّذ **failover في Redis** للعقدة بعد أن تلحق بالبيانات.
mistake:
  en: Stopping work when the errors stop. Until step 5, the shard has no second copy, and the next failure there is an outage.
  ar: التوقف عن العمل حين تتوقف الأخطاء. فقبل الخطوة الخامسة ليس للـ shard نسخة ثانية، والعطل التالي فيه يعني انقطاع الخدمة.
slides:
  - picture: exposed
    say:
      en: The cluster repairs the service by itself. You confirm that, find the cause, and restore the redundancy.
      ar: يعيد الـ cluster الخدمة بنفسه. وعليك أن تتأكد من ذلك، وتجد السبب، وتعيد النسخة الرديفة.
  - lab: shards
    title: { en: Follow it in the lab, ar: تابعه في المختبر }
    say:
      en: Kill a primary. Has its replica taken over, and are all slots served? Start the node, and wait until it has caught up.
      ar: أنهِ عقدة primary. هل تولّت عقدة replica دورها؟ وهل كل الـ slots مخدومة؟ شغّل العقدة وانتظر حتى تلحق.
  - example: frozen-or-dead
    title: { en: 'Frozen, or dead?', ar: متجمدة أم متوقفة؟ }
    say:
      en: A dead process refuses connections at once. A frozen one says nothing, so its clients wait for their timeouts.
      ar: العملية المتوقفة ترفض الاتصال فورًا. أما المتجمدة فتصمت، فينتظر عملاؤها حتى تنتهي مهلهم.
notes:
  en: Ask why you read the log before starting the node. If it died of a full disk or too little memory, it will die again, perhaps in the middle of a resync. In the exercise the cause differs by seed, so a neighbour's answer may be wrong.
  ar: اسأل لماذا نقرأ السجل قبل تشغيل العقدة. لأنها إن توقفت لامتلاء القرص أو نقص الذاكرة فستتوقف ثانية، وربما في منتصف المزامنة. والسبب في التمرين يختلف باختلاف البذرة، فقد لا يصلح لك حلّ جارك.
pictures:
  exposed:
    caption:
      en: The errors last seconds, but the risk lasts until the shard has a replica again.
      ar: تدوم الأخطاء ثواني، ويدوم الخطر حتى تعود للـ shard عقدة replica.
    bars:
      - label: { en: Service, ar: الخدمة }
        parts:
          - { size: 2, tone: good }
          - { size: 2, say: { en: Errors, ar: أخطاء }, tone: bad }
          - { size: 10, say: { en: Works, ar: تعمل }, tone: good }
      - label: { en: Copies, ar: عدد نسخ البيانات }
        parts:
          - { size: 2, say: '2', tone: good }
          - { size: 9, say: { en: Only one, ar: نسخة واحدة فقط }, tone: warn }
          - { size: 3, say: '2', tone: good }
examples:
  frozen-or-dead:
    shell: |
      redis-server --port {{listen.port}} --bind 127.0.0.1 > log &
      server=$!
      until redis-cli -p {{listen.port}} PING > /dev/null 2>&1; do sleep 0.1; done
      ask() {
        redis-cli -p {{listen.port}} PING > reply 2>&1 &
        sleep 0.5
        echo "$1: $(grep . reply || echo 'no response yet')"
      }
      ask running
      kill -STOP $server; ask frozen
      kill -KILL $server; wait 2> /dev/null; ask dead
    slow: true
    patience: 10
    expect: ['^running: PONG', '^frozen: no response yet', '^dead: .*Connection refused']
