minutes: 8
lights: [redis-primaries, redis-replicas]
title: { en: A cluster in pieces, ar: حين يتفكك الـ cluster }
text:
  en: |
    A **network partition** divides the servers while they keep running. A primary on the smaller side notices only after the node timeout, and acknowledges writes until then. Meanwhile the larger side promotes its replica. When the network heals, the old primary copies the new one. Nothing is merged, so those writes are lost.

    ::picture partition

    Three settings decide how a cluster behaves in such a failure. Read them before you need them.

    ::example failure-settings

    The node timeout, 5 seconds in the lab, limits how long the isolated primary accepts writes. With `min-replicas-to-write 1`, a primary also refuses writes when no replica has been in contact recently. That can limit the loss further, but with only one replica, writes fail whenever that replica is down. And with `cluster-require-full-coverage yes`, the loss of one whole shard makes all nodes respond with `CLUSTERDOWN`. With `no`, the other shards continue, which usually suits a cache.

    If no automatic failover happens, you can send one of three commands to a replica. Use the mildest one that can work.

    | Command | Needs | Risk |
    | --- | --- | --- |
    | `CLUSTER FAILOVER` | The old primary, and a majority | None |
    | `CLUSTER FAILOVER FORCE` | A majority of the primaries | The last writes may be lost. |
    | `CLUSTER FAILOVER TAKEOVER` | Nobody | Two primaries may serve the same slots. |
  ar: |
    **انقسام الشبكة** (partition) يفصل الخوادم بعضها عن بعض وهي ما زالت تعمل. ولا تلاحظه عقدة primary في الجانب الأصغر إلا بعد مهلة العقدة، وتؤكد الكتابات إلى ذلك الحين. وفي الأثناء يرقّي الجانب الأكبر عقدة replica التابعة لها. وحين تعود الشبكة تنسخ العقدة القديمة بيانات الجديدة، ولا يُدمج شيء، فتضيع تلك الكتابات.

    ::picture partition

    ثلاثة إعدادات تحدد سلوك الـ cluster في عطل كهذا، فاقرأها قبل أن تحتاج إليها.

    ::example failure-settings

    مهلة العقدة، وهي 5 ثوانٍ في المختبر، تحدّ المدة التي تقبل فيها العقدة المعزولة الكتابة. ومع `min-replicas-to-write 1` ترفض عقدة primary الكتابة أيضًا إذا لم تتصل بها أي عقدة replica مؤخرًا. وقد يقلل هذا الخسارة أكثر، لكن إن لم يكن لها إلا عقدة replica واحدة فشلت الكتابة كلما توقفت. ومع `cluster-require-full-coverage yes` يؤدي فقد shard كامل إلى أن تردّ كل العقد بالخطأ `CLUSTERDOWN`. أما مع `no` فتواصل بقية الـ shards عملها، وهذا أنسب للـ cache عادة.

    وإن لم يحدث failover تلقائي فأمامك ثلاثة أوامر ترسل أحدها إلى عقدة replica. استخدم أخف أمر يفي بالغرض.

    | الأمر | يحتاج إلى | الخطر |
    | --- | --- | --- |
    | `CLUSTER FAILOVER` | عقدة primary القديمة والأغلبية | لا خطر |
    | `CLUSTER FAILOVER FORCE` | أغلبية عقد primary | قد تضيع آخر الكتابات. |
    | `CLUSTER FAILOVER TAKEOVER` | لا أحد | قد تخدم عقدتا primary الـ slots نفسها. |
mistake:
  en: Using `TAKEOVER` because you cannot reach the old primaries. They may still be serving clients on the other side of a partition, so first make sure that they are really stopped.
  ar: استخدام `TAKEOVER` لأنك لا تصل إلى عقد primary القديمة. فربما كانت تخدم عملاء في الجانب الآخر من الانقسام، فتأكد أولًا أنها متوقفة فعلًا.
slides:
  - picture: partition
    say:
      en: In a **network partition**, the larger side promotes a replica while the old primary still accepts writes. Nothing is merged afterwards.
      ar: عند **انقسام الشبكة** يرقّي الجانب الأكبر عقدة replica، وعقدة primary القديمة ما زالت تقبل الكتابة. ولا يُدمج شيء بعدها.
  - example: failure-settings
    title: { en: Three settings decide, ar: ثلاثة إعدادات تحسم الأمر }
    say:
      en: They say how long an isolated primary accepts writes, and whether one lost shard stops the others.
      ar: تحدد إلى متى تقبل العقدة المعزولة الكتابة، وهل يوقف فقدان shard واحد البقية.
  - boxes:
      rows:
        - a: { say: CLUSTER FAILOVER, tone: good }
          b: { say: FORCE, tone: warn }
          c: { say: TAKEOVER, tone: bad }
        - d: { say: { en: loses nothing, ar: لا يضيع شيء }, tone: good }
          e: { say: { en: may lose the last writes, ar: قد تضيع آخر الكتابات }, tone: warn }
          f: { say: { en: may leave two primaries, ar: قد تبقى عقدتا primary }, tone: bad }
      arrows: [{ from: a, to: d }, { from: b, to: e }, { from: c, to: f }]
    title: { en: Use the mildest command, ar: استخدم أخفّ الأوامر }
    say:
      en: '`FORCE` does without the old primary. `TAKEOVER` also does without the vote.'
      ar: يستغني `FORCE` عن عقدة primary القديمة. ويستغني `TAKEOVER` عن التصويت أيضًا.
notes:
  en: Ask which command works when two of three primaries are gone for good and their replicas are alive. Only TAKEOVER, because one primary is no majority. Then ask what helps when a primary and its replica are both down. No failover does; start one of them.
  ar: اسأل أي أمر ينجح إذا فُقدت عقدتا primary من ثلاث نهائيًا وبقيت عقد replica التابعة لهما. TAKEOVER وحده، لأن عقدة واحدة ليست أغلبية. ثم اسأل ما الحل إذا توقفت عقدة primary وتابعتها معًا. لا ينفع أي failover، بل شغّل إحداهما.
pictures:
  partition:
    caption:
      en: What the isolated primary acknowledges before the timeout is lost.
      ar: يضيع ما تؤكده العقدة المعزولة قبل انتهاء المهلة.
    bars:
      - label: { en: Old primary, ar: العقدة المعزولة }
        parts:
          - { size: 5, say: { en: Accepts writes, ar: تقبل الكتابة }, tone: bad }
          - { size: 6, say: CLUSTERDOWN, tone: warn }
          - { size: 4, say: replica, tone: muted }
      - label: { en: Its replica, ar: تابعتها }
        parts: [{ size: 6, say: replica, tone: muted }, { size: 9, say: primary, tone: good }]
      - label: { en: Network, ar: الشبكة }
        parts:
          - { size: 11, say: { en: Divided, ar: منقسمة }, tone: warn }
          - { size: 4, say: { en: Healed, ar: عادت }, tone: good }
examples:
  failure-settings:
    redis: |
      CONFIG GET cluster-node-timeout
      CONFIG GET min-replicas-to-write
      CONFIG GET cluster-require-full-coverage
    expect: ['"5000"', '2\) "0"', '"yes"']
