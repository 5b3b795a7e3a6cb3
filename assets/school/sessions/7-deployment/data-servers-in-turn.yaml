minutes: 8
lights: [redis-primaries, redis-replicas, mongo-primary, mongo-secondaries]
title: { en: Maintaining the data servers, ar: صيانة خوادم البيانات }
text:
  en: |
    Redis and MongoDB are upgraded one server at a time too, but their servers are not interchangeable, because only a primary accepts writes. The rule is to restart a server only while it is not a primary. Do the replicas or secondaries first, one by one, and let each catch up. Then hand the role over, and restart the former primary. The role changes only once, and a majority is always up.

    ::picture order

    In Redis, you hand the role over by sending `CLUSTER FAILOVER` to the replica. The primary pauses its clients until the replica has every write, so nothing is lost. In MongoDB, you run `rs.stepDown()` on the primary. Marsad's runbooks **Rolling restart of Redis nodes** and **Rolling restart of MongoDB** follow this order.

    Removals also need an order. To remove a Redis primary for good, first move its slots to the other primaries, and only then remove the empty node. If you just stop it, its replica takes its place.

    A large MongoDB index takes a long time to rebuild, so **hide** it before you drop it. The example hides an index, shows it again, and asks each time how a query would run.

    ::example hide-index

    While the index is hidden, the query scans the collection (`COLLSCAN`), exactly as it would after a drop. MongoDB keeps a hidden index up to date, so showing it brings back the index scan (`IXSCAN`) at once.
  ar: |
    تُرقّى خوادم Redis وMongoDB واحدًا واحدًا أيضًا، لكن بعضها لا يغني عن بعض، لأن الـ primary وحده يقبل الكتابة. والقاعدة ألا تعيد تشغيل خادم وهو primary. ابدأ بعقد replica أو أعضاء secondary واحدًا بعد آخر، ودع كلًا منها يلحق بالبيانات. ثم سلّم الدور، وأعد تشغيل الـ primary السابق. بذلك يتغير الدور مرة واحدة، وتبقى الأغلبية عاملة دائمًا.

    ::picture order

    في Redis تسلّم الدور بإرسال `CLUSTER FAILOVER` إلى عقدة replica. فتوقف عقدة primary عملاءها مؤقتًا حتى تصل كل الكتابات إلى تلك العقدة، فلا يضيع شيء. وفي MongoDB تنفّذ `rs.stepDown()` على الـ primary. ويتبع هذا الترتيبَ في مرصد runbook **إعادة تشغيل عقد Redis واحدة تلو الأخرى** وrunbook **إعادة تشغيل أعضاء MongoDB واحدًا واحدًا**.

    وللإزالة ترتيب كذلك. فلإزالة عقدة primary من Redis نهائيًا انقل ما تملكه من slots إلى بقية عقد primary أولًا، ثم أزل العقدة الفارغة. أما إن اكتفيت بإيقافها فستحلّ عقدة replica محلها.

    والفهرس الكبير في MongoDB تطول إعادة بنائه، فابدأ **بإخفائه** قبل حذفه. يخفي المثال فهرسًا ثم يظهره، ويسأل كل مرة كيف سيُنفَّذ الاستعلام.

    ::example hide-index

    ما دام الفهرس مخفيًا يمسح الاستعلام الـ collection كلها (`COLLSCAN`)، تمامًا كما لو حُذف. وتواصل MongoDB تحديث الفهرس المخفي، فيعود البحث به (`IXSCAN`) فور إظهاره.
mistake:
  en: Restarting the next member as soon as the previous process runs. Until that member is a secondary again and has caught up, a second restart leaves the set without a majority for writes.
  ar: إعادة تشغيل العضو التالي بمجرد أن تعمل عملية سابقه. فما لم يعد ذلك العضو secondary ويلحق بالبيانات، تترك إعادةُ التشغيل الثانية الـ replica set بلا أغلبية للكتابة.
slides:
  - picture: order
    say:
      en: Restart a server only while it is not a primary. Do the copies first, hand the role over, and restart the former primary last.
      ar: لا تُعد تشغيل خادم وهو primary. ابدأ بالنسخ، ثم سلّم الدور، وأعد تشغيل صاحبه السابق أخيرًا.
  - example: hide-index
    title: { en: Hide an index before you drop it, ar: أخفِ الفهرس قبل حذفه }
    say:
      en: Queries then run as they would after the drop. A hidden index stays up to date, so it comes back at once.
      ar: تعمل الاستعلامات عندئذ كما لو حُذف. ويبقى الفهرس المخفي محدَّثًا، فيعود فورًا.
notes:
  en: Ask how many elections can happen if you always restart the current primary. Up to three instead of one. Then ask how long to leave an index hidden. Long enough for the rare queries to run, such as the monthly report.
  ar: اسأل كم انتخابًا قد يقع إذا أعدت كل مرة تشغيل الـ primary الحالي. حتى ثلاثة بدل واحد. ثم اسأل كم يُترك الفهرس مخفيًا. مدة تكفي لتنفيذ الاستعلامات النادرة، كالتقرير الشهري.
pictures:
  order:
    caption:
      en: Every member restarts while it is a secondary.
      ar: يُعاد تشغيل كل عضو وهو secondary.
    sequence:
      actors: { a: mongo-1, b: mongo-2, c: mongo-3 }
      steps:
        - { at: a, say: primary, tone: good }
        - { at: c, say: { en: restarts and catches up, ar: إعادة تشغيل ثم لحاق } }
        - { at: b, say: { en: restarts and catches up, ar: إعادة تشغيل ثم لحاق } }
        - { from: a, to: b, say: stepdown, tone: warn }
        - { at: b, say: primary, tone: good }
        - { at: a, say: { en: restarts and catches up, ar: إعادة تشغيل ثم لحاق } }
examples:
  hide-index:
    mongosh: |
      db.lesson_items.createIndex({ sku: 1 })
      function stageWhen(hidden) {
        db.runCommand({ collMod: 'lesson_items', index: { name: 'sku_1', hidden } })
        const plan = db.lesson_items.find({ sku: 'A7' }).explain().queryPlanner.winningPlan
        return (plan.inputStage ?? plan).stage
      }
      stageWhen(true)
      stageWhen(false)
    tidy: |
      db.lesson_items.drop()
    expect: ['true\)\nCOLLSCAN', 'false\)\nIXSCAN']
