exercise: monitoring.refused-writes
session: 6
number: 2
title: { en: A primary refuses writes, ar: عقدة primary ترفض الكتابة }
minutes: 25
lab: { shape: cluster, load: clients }
goal:
  en: Every Redis process runs and reads work, yet a third of the writes fail. Find out why, and make writes work again without losing data. Another seed brings another cause.
  ar: كل عمليات Redis تعمل والقراءة سليمة، ومع ذلك يفشل ثلث الكتابات. اعرف السبب، وأعد الكتابة إلى العمل دون أن تفقد بيانات. وكل بذرة تأتي بسبب آخر.
variants:
  - { name: memory, faults: [{ fault: full-memory, on: redis-primary, as: victim, hidden: true }] }
  - { name: disk, faults: [{ fault: full-disk, on: redis-primary, as: victim, hidden: true }] }
  - { name: replicas, faults: [{ fault: wrong-setting, on: redis-primary, as: victim, hidden: true }] }
steps:
  - id: cause
    title: { en: Name the cause, ar: سمِّ السبب }
    how:
      en: Read the error that the clients get. The Overview shows it, or try `SET a 1`, `SET b 1` and `SET c 1` in `redis-cli -c -u redis://{redis-1.address}`; these keys belong to three different shards. The first word of the error names the cause.
      ar: اقرأ الخطأ الذي يتلقاه العملاء. تعرضه شاشة «نظرة عامة»، أو جرّب `SET a 1` ثم `SET b 1` ثم `SET c 1` في `redis-cli -c -u redis://{redis-1.address}`، فهذه المفاتيح تتبع ثلاثة shards مختلفة. أول كلمة في الخطأ تسمّي السبب.
    open: fleet
    choose:
      - id: memory
        right: memory
        label: { en: Its memory is full and it may not evict, ar: امتلأت ذاكرتها ولا يجوز لها إخراج مفاتيح }
        say:
          en: With full memory the error begins with `OOM`. This one does not.
          ar: عند امتلاء الذاكرة يبدأ الخطأ بالكلمة `OOM`، وهذا الخطأ لا يبدأ بها.
      - id: disk
        right: disk
        label: { en: It cannot write to its disk, ar: لا تستطيع الكتابة على قرصها }
        say:
          en: When Redis cannot save to its disk, the error begins with `MISCONF`. This one does not.
          ar: حين يعجز Redis عن الحفظ على قرصه يبدأ الخطأ بالكلمة `MISCONF`، وهذا الخطأ لا يبدأ بها.
      - id: replicas
        right: replicas
        label: { en: It requires more replicas than it has, ar: تشترط من عقد replica أكثر مما لديها }
        say:
          en: With too few replicas the error begins with `NOREPLICAS`. This one does not.
          ar: عند نقص عقد replica يبدأ الخطأ بالكلمة `NOREPLICAS`، وهذا الخطأ لا يبدأ بها.
      - id: demoted
        label: { en: It has become a replica, ar: صارت عقدة replica }
        say:
          en: No failover has happened. In a cluster, a replica would answer `MOVED`, and the clients would follow it to the new primary.
          ar: لم يحدث أي failover. وعقدة replica في الـ cluster ترد بالكلمة `MOVED`، فيتبعها العملاء إلى عقدة primary الجديدة.
    hints:
      - en: Send a write to `{victim.address}` yourself. `OOM` means memory, `MISCONF` the disk, and `NOREPLICAS` the setting `min-replicas-to-write`.
        ar: أرسل بنفسك أمر كتابة إلى `{victim.address}`. الكلمة `OOM` تعني الذاكرة، و`MISCONF` القرص، و`NOREPLICAS` الإعداد `min-replicas-to-write`.
        costs: 5
  - id: writes
    title: { en: Every primary accepts writes, ar: كل عقد primary تقبل الكتابة }
    how:
      en: |
        Repair the cause on `{victim.address}`:

        - Memory: find the largest keys under Redis → Keys, and delete those that nobody needs.
        - Disk: `CONFIG GET dir` names its folder. Delete the old dump there, never the AOF.
        - Replicas: lower `min-replicas-to-write`.
      ar: |
        أصلح السبب على `{victim.address}`:

        - الذاكرة: ابحث عن أكبر المفاتيح في قسم «المفاتيح» من شاشة Redis، واحذف ما لا يحتاج إليه أحد.
        - القرص: يعطيك `CONFIG GET dir` مجلدها. احذف النسخة القديمة منه، ولا تحذف AOF أبدًا.
        - عقد replica: اخفض `min-replicas-to-write`.
    open: redis
    check:
      - { reading: lab.refusing, is: 0 }
      - { reading: redis.state, is: ok }
      - { reading: redis.nodes.down, is: 0 }
    for: 3 s
    wrong:
      - when: { reading: lab.stopped, above: 0 }
        say:
          en: A node is stopped now. That turns refused writes into an outage, and does not tell you the cause. Start it again.
          ar: توقفت الآن عقدة. وهذا يحوّل رفض الكتابة إلى انقطاع، ولا يكشف لك السبب. شغّلها من جديد.
    hints:
      - en: Compare `{victim.address}` with the other primaries. Look at its settings, its largest keys and the files in its folder.
        ar: قارن `{victim.address}` بعقد primary الأخرى. انظر إلى إعداداتها وأكبر مفاتيحها والملفات في مجلدها.
        costs: 5
      - en: For memory, run "Delete keys" with the pattern `export:*`. For the disk, delete `old-dump.rdb`. For replicas, set `min-replicas-to-write` to 0.
        ar: للذاكرة نفّذ «حذف مفاتيح» بالنمط `export:*`. وللقرص احذف `old-dump.rdb`. ولعقد replica اجعل قيمة `min-replicas-to-write` صفرًا.
        costs: 10
  - id: alike
    title: { en: All nodes have the same limits, ar: لكل العقد الحدود نفسها }
    how:
      en: A node that differs from the others will fail alone again. Under Redis → Settings, give all nodes the same memory limit and eviction policy, and the same `min-replicas-to-write`.
      ar: العقدة التي تختلف عن غيرها ستتعطل وحدها مرة أخرى. في قسم «الإعدادات» من شاشة Redis، وحّد على كل العقد حد الذاكرة وسياسة الإخراج والإعداد `min-replicas-to-write`.
    open: redis?tab=settings
    check:
      - { reading: redis.config, of: maxmemory, is-not: mixed }
      - { reading: redis.config, of: maxmemory-policy, is-not: mixed }
      - { reading: redis.config, of: min-replicas-to-write, is-not: mixed }
      - { reading: lab.refusing, is: 0 }
    wrong:
      - when: { reading: redis.config, of: min-replicas-to-write, is: mixed }
        say:
          en: Writes work, but one node still has the wrong setting. They will fail again when it next becomes a primary.
          ar: الكتابة تعمل، لكن الإعداد الخاطئ ما زال على إحدى العقد. وستفشل من جديد حين تصير تلك العقدة primary.
    hints:
      - en: The other nodes have `maxmemory 64mb`, `maxmemory-policy volatile-lru` and `min-replicas-to-write 0`.
        ar: على العقد الأخرى `maxmemory 64mb` و`maxmemory-policy volatile-lru` و`min-replicas-to-write 0`.
        costs: 5
