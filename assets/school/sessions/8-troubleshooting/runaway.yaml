minutes: 5
lights: [mongo-primary]
title: { en: An operation that does not end, ar: عملية لا تنتهي }
text:
  en: |
    MongoDB logs a slow query only when it finishes. A report that has been running for twenty minutes is therefore not in the log, although it takes CPU and disk away from every visitor. To see it, list the operations that are running now, with `db.currentOp()` or under **MongoDB → Operations**.

    Each operation has an `opid`, and `db.killOp()` ends that one operation without disturbing any other. In Marsad, press **Kill…** beside it.

    ::picture find-and-kill

    The example starts a report that compares every order with every other order, finds it by its comment, and kills it.

    ::example kill-report

    The report's client gets the error `Interrupted`. That client may simply try again, so tell its owner. The lasting protection is `maxTimeMS`, with which the server ends a query by itself after a time limit.
  ar: |
    لا تسجّل MongoDB الاستعلام البطيء إلا حين ينتهي. فالتقرير الذي يعمل منذ عشرين دقيقة غير موجود في السجل، مع أنه يزاحم كل الزوار على المعالج والقرص. ولكي تراه اعرض العمليات الجارية الآن، بالأمر `db.currentOp()` أو من تبويب **العمليات** في شاشة MongoDB.

    لكل عملية رقم `opid`، وينهي `db.killOp()` تلك العملية وحدها دون المساس بغيرها. وفي مرصد اضغط **إنهاؤها…** بجانبها.

    ::picture find-and-kill

    يبدأ المثال تقريرًا يقارن كل طلب شراء بكل الطلبات الأخرى، ثم يجده بتعليقه وينهيه.

    ::example kill-report

    يتلقى عميل التقرير الخطأ `Interrupted`. وقد يعيد المحاولة ببساطة، فأخبر صاحبه. والحماية الدائمة هي `maxTimeMS`، فبه ينهي الخادم الاستعلام بنفسه بعد مهلة محددة.
mistake:
  en: Killing whatever has run longest. Replication keeps long operations open on purpose, and a killed update leaves the documents that it has already changed. Read the command and its client first.
  ar: إنهاء أطول العمليات أيًا كانت. فالـ replication يبقي عمليات طويلة مفتوحة عمدًا، والتحديث الذي تنهيه يترك ما غيّره من مستندات على حاله. اقرأ الأمر واعرف عميله أولًا.
slides:
  - picture: find-and-kill
    say:
      en: A slow query is logged only when it finishes. Find a running one with `db.currentOp()`, and end it with `db.killOp()`.
      ar: لا يُسجَّل الاستعلام البطيء إلا حين ينتهي. ابحث عن الجاري بالأمر `db.currentOp()`، وأنهِه بالأمر `db.killOp()`.
  - example: kill-report
    title: { en: 'Kill it, then set a limit', ar: أنهِها ثم ضع حدًّا }
    say:
      en: The client may simply try again. The lasting protection is `maxTimeMS`.
      ar: قد يعيد العميل المحاولة. والحماية الدائمة هي `maxTimeMS`.
notes:
  en: Ask why not restart the primary instead. That would also end the report, but it causes an election and interrupts every other client.
  ar: اسأل لماذا لا نعيد تشغيل الـ primary بدل ذلك. سينهي هذا التقرير أيضًا، لكنه يسبب انتخابًا ويقطع عمل كل العملاء الآخرين.
pictures:
  find-and-kill:
    caption:
      en: Only the one operation ends, and the server keeps running.
      ar: تنتهي تلك العملية وحدها، ويبقى الخادم عاملًا.
    sequence:
      actors: { r: { en: Report, ar: التقرير }, m: MongoDB, y: { en: You, ar: أنت } }
      steps:
        - { from: r, to: m, say: aggregate, tone: warn }
        - { from: y, to: m, say: currentOp }
        - { from: m, to: y, say: opid, dashed: true }
        - { from: y, to: m, say: killOp }
        - { from: m, to: r, say: Interrupted, dashed: true, tone: bad }
examples:
  kill-report:
    js: |
      const larger = [{ $match: { $expr: { $gt: ['$total', '$$mine'] } } }, { $count: 'n' }];
      const rank = { from: 'orders', let: { mine: '$total' }, pipeline: larger, as: 'above' };
      const report = db.collection('orders')
        .aggregate([{ $lookup: rank }, { $sort: { 'above.n': 1 } }], {
          comment: 'lesson-report',
          maxTimeMS: 10_000,
        })
        .toArray()
        .catch((error) => error.codeName);
      await sleep(300);

      const filter = { 'command.comment': 'lesson-report' };
      const { inprog } = await db.admin().command({ currentOp: 1, ...filter });
      for (const { opid, ns, planSummary } of inprog) {
        console.log({ opid, ns, planSummary });
        await db.admin().command({ killOp: 1, op: opid });
      }
      console.log('The report ended with:', await report);
    patience: 15
    expect: ['almashooq.orders', 'ended with: Interrupted']
