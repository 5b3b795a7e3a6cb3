minutes: 5
lights: [redis-primaries, redis-replicas]
title: { en: Each primary has a replica, ar: لكل عقدة primary عقدة replica }
text:
  en: |
    Sharding alone makes things more fragile: with three primaries, there are three servers whose loss takes data away. Each primary therefore gets a replica, which receives every change and stands ready to take over. A primary with its replicas is a **shard**. The smallest cluster that is recommended for production has three shards of two nodes each.

    The command `ROLE` shows a node's view of its shard.

    ::example role

    This node is a replica (`slave`). It names the host and the port of its primary, and its link is `connected`. The last number is its **offset**: how many bytes of the primary's stream of changes it has processed. A replica whose offset equals that of its primary is up to date.

    Replication is **asynchronous**. The primary replies to the client without waiting for its replica. That keeps writes fast, and it has a price: if the primary dies before the change has reached the replica, the write is lost, although the client was told `OK`.

    ::picture lost-write

    The gap is usually a few milliseconds. A cache can live with it, because the original is still in the database. An order cannot, which is why the shop stores orders in MongoDB.
  ar: |
    الـ sharding وحده يزيد الهشاشة: فمع ثلاث عقد primary صار عندك ثلاثة خوادم تضيع بيانات بفقدان أي منها. لذلك تُعطى كل عقدة primary عقدة replica تتلقى كل تغيير وتبقى جاهزة لتحل محلها. وتسمّى عقدة primary مع عقد replica التابعة لها **shard**. وأصغر cluster يوصى به للإنتاج فيه ثلاثة shards، في كل منها عقدتان.

    يعرض الأمر `ROLE` ما تعرفه العقدة عن الـ shard الذي تنتمي إليه.

    ::example role

    هذه عقدة replica (`slave`). تذكر مضيف عقدة primary التي تتبعها ومنفذها، واتصالها بها قائم (`connected`). والرقم الأخير هو الـ **offset**، أي عدد البايتات التي عالجتها من تيار تغييرات عقدة primary. فإذا تساوى الـ offset في العقدتين كانت عقدة replica محدّثة تمامًا.

    الـ replication هنا **غير متزامن** (asynchronous)، أي أن عقدة primary ترد على العميل دون أن تنتظر عقدة replica. وهذا يُبقي الكتابة سريعة، وله ثمن: إذا تعطلت عقدة primary قبل أن يصل التغيير إلى عقدة replica ضاعت الكتابة، مع أن العميل تلقّى `OK`.

    ::picture lost-write

    لا تتجاوز هذه الفجوة عادة بضع ملّي ثوانٍ. يحتملها الـ cache لأن الأصل باقٍ في قاعدة البيانات، ولا يحتملها طلب الشراء، ولهذا يحفظ المتجر طلبات الشراء في MongoDB.
mistake:
  en: |
    Running a replica on the same machine as its primary. The topology looks complete, but one failed machine takes both copies of the shard.
  ar: |
    تشغيل عقدة replica على جهاز عقدة primary التي تتبعها. تبدو البنية كاملة، لكن تعطل جهاز واحد يُفقدك نسختَي الـ shard معًا.
slides:
  - lab: shards
    say:
      en: A replica receives every change, and stands ready to take over. A primary with its replicas is a **shard**.
      ar: تتلقى عقدة replica كل تغيير، وتبقى جاهزة لتولّي الدور. وعقدة primary مع توابعها تسمى **shard**.
  - example: role
    title: { en: Ask a replica about itself, ar: اسأل عقدة replica عن نفسها }
    say:
      en: 'It names its primary, the state of the link, and its **offset**: how much of the stream of changes it has processed.'
      ar: 'تذكر عقدة primary التي تتبعها، وحالة الاتصال، والـ **offset**: أي مقدار ما عالجته من التغييرات.'
  - picture: lost-write
    title: { en: Replication is asynchronous, ar: الـ replication غير متزامن }
    say:
      en: The primary replies without waiting for its replica. A cache can live with that. An order cannot.
      ar: ترد عقدة primary دون أن تنتظر عقدة replica. يحتمل الـ cache ذلك، ولا يحتمله طلب الشراء.
notes:
  en: |
    Ask the class to place six nodes on three machines. Each machine gets one primary and the replica of another shard. Then ask whether a client that got OK can be sure that the value survives a failover. It cannot.
  ar: |
    اطلب من المتدربين توزيع ست عقد على ثلاثة أجهزة. يحمل كل جهاز عقدة primary، وعقدة replica من shard آخر. ثم اسأل: هل يضمن العميل الذي تلقّى التأكيد أن القيمة ستبقى بعد الـ failover؟ لا يضمن ذلك.
pictures:
  lost-write:
    caption: { en: How a confirmed write is lost., ar: كيف تضيع كتابة مؤكَّدة. }
    sequence:
      actors: { app: { en: Client, ar: العميل }, p: primary, r: replica }
      steps:
        - { from: app, to: p, say: SET stock 7 }
        - { from: p, to: app, say: OK, dashed: true, tone: good }
        - { at: p, say: { en: dies before replicating, ar: تتعطل قبل الـ replication }, tone: bad }
        - { at: r, say: { en: becomes primary, ar: تصير primary } }
        - { from: app, to: r, say: GET stock }
        - { from: r, to: app, say: { en: the old value, ar: القيمة القديمة }, dashed: true, tone: bad }
examples:
  role:
    redis: ROLE
    on: redis-replica
    expect: ['1\) "slave"', '4\) "connected"']
    patience: 10
