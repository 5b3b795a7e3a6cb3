exercise: trouble.new-addresses
session: 8
number: 3
title: { en: The cluster is down after a restart, ar: تعطّل الـ cluster بعد إعادة التشغيل }
minutes: 25
lab: { shape: cluster }
goal:
  en: After maintenance, all machines of the Redis cluster were restarted at once. Since then every client gets `CLUSTERDOWN`. Bring the cluster back with all its nodes and all its keys.
  ar: بعد أعمال صيانة أُعيد تشغيل كل أجهزة Redis Cluster دفعة واحدة. ومنذ ذلك الحين يتلقى كل عميل `CLUSTERDOWN`. أعد الـ cluster إلى العمل بكل عقده وكل مفاتيحه.
faults:
  - { act: redis.write, with: { prefix: order, keys: 200 } }
variants:
  - { name: all-run, faults: [{ fault: new-addresses, hidden: true }, { wait: 8 s }] }
  - name: one-is-down
    faults:
      [
        { fault: kill, on: redis-replica, as: absent, hidden: true },
        { fault: new-addresses, hidden: true },
        { wait: 8 s },
      ]
steps:
  - id: cause
    title: { en: Name the cause, ar: سمِّ السبب }
    how:
      en: Send `CLUSTER NODES` to `{redis-1.address}`. Compare the addresses in its answer with those of the servers in the Class lab tab.
      ar: أرسل `CLUSTER NODES` إلى `{redis-1.address}`. وقارن العناوين في ردها بعناوين الخوادم في قسم مختبر الصف.
    open: redis?tab=ask
    choose:
      - id: addresses
        right: true
        label:
          { en: The nodes look for each other at their old addresses, ar: تبحث العقد بعضها عن بعض على عناوينها القديمة }
      - id: dead
        label: { en: Most primaries are not running, ar: معظم عقد primary لا تعمل }
        say:
          en: Every primary answers `PING`. In `CLUSTER NODES`, `fail?` only means that this node cannot reach the other.
          ar: كل عقد primary ترد على `PING`. والعلامة `fail?` في `CLUSTER NODES` لا تعني إلا أن هذه العقدة لا تصل إلى الأخرى.
      - id: forgotten
        label:
          {
            en: The nodes have lost their slots and must form a new cluster,
            ar: فقدت العقد الـ slots ويلزم إنشاء cluster جديد,
          }
        say:
          en: Every slot still has its owner in `CLUSTER NODES`, because a node keeps that in `nodes.conf`. A new cluster would cost you all keys.
          ar: ما زال لكل slot مالك في `CLUSTER NODES`، فالعقدة تحفظ ذلك في `nodes.conf`. وإنشاء cluster جديد سيكلّفك كل المفاتيح.
      - id: firewall
        label: { en: A firewall blocks the cluster bus, ar: جدار ناري يحجب ناقل الـ cluster }
        say:
          en: With a firewall, the addresses in `CLUSTER NODES` would be right. Read them again.
          ar: لو كان السبب جدارًا ناريًا لكانت العناوين في `CLUSTER NODES` صحيحة. اقرأها من جديد.
    hints:
      - en: A node knows the others by their ids, and saves their addresses in `nodes.conf`. Look at the line marked `myself`, then at the others.
        ar: تعرف العقدة غيرها بمعرّفاتها، وتحفظ عناوينها في `nodes.conf`. انظر إلى السطر الموسوم `myself`، ثم إلى بقية الأسطر.
        costs: 5
  - id: serves
    title: { en: The cluster serves all its keys again, ar: يخدم الـ cluster كل مفاتيحه من جديد }
    how:
      en: Run "Reconnect moved nodes". It sends `CLUSTER MEET` with the new addresses. The nodes recognise each other by their ids, so no slot or key moves.
      ar: نفّذ «إعادة ربط العقد المنقولة». يرسل `CLUSTER MEET` بالعناوين الجديدة. وتتعرف العقد بعضها على بعض بمعرّفاتها، فلا يُنقل أي slot أو مفتاح.
    open: runbooks/redis.meet-nodes
    check:
      - { reading: redis.state, is: ok }
      - { reading: lab.refusing, is: 0 }
      - { reading: lab.keys, of: 'order:*', is: 200 }
    within: 15 s
    wrong:
      - when: [{ reading: redis.state, is: ok }, { reading: lab.keys, of: 'order:*', below: 200 }]
        say:
          en: The cluster serves, but orders are gone. The nodes needed only each other's addresses, not a fresh start. Reset the exercise.
          ar: يخدم الـ cluster، لكن طلبات ضاعت. لم تكن العقد تحتاج إلا إلى عناوين بعضها، لا إلى بداية جديدة. أعد بدء التمرين.
    hints:
      - en: Another restart does not help, because the old addresses are saved. Use the command that introduces one node to another.
        ar: لا تفيد إعادة تشغيل أخرى، فالعناوين القديمة محفوظة. استخدم الأمر الذي يعرّف عقدة بأخرى.
        costs: 5
      - en: Run "Reconnect moved nodes", or send `CLUSTER MEET` with the host, port and bus port of each other node to `{redis-1.address}`.
        ar: نفّذ «إعادة ربط العقد المنقولة»، أو أرسل إلى `{redis-1.address}` الأمر `CLUSTER MEET` مع مضيف كل عقدة أخرى ومنفذها ومنفذ ناقلها.
        costs: 10
  - id: whole
    title: { en: Every primary has its replica again, ar: عادت لكل عقدة primary عقدة replica }
    how:
      en: A cluster that serves may still lack a copy. If a node did not come back, start it in the Class lab tab. It remembers the old addresses too, so reconnect it.
      ar: قد يخدم الـ cluster وتنقصه نسخة. إن لم تعد إحدى العقد فشغّلها في قسم مختبر الصف. وهي أيضًا تحفظ العناوين القديمة، فأعد ربطها.
    open: topology
    check:
      - { reading: redis.nodes.down, is: 0 }
      - { reading: redis.primaries.alone, is: 0 }
    within: 15 s
    wrong:
      - when: { reading: lab.stopped, above: 0 }
        say:
          en: One node is not running, so its shard has no copy. Start it, then reconnect it.
          ar: إحدى العقد لا تعمل، فلا نسخة للـ shard الذي تتبعه. شغّلها، ثم أعد ربطها.
    hints:
      - en: '`INFO replication` on a replica shows the address that it dials. If that is the old one, send it `CLUSTER REPLICATE` with the id of its primary.'
        ar: يعرض `INFO replication` على عقدة replica العنوان الذي تتصل به. فإن كان القديم، أرسل إليها `CLUSTER REPLICATE` مع معرّف عقدة primary التي تتبعها.
        costs: 5
solutions:
  - name: reconnects
    variant: all-run
    passes: true
    do:
      - { answer: cause, with: [addresses] }
      - { runbook: redis.meet-nodes }
  - name: starts-and-reconnects
    variant: one-is-down
    passes: true
    do:
      - { answer: cause, with: [addresses] }
      - { runbook: redis.meet-nodes }
      - { until: serves }
      - { act: lab.start, with: { server: '{absent}' } }
      - { runbook: redis.meet-nodes }
  - name: forgets-the-replica
    variant: one-is-down
    passes: false
    stops-at: whole
    says: has no copy
    do:
      - { answer: cause, with: [addresses] }
      - { runbook: redis.meet-nodes }
