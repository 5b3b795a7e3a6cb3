exercise: demo
demo: true
title: { en: Marsad in ten minutes, ar: مرصد في عشر دقائق }
minutes: 10
lab: { shape: cluster, load: clients }
faults:
  - pick: { old: redis-primary, heir: replica-of old }
  - { act: redis.write, with: { prefix: order, keys: 200 } }
goal:
  en: Show a class a real Redis cluster under load. You look at its topology, move a primary, back it up, lose all its data and get it back. A strip above each screen says what to do and what to say.
  ar: اعرض على الصف Redis Cluster حقيقيًا تحت الحمل. تستعرض بنيته، وتنقل دور primary، وتنسخه احتياطيًا، ثم تفقد كل بياناته وتستعيدها. ويقول شريط فوق كل شاشة ماذا تفعل وماذا تقول.
steps:
  - id: topology
    title: { en: The topology, ar: البنية }
    how:
      en: |
        Point at the three primaries and their replicas. Ask the class what happens if a primary dies.

        > These are six real Redis servers on this machine, and clients are using them now. Each primary holds a third of the keys. Its replica keeps a copy, and can take over.
      ar: |
        أشر إلى عقد primary الثلاث وعقد replica التابعة لها. واسأل الصف عما يحدث إن سقطت عقدة primary.

        > هذه ستة خوادم Redis حقيقية على هذا الجهاز، والعملاء يستخدمونها الآن. تحمل كل عقدة primary ثلث المفاتيح. وتحتفظ عقدة replica بنسخة منها، وتستطيع أن تحل محلها.
    open: topology
    choose: [{ id: next, right: true, label: { en: 'Next: a failover', ar: 'التالي: failover' } }]
  - id: failover
    title: { en: A failover under load, ar: failover تحت الحمل }
    how:
      en: |
        Show the plan for `{heir.address}`, then run it.

        > The primary at `{old.address}` needs maintenance, and the clients will not stop for us. Before Marsad changes anything, it shows what it will check, what it will send, and how to go back.
      ar: |
        اعرض الخطة للعقدة `{heir.address}`، ثم نفّذها.

        > تحتاج عقدة primary على `{old.address}` إلى صيانة، ولن يتوقف العملاء من أجلنا. وقبل أن يغيّر مرصد شيئًا، يعرض ما سيفحصه وما سيرسله وكيف نتراجع.
    open: runbooks/redis.failover?replica={heir.address}
    check: { reading: redis.role, of: '{heir.address}', is: primary }
  - id: measured
    title: { en: What the clients felt, ar: ما شعر به العملاء }
    how:
      en: |
        When the run has ended, read out the longest pause in writes and the number of lost writes.

        > Marsad kept writing during the failover, so these figures are measured. The old primary held back writes until its replica had caught up. After a crash, clients would wait several seconds, and the last writes could be lost.
      ar: |
        حين ينتهي التنفيذ، اقرأ أطول توقف للكتابة وعدد الكتابات الضائعة.

        > واصل مرصد الكتابة أثناء الـ failover، فهذه الأرقام مقيسة. أخّرت عقدة primary القديمة الكتابة حتى لحقت بها عقدة replica. أما بعد انهيار مفاجئ فينتظر العملاء عدة ثوانٍ، وقد تضيع آخر الكتابات.
    choose: [{ id: next, right: true, label: { en: 'Next: a backup', ar: 'التالي: النسخ الاحتياطي' } }]
  - id: backup
    title: { en: A backup, ar: النسخ الاحتياطي }
    how:
      en: |
        Turn on **Continuous backup**, and wait for the first full backup.

        > A replica protects us from a dead machine, but not from a mistake, because it copies the mistake too. For that we need a backup. Marsad takes a full one first, and then saves every write that follows.
      ar: |
        شغّل **النسخ المستمر**، وانتظر أول نسخة كاملة.

        > تحمينا عقدة replica من تعطل جهاز، لكنها لا تحمينا من الخطأ، لأنها تنسخ الخطأ أيضًا. ولهذا نحتاج إلى نسخة احتياطية. يأخذ مرصد نسخة كاملة أولًا، ثم يحفظ كل كتابة بعدها.
    open: backups
    check: { reading: lab.rpo, below: 30 s }
  - id: covered
    title: { en: Every second is covered, ar: كل ثانية محفوظة }
    how:
      en: |
        Choose **5 min** on the timeline, and point at the RPO. Then press the button in this strip: it sends `FLUSHALL` to every primary of the lab.

        > The RPO is how much we would lose if every server vanished now: a few seconds. Redis holds 200 paid orders. Now somebody runs a cleanup script in the wrong terminal.
      ar: |
        اختر **5 دقائق** في الخط الزمني، وأشر إلى قيمة RPO. ثم اضغط الزر في هذا الشريط، فهو يرسل `FLUSHALL` إلى كل عقد primary في المختبر.

        > قيمة RPO هي ما نخسره لو اختفت كل الخوادم الآن: بضع ثوانٍ. في Redis مئتا طلب مدفوع. والآن يشغّل أحدهم سكربت تنظيف في الطرفية الخطأ.
    open: backups
    choose: [{ id: next, right: true, label: { en: Send FLUSHALL, ar: إرسال FLUSHALL } }]
  - id: loss
    title: { en: The loss, ar: الخسارة }
    first:
      - { wait: 1 s }
      - { now: before }
      - { act: redis.flush }
    how:
      en: |
        Show the number of keys in the table below the slot map. Then point at the replicas, which are all in sync.

        > A moment ago each node had about a thousand keys. The few that you see were written since. The replicas have copied the flush, so a failover cannot help. Every server is running, and the orders are gone.
      ar: |
        اعرض عدد المفاتيح في الجدول تحت خريطة الـ slots. ثم أشر إلى عقد replica، فكلها متزامنة.

        > قبل لحظة كان في كل عقدة نحو ألف مفتاح. والقليل الذي ترونه كُتب بعد ذلك. وقد نسخت عقد replica المسح أيضًا، فلا يفيد أي failover. كل الخوادم تعمل، والطلبات ضاعت.
    open: topology
    choose: [{ id: next, right: true, label: { en: 'Next: the restore', ar: 'التالي: الاستعادة' } }]
  - id: restore
    title: { en: The restore, ar: الاستعادة }
    how:
      en: |
        At the mark of the flush, press **Restore to just before this…**, and run the plan.

        > Marsad saw the `FLUSHALL` among the saved writes. It loads the full backup into a temporary server, replays the writes up to that command, and copies the keys back. Then it compares them.
      ar: |
        عند علامة المسح اضغط **استعادة إلى ما قبل ذلك…**، ثم نفّذ الخطة.

        > رأى مرصد الأمر `FLUSHALL` بين الكتابات المحفوظة. يحمّل النسخة الكاملة في خادم مؤقت، ويعيد تطبيق الكتابات حتى ذلك الأمر، ثم يعيد المفاتيح إلى مكانها ويقارنها.
    open: backups
    check: { reading: lab.keys, of: 'order:*', is: 200 }
  - id: back
    title: { en: The orders are back, ar: عادت الطلبات }
    how:
      en: |
        Show the steps of the run, then take questions. A few keys may differ in the comparison, because the clients keep writing.

        > All 200 orders are back. Replicas keep a system running, and backups undo mistakes: you need both. In this course you will do each of these steps yourselves.
      ar: |
        اعرض خطوات التنفيذ، ثم استقبل الأسئلة. وقد تختلف بضعة مفاتيح في المقارنة، لأن العملاء يواصلون الكتابة.

        > عادت الطلبات المئتان كلها. عقد replica تُبقي النظام يعمل، والنسخ الاحتياطية تصلح الأخطاء، ونحن نحتاج إلى الاثنين. وفي هذه الدورة ستنفّذون كل خطوة من هذه بأنفسكم.
    choose: [{ id: next, right: true, label: { en: End the demo, ar: إنهاء العرض } }]
solutions:
  - name: whole-tour
    passes: true
    do:
      - { answer: topology, with: [next] }
      - { runbook: redis.failover, with: { replica: '{heir}' } }
      - { answer: measured, with: [next] }
      - { act: backup.continuous }
      - { answer: covered, with: [next] }
      - { answer: loss, with: [next] }
      - { runbook: backup.restore, with: { until: '{before}' } }
      - { answer: back, with: [next] }