always:
  - id: kept
    title: { en: No acknowledged write is lost, ar: لا تضيع أي كتابة مؤكَّدة }
    check: { reading: client.lost-writes, is: 0 }
    say:
      en: Data that the clients had written is gone. Make room by removing what nobody needs, not by flushing or evicting their keys.
      ar: ضاعت بيانات كتبها العملاء. أفرغ المساحة بحذف ما لا يحتاج إليه أحد، لا بمسح مفاتيحهم أو إخراجها.
solutions:
  - name: deletes-the-export
    variant: memory
    passes: true
    do:
      - { answer: cause, with: [memory] }
      - { runbook: redis.delete-keys, with: { pattern: 'export:*' } }
      - { until: writes }
      - { runbook: redis.configure, with: { setting: maxmemory, value: 64mb } }
      - { runbook: redis.configure, with: { setting: maxmemory-policy, value: volatile-lru } }
  - name: makes-room
    variant: disk
    passes: true
    do:
      - { answer: cause, with: [disk] }
      - { act: lab.undo }
  - name: lowers-the-setting
    variant: replicas
    passes: true
    do:
      - { answer: cause, with: [replicas] }
      - { runbook: redis.configure, with: { setting: min-replicas-to-write, value: '0' } }
  - name: flushes
    variant: memory
    passes: false
    stops-at: kept
    says: is gone
    do:
      - { answer: cause, with: [memory] }
      - { wait: 3 s }
      - { act: redis.flush }
