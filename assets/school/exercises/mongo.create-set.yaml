exercise: mongo.create-set
session: 4
number: 1
title: { en: Create a replica set, ar: إنشاء replica set }
minutes: 45
lab: { shape: empty }
# Else the Overview would lead with Redis, which this exercise does not use.
faults:
  - runbook: redis.create-cluster
    with: { servers: 'redis-1, redis-2, redis-3, redis-4, redis-5, redis-6', replicas: 1 }
goal:
  en: Three MongoDB servers run at `{mongo-1.address}`, `{mongo-2.address}` and `{mongo-3.address}`. Make them the replica set `almashooq-rs`, with a full copy of the data on each.
  ar: تعمل ثلاثة خوادم MongoDB على `{mongo-1.address}` و`{mongo-2.address}` و`{mongo-3.address}`. اجعلها replica set باسم `almashooq-rs`، على كل منها نسخة كاملة من البيانات.
steps:
  - id: elected
    title: { en: The set has a primary, ar: في replica set عضو primary }
    how:
      en: Run "Create a replica set" with the three servers and no arbiter. Until then the servers refuse every write.
      ar: نفّذ «إنشاء replica set» بالخوادم الثلاثة ودون arbiter. وقبل ذلك ترفض الخوادم كل كتابة.
    open: runbooks/mongo.initiate?name=almashooq-rs&servers={mongo-1.address},{mongo-2.address},{mongo-3.address}
    check: { reading: mongo.primary, is-not: none }
    within: 15 s
    hints:
      - en: The servers were started with the name of the set. One of them must still be told who its members are.
        ar: شُغّلت الخوادم باسم replica set، وبقي أن تخبر أحدها بأعضائها.
        costs: 5
      - en: In `mongosh`, run `rs.initiate()` once, on one server, with all three under `members`.
        ar: في `mongosh` نفّذ `rs.initiate()` مرة واحدة على خادم واحد، واذكر الثلاثة في `members`.
        costs: 10
  - id: copies
    title: { en: Two secondaries hold a copy, ar: يحمل عضوا secondary نسخة }
    how:
      en: Open the members. Two of them must reach the state SECONDARY.
      ar: افتح قائمة الأعضاء. يجب أن يصل اثنان منهم إلى الحالة SECONDARY.
    open: mongo?tab=members
    check: { reading: mongo.secondaries, is: 2 }
    within: 10 s
    wrong:
      - when: { reading: mongo.arbiters, above: 0 }
        say:
          en: One member is an arbiter. It votes and holds no data. If a secondary fails, writes that wait for a majority never finish. Reset the exercise and leave the arbiter out.
          ar: أحد الأعضاء arbiter، يصوّت ولا يحمل بيانات. فإن سقط عضو secondary لم تكتمل كتابة تنتظر الأغلبية. أعد ضبط التمرين ولا تضف arbiter.
      - when: { reading: mongo.members, below: 3 }
        say:
          en: The set has fewer than three members, so it loses its majority with any one of them. Add the others with the runbook that adds a member.
          ar: الأعضاء أقل من ثلاثة، فتضيع الأغلبية بفقدان أي منهم. أضف الباقين عبر runbook إضافة عضو.
    hints:
      - en: A new member copies all data first. It shows STARTUP2 until it is done.
        ar: ينسخ العضو الجديد البيانات كلها أولًا، وتظهر حالته STARTUP2 حتى ينتهي.
        costs: 5
solutions:
  - name: three-copies
    passes: true
    do:
      - { runbook: mongo.initiate, with: { name: almashooq-rs, servers: 'mongo-1, mongo-2, mongo-3' } }
  - name: with-arbiter
    passes: false
    stops-at: copies
    says: One member is an arbiter
    do:
      - { runbook: mongo.initiate, with: { name: almashooq-rs, servers: 'mongo-1, mongo-2', arbiter: mongo-3 } }
sources: ['MongoDB manual: Deploy a Self-Managed Replica Set', 'MongoDB manual: Replica Set Arbiter']
