minutes: 7
lights: [redis-primaries, redis-replicas]
title: { en: When every address has changed, ar: حين تتغير كل العناوين }
text:
  en: |
    A node is identified by its **node ID**, and not by its address. It saves the IDs, addresses and slots of all nodes in its cluster configuration file, usually `nodes.conf`. The example prints that file, with shortened IDs.

    ::example nodes-conf

    When one node restarts at a new address, it contacts the others at their saved addresses, and they learn where it is now. But when all nodes move at once, as containers do after a restart of their hosts, each one calls only addresses at which nobody listens.

    The symptoms are distinctive. Every node responds to `PING`, yet clients get `CLUSTERDOWN`. In `CLUSTER NODES`, each node shows all the others at their old addresses, with the flag `fail?`. No data is lost, and another restart does not help, because the old addresses are in the file.

    ::picture meet

    The repair is `CLUSTER MEET`. Send it to one node, once for each of the others, with that node's new address and port, and its bus port if that is not the port plus 10000. The nodes recognize each other's IDs and update the addresses, so no slot or key moves. The runbook **Reconnect moved nodes** does this for you.

    Afterwards, check `INFO replication` on each replica. If one still calls the old address, send it `CLUSTER REPLICATE` with the ID of its primary. A node that was down during the repair must be reconnected when it starts.
  ar: |
    تُعرف العقدة **بمعرّفها** (node ID) لا بعنوانها. وهي تحفظ معرّفات كل العقد وعناوينها وما تملكه من slots في ملف إعدادات الـ cluster، واسمه عادة `nodes.conf`. يطبع المثال هذا الملف بعد اختصار المعرّفات.

    ::example nodes-conf

    إذا أُعيد تشغيل عقدة واحدة بعنوان جديد اتصلت بالبقية على عناوينها المحفوظة، فعرفت البقية مكانها الجديد. أما إذا انتقلت كل العقد معًا، كما يحدث للـ containers بعد إعادة تشغيل أجهزتها، فلن تتصل كل عقدة إلا بعناوين لا يستمع عليها أحد.

    والأعراض مميزة. كل عقدة تردّ على `PING`، ومع ذلك يتلقى العملاء `CLUSTERDOWN`. وفي رد `CLUSTER NODES` تعرض كل عقدة غيرها بالعناوين القديمة ومعها العلامة `fail?`. لم يضع شيء من البيانات، ولا تنفع إعادة تشغيل أخرى، لأن العناوين القديمة محفوظة في الملف.

    ::picture meet

    والإصلاح بالأمر `CLUSTER MEET`. أرسله إلى عقدة واحدة مرة عن كل عقدة أخرى، ومعه عنوانها الجديد ومنفذها، ومنفذ الـ bus إن لم يكن المنفذ مضافًا إليه 10000. فتتعرف العقد بعضها على بعض بمعرّفاتها وتحدّث العناوين، ولا يُنقل أي slot أو مفتاح. وينفّذ ذلك عنك runbook **إعادة ربط العقد المنقولة**.

    بعد ذلك افحص `INFO replication` في كل عقدة replica. فإن كانت إحداها ما زالت تتصل بالعنوان القديم فأرسل إليها `CLUSTER REPLICATE` مع معرّف عقدة primary التي تتبعها. والعقدة التي كانت متوقفة أثناء الإصلاح يجب أن يعاد ربطها حين تعمل.
mistake:
  en: Deleting `nodes.conf`, or running `CLUSTER RESET`, to start afresh. That discards the record of who owns each slot, and creating a new cluster requires empty nodes. A problem of addresses becomes a loss of data.
  ar: حذف `nodes.conf` أو تنفيذ `CLUSTER RESET` للبدء من جديد. فبذلك يضيع سجل مالكي الـ slots، وإنشاء cluster جديد يشترط عقدًا فارغة. فتتحول مشكلة عناوين إلى فقدان بيانات.
slides:
  - example: nodes-conf
    say:
      en: Each node saves the addresses of the others. If all move at once, each calls only addresses at which nobody listens.
      ar: تحفظ كل عقدة عناوين الأخريات. فإذا انتقلت كلها معًا اتصلت كل واحدة بعناوين لا يرد عليها أحد.
  - picture: meet
    title: { en: Introduce them again, ar: عرّفها ببعضها من جديد }
    say:
      en: Send `CLUSTER MEET` with each new address. Nodes know each other by **node ID**, so no slot or key moves.
      ar: أرسل `CLUSTER MEET` مع كل عنوان جديد. تتعارف العقد **بمعرّفاتها**، فلا ينتقل slot ولا مفتاح.
notes:
  en: Point out the line marked myself, and the bus port after the @ sign. Ask why the flag stays at PFAIL and never becomes FAIL. A verdict needs a majority, and no node can reach any other.
  ar: أشر إلى السطر الذي فيه myself، وإلى منفذ الـ bus بعد العلامة @. اسأل لماذا تبقى العلامة PFAIL ولا تصير FAIL. لأن الحكم يحتاج إلى أغلبية، ولا تصل أي عقدة إلى غيرها.
pictures:
  meet:
    caption:
      en: One introduction is enough for two nodes to recognize each other.
      ar: يكفي تعريف واحد لتتعرف عقدتان إحداهما على الأخرى.
    sequence:
      actors:
        y: { en: You, ar: أنت }
        a: redis-1
        o: { en: Old address, ar: العنوان القديم }
        b: redis-2
      steps:
        - { from: a, to: o, say: PING, tone: bad }
        - { from: y, to: a, say: CLUSTER MEET }
        - { from: a, to: b, say: { en: to the new address, ar: إلى العنوان الجديد } }
        - { from: b, to: a, say: { en: the same node ID, ar: المعرّف نفسه }, dashed: true, tone: good }
        - { at: a, say: { en: updates the address, ar: تحدّث العنوان }, tone: good }
examples:
  nodes-conf:
    shell: |
      setting() { redis-cli -p {{redis-1.port}} CONFIG GET $1 | tail -n 1; }
      cd "$(setting dir)"
      awk '/@/ { sub(/,.*/, "", $2); print substr($1, 1, 8), $2, $3, $9 }' \
        "$(setting cluster-config-file)" | sort -k 2
    expect: ['^[0-9a-f]{8} 127.0.0.1:\d+@\d+ myself,', 'master \d+-\d+']
