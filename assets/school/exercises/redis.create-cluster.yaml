exercise: redis.create-cluster
session: 2
number: 1
title: { en: Create a cluster, ar: إنشاء cluster }
minutes: 30
lab: { shape: empty }
# Else the Overview would lead with MongoDB, which this exercise does not use.
faults:
  - { runbook: mongo.initiate, with: { name: almashooq-rs, servers: 'mongo-1, mongo-2, mongo-3' } }
goal:
  en: Six Redis nodes run at `{redis-1.address}`, `{redis-2.address}`, `{redis-3.address}`, `{redis-4.address}`, `{redis-5.address}` and `{redis-6.address}`. They know nothing of each other. Make them one cluster that survives the loss of any one node.
  ar: تعمل ست عقد Redis على `{redis-1.address}` و`{redis-2.address}` و`{redis-3.address}` و`{redis-4.address}` و`{redis-5.address}` و`{redis-6.address}`، ولا تعرف إحداها الأخرى. اجعلها cluster واحدًا يتحمل فقدان أي عقدة.
steps:
  - id: served
    title: { en: The cluster serves all slots, ar: يخدم cluster كل slots }
    how:
      en: Open the runbook "Create a Redis Cluster". Give it all six nodes and one replica for each primary. Read the plan, then run it.
      ar: افتح runbook «إنشاء Redis Cluster». أعطه العقد الست، وعقدة replica واحدة لكل عقدة primary. اقرأ الخطة ثم نفّذها.
    open: runbooks/redis.create-cluster?servers={redis-1.address},{redis-2.address},{redis-3.address},{redis-4.address},{redis-5.address},{redis-6.address}
    check:
      - { reading: redis.slots.covered, is: 16384 }
      - { reading: redis.state, is: ok }
    within: 10 s
    wrong:
      - when: [{ reading: redis.nodes, above: 1 }, { reading: redis.slots.covered, below: 16384 }]
        say:
          en: The nodes have met, but some slots have no owner. A cluster refuses keys until all 16,384 slots have one. Look at the slot map.
          ar: تعارفت العقد، لكن بعض slots بلا مالك. يرفض cluster المفاتيح حتى يصير لكل slot مالك. انظر إلى خريطة slots.
    hints:
      - en: Look among the runbooks for Redis.
        ar: ابحث بين runbooks الخاصة بخوادم Redis.
        costs: 5
      - en: In a terminal, `redis-cli --cluster create` with the six addresses and `--cluster-replicas 1` does the same.
        ar: في الطرفية يفعل الأمر `redis-cli --cluster create` الشيء نفسه مع العناوين الستة والخيار `--cluster-replicas 1`.
        costs: 10
  - id: protected
    title: { en: Each of three primaries has a replica, ar: لكل عقدة primary من الثلاث عقدة replica }
    how:
      en: Open the topology. It must show three primaries, each with one replica.
      ar: افتح شاشة البنية. يجب أن تعرض ثلاث عقد primary، ولكل منها عقدة replica.
    open: topology
    check:
      - { reading: redis.primaries, is: 3 }
      - { reading: redis.primaries.alone, is: 0 }
    within: 10 s
    wrong:
      - when: { reading: redis.primaries, above: 3 }
        say:
          en: More than three nodes own slots, so some primary has no replica. If it fails, its slots are gone. Reset the exercise and ask for one replica each.
          ar: تملك slots أكثر من ثلاث عقد، فبقيت عقدة primary بلا عقدة replica، وإن سقطت ضاع ما تحمله. أعد ضبط التمرين واطلب عقدة replica لكل منها.
      - when: { reading: redis.nodes, below: 6 }
        say:
          en: Some nodes are still outside the cluster. Add each as a replica with the runbook "Add a Redis node".
          ar: ما زالت بعض العقد خارج cluster. أضف كلًا منها بدور replica عبر runbook «إضافة عقدة Redis».
      - when: { reading: redis.primaries, below: 3 }
        say:
          en: A failover needs the votes of most primaries. With fewer than three, the loss of one leaves no majority.
          ar: يحتاج failover إلى أصوات أغلب عقد primary. وإن كانت أقل من ثلاث لم تبقَ أغلبية بعد فقدان واحدة.
    hints:
      - en: Six nodes make three pairs. In each pair one node owns slots, and the other copies it.
        ar: العقد الست ثلاثة أزواج. في كل زوج عقدة تملك slots وأخرى تنسخها.
        costs: 5
solutions:
  - name: three-pairs
    passes: true
    do:
      - runbook: redis.create-cluster
        with: { servers: 'redis-1, redis-2, redis-3, redis-4, redis-5, redis-6', replicas: 1 }
  - name: no-replicas
    passes: false
    stops-at: protected
    says: More than three nodes own slots
    do:
      - runbook: redis.create-cluster
        with: { servers: 'redis-1, redis-2, redis-3, redis-4, redis-5, redis-6', replicas: 0 }
sources: ['Redis documentation: Scale with Redis Cluster']
