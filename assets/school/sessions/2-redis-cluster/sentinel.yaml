lights: [redis-primaries, redis-replicas]
title: { en: Failover without a cluster, ar: الـ failover دون cluster }
text:
  en: |
    When the data fits into one node, a single primary with replicas is enough. There are no other primaries to vote then, so separate processes do it: the **Sentinels** watch the primary, and promote a replica when it fails. A cluster does not need them.

    Two numbers matter. The **quorum** is how many Sentinels must agree that the primary is down. To act on that, one of them also needs the votes of a majority of all Sentinels, including those that are down. Two survivors of five can thus detect a failure with a quorum of 2, but cannot fail over. Run at least three Sentinels, each on a different host.

    ::picture sentinels

    No data passes through a Sentinel. A client asks it for the address of the primary, connects there, and asks again after a failover. The example was recorded on the lab's shape `sentinel`, where the Sentinels know the primary by the name `almashooq`.

    ::example ask-sentinel

    The first reply is the host and the port of the current primary. The second confirms that enough Sentinels are reachable for both the quorum and the majority.
  ar: |
    إذا اتسعت عقدة واحدة للبيانات كفت عقدة primary واحدة مع عقد replica. ولا توجد عندئذ عقد primary أخرى لتصوّت، فتتولى ذلك عمليات مستقلة اسمها **Sentinel**، تراقب عقدة primary وترقّي عقدة replica إذا تعطلت. أما الـ cluster فلا يحتاج إليها.

    وهنا رقمان مهمان. الـ **quorum** هو عدد نسخ Sentinel التي يجب أن تتفق على أن عقدة primary متوقفة. ولتنفيذ الـ failover تحتاج إحداها أيضًا إلى أصوات أغلبية نسخ Sentinel كلها، ومنها المتوقفة. فإذا بقيت نسختان من خمس، وكان الـ quorum اثنين، اكتشفتا العطل ولم تستطيعا تنفيذ الـ failover. شغّل ثلاث نسخ على الأقل، كل واحدة على مضيف مختلف.

    ::picture sentinels

    لا تمر البيانات عبر Sentinel. يسأله العميل عن عنوان عقدة primary فيتصل بها، ثم يسأله من جديد بعد الـ failover. سُجّل المثال على المختبر بالشكل `sentinel`، وفيه تعرف نسخ Sentinel عقدة primary بالاسم `almashooq`.

    ::example ask-sentinel

    الرد الأول هو مضيف عقدة primary الحالية ومنفذها. ويؤكد الثاني أن نسخ Sentinel المتاحة تكفي للـ quorum وللأغلبية معًا.
mistake:
  en: |
    Setting up Sentinel, but giving the application the fixed address of the primary. After a failover that node returns as a replica, and every write fails with `READONLY`.
  ar: |
    إعداد Sentinel ثم إعطاء التطبيق عنوانًا ثابتًا لعقدة primary. تعود تلك العقدة بعد الـ failover بدور replica، فتفشل كل كتابة بالخطأ `READONLY`.
pictures:
  sentinels:
    caption:
      {
        en: 'The client asks a Sentinel where to go, and then talks to Redis directly.',
        ar: يسأل العميل Sentinel عن العنوان، ثم يتصل بـ Redis مباشرة.,
      }
    sequence:
      actors: { app: { en: Client, ar: العميل }, s: Sentinel, p: primary }
      steps:
        - { from: app, to: s, say: { en: 'Who is primary?', ar: من هي primary؟ } }
        - { from: s, to: app, say: { en: its address, ar: عنوانها }, dashed: true }
        - { from: app, to: p, say: SET a 1 }
        - { from: p, to: app, say: OK, dashed: true, tone: good }
examples:
  ask-sentinel:
    lab: sentinel
    button: false
    shell: |
      redis-cli -p {{sentinel-1.port}} SENTINEL GET-MASTER-ADDR-BY-NAME almashooq
      redis-cli -p {{sentinel-1.port}} SENTINEL CKQUORUM almashooq
    expect: ['^127\.0\.0\.1\n\d+', 'OK 3 usable Sentinels']
    patience: 15
