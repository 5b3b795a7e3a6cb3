minutes: 5
lights: [redis-primaries, redis-replicas]
title: { en: A failover without an outage, ar: تنفيذ failover دون انقطاع }
text:
  en: |
    Often you know in advance that a primary has to stop, for example for an upgrade. There is no reason to wait for a timeout then, or to risk writes. Send `CLUSTER FAILOVER` to the **replica** that should take over.

    The replica asks its primary to hold all writes, and waits until it has processed the primary's whole stream of changes. Only then does it ask for votes. The old primary becomes its replica, and redirects the waiting clients to it.

    ::picture handover

    ::example hand-over

    `OK` only says that the failover has begun, so always check the roles afterwards. Here they were exchanged without any node stopping. Clients notice a short delay, and no confirmed write is lost.

    In Marsad, the runbook **Redis failover** does this for the replica that you choose, and verifies the result. It is also the way to give a repaired node its old role back.

    The command has two options for emergencies. `FORCE` does without the primary, and `TAKEOVER` also does without the vote. Both can lose writes.
  ar: |
    كثيرًا ما تعرف مسبقًا أن عقدة primary يجب أن تتوقف، للترقية مثلًا. ولا داعي عندئذ لانتظار المهلة أو للمخاطرة بالكتابات. أرسل `CLUSTER FAILOVER` إلى عقدة **replica** التي ستحل محلها.

    تطلب عقدة replica من عقدة primary أن تعلّق كل الكتابات، وتنتظر حتى تعالج تيار تغييراتها كاملًا. وبعد ذلك فقط تطلب الأصوات. ثم تصير العقدة القديمة replica لها، وتحيل إليها العملاء المنتظرين.

    ::picture handover

    ::example hand-over

    لا يعني الرد `OK` إلا أن الـ failover قد بدأ، فتحقق دائمًا من الأدوار بعده. وهنا تبادلت العقدتان دوريهما دون أن تتوقف أي عقدة. يلاحظ العملاء تأخرًا قصيرًا، ولا تضيع أي كتابة مؤكَّدة.

    وفي مرصد ينفّذ ذلك الـ runbook المسمّى **failover في Redis** لعقدة replica التي تختارها، ويتأكد من النتيجة. وبه أيضًا تعيد إلى العقدة التي أصلحتها دورها القديم.

    وللأمر خياران للطوارئ: `FORCE` يستغني عن عقدة primary، و`TAKEOVER` يستغني عن التصويت أيضًا. وكلاهما قد يضيّع كتابات.
mistake:
  en: |
    Restarting a primary for maintenance and relying on the automatic failover. That costs seconds of errors and possibly writes. Hand the role over first, and then restart what is now a replica.
  ar: |
    إعادة تشغيل عقدة primary للصيانة اعتمادًا على الـ failover التلقائي. يكلّف ذلك ثوانيَ من الأخطاء، وربما بعض الكتابات. انقل الدور أولًا، ثم أعد تشغيل العقدة بعد أن صارت replica.
slides:
  - picture: handover
    say:
      en: For maintenance, send `CLUSTER FAILOVER` to the **replica**. There is no timeout to wait for, and no confirmed write is lost.
      ar: للصيانة أرسل `CLUSTER FAILOVER` إلى عقدة **replica**. فلا مهلة تنتظرها، ولا تضيع كتابة مؤكَّدة.
  - example: hand-over
    title: { en: Check the roles afterwards, ar: افحص الأدوار بعده }
    say:
      en: '`OK` only says that the failover has begun. Here the roles changed, and no node stopped.'
      ar: الرد `OK` يعني فقط أن الـ failover بدأ. وهنا تبدّلت الأدوار ولم تتوقف أي عقدة.
notes:
  en: |
    Use the runbook to give the node that you killed its role back, and compare the time with the count from before. Ask in which order to upgrade a shard: first the replica, then a planned failover, then the old primary.
  ar: |
    استخدم الـ runbook لتعيد إلى العقدة التي أنهيتها دورها، وقارن المدة بما عدّه الحاضرون قبل قليل. اسأل: بأي ترتيب نحدّث إصدار shard؟ عقدة replica أولًا، ثم failover مخطط له، ثم عقدة primary القديمة.
pictures:
  handover:
    caption: { en: The replica catches up before it takes over., ar: تلحق عقدة replica بالبيانات قبل أن تتولى الدور. }
    sequence:
      actors: { you: { en: You, ar: أنت }, r: replica, p: primary }
      steps:
        - { from: you, to: r, say: CLUSTER FAILOVER }
        - { from: r, to: p, say: { en: hold the writes, ar: علّقي الكتابات } }
        - { from: p, to: r, say: { en: my final offset, ar: آخر offset عندي }, dashed: true }
        - { at: r, say: { en: catches up and is elected, ar: تلحق ثم تُنتخب }, tone: good }
        - { at: p, say: { en: becomes a replica, ar: تصير replica } }
examples:
  hand-over:
    lab: cluster
    button: false
    shell: |
      role() { redis-cli -p $1 ROLE | head -n 1; }
      echo "before: redis-1 $(role {{redis-1.port}}), redis-4 $(role {{redis-4.port}})"

      redis-cli -p {{redis-4.port}} CLUSTER FAILOVER
      until [ "$(role {{redis-1.port}})" = slave ]; do sleep 0.1; done
      echo "after:  redis-1 $(role {{redis-1.port}}), redis-4 $(role {{redis-4.port}})"
    expect: ['before: redis-1 master, redis-4 slave', '^OK', 'after:  redis-1 slave, redis-4 master']
