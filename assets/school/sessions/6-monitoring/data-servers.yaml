minutes: 8
lights: [mongo-primary, mongo-secondaries]
title: { en: Reading the metrics of MongoDB, ar: قراءة مقاييس MongoDB }
text:
  en: |
    MongoDB reports the metrics of one member in `db.serverStatus()`, and the state of the replica set in `rs.status()`. Watch the duration of operations, the number of connections, the free disk space, and two metrics of replication.

    **Replication lag** is how far a secondary is behind the primary. A lagging secondary serves old data, and can delay writes that wait for a majority. The example computes it from the time of the last write that each member has applied.

    ::example lag

    In a healthy set the lag is zero, or a few seconds. The same idea applies to Redis, where `INFO replication` shows the offset of each replica.

    The **oplog window** is the time between the oldest and the newest entry of the oplog. A member that is away for longer than that cannot catch up, and needs an initial sync. The oplog has a fixed size, so the window shrinks when you write more.

    ::picture window

    The next example updates 50 documents with one command, and counts what that adds to the oplog.

    ::example oplog-entries

    One command produced 50 entries, because each changed document is logged separately. A mass update can shrink a window of days to hours although the data has not grown. Alert on the window before it gets shorter than your longest maintenance.
  ar: |
    تعرض MongoDB مقاييس العضو الواحد في `db.serverStatus()`، وحالة الـ replica set في `rs.status()`. راقب مدة العمليات، وعدد الاتصالات، والمساحة الحرة على القرص، ومقياسين للـ replication.

    **تأخّر الـ replication** هو مقدار تخلّف عضو secondary عن الـ primary. والعضو المتأخر يقدّم بيانات قديمة، وقد يؤخّر الكتابات التي تنتظر الأغلبية. يحسبه المثال من وقت آخر كتابة طبّقها كل عضو.

    ::example lag

    في الحالة السليمة يكون التأخّر صفرًا أو ثواني قليلة. والفكرة نفسها في Redis، حيث يعرض `INFO replication` موضع (offset) كل عقدة replica.

    **نافذة الـ oplog** هي المدة بين أقدم مدخل في الـ oplog وأحدث مدخل. والعضو الذي يغيب أطول منها لا يستطيع اللحاق، ويحتاج إلى initial sync. وحجم الـ oplog ثابت، فتضيق النافذة كلما كثرت الكتابة.

    ::picture window

    يعدّل المثال التالي 50 مستندًا بأمر واحد، ثم يعدّ ما أضافه ذلك إلى الـ oplog.

    ::example oplog-entries

    أنتج أمر واحد 50 مدخلًا، لأن كل مستند يتغير يُسجَّل وحده. فقد يقلّص تحديث جماعي النافذة من أيام إلى ساعات دون أن يزيد حجم البيانات. ضع تنبيهًا على النافذة قبل أن تصير أقصر من أطول صيانة عندك.
mistake:
  en: Monitoring only the primary. A secondary can be hours behind without any visitor noticing, until the day on which it has to take over.
  ar: مراقبة الـ primary وحده. فقد يتأخر عضو secondary ساعات دون أن يلاحظ أي زائر، إلى أن يأتي يوم يلزمه فيه أن يتسلم الدور.
slides:
  - example: lag
    say:
      en: '**Replication lag** is how far a secondary is behind. A lagging member serves old data, and can delay majority writes.'
      ar: '**تأخّر الـ replication** هو مقدار تخلّف عضو secondary. والعضو المتأخر يقدّم بيانات قديمة، وقد يؤخر كتابات الأغلبية.'
  - picture: window
    title: { en: 'More writes, a shorter window', ar: كتابات أكثر ونافذة أقصر }
    say:
      en: The oplog has a fixed size. Alert before its **window** gets shorter than your longest maintenance.
      ar: حجم الـ oplog ثابت. اضبط تنبيهًا قبل أن تصبح **نافذته** أقصر من أطول صيانة عندك.
  - example: oplog-entries
    title: { en: 'One command, how many entries?', ar: أمر واحد، فكم قيدًا؟ }
    say:
      en: Each changed document is logged separately. A mass update can shrink a window of days to hours.
      ar: يُسجَّل كل مستند تغيّر على حدة. وقد يقلّص تحديث جماعي النافذة من أيام إلى ساعات.
notes:
  en: Before the second example, ask how many oplog entries one updateMany writes. Most say one. Afterwards, show where the MongoDB screen gives the lag and the oplog window.
  ar: قبل المثال الثاني اسأل كم مدخلًا يكتب أمر updateMany واحد في الـ oplog. يقول أكثرهم واحدًا. وبعده اعرض مكان التأخّر ونافذة الـ oplog في شاشة MongoDB.
pictures:
  window:
    caption:
      en: The same absence is harmless on a normal day, and too long during a mass update.
      ar: الغياب نفسه لا يضر في يوم عادي، ويتجاوز النافذة أثناء تحديث جماعي.
    bars:
      - label: { en: Normal window, ar: النافذة المعتادة }
        parts: [{ size: 24, say: { en: 24 hours, ar: 24 ساعة }, tone: good }]
      - label: { en: Member away, ar: غياب العضو }
        parts: [{ size: 6, say: { en: 6 hours, ar: 6 ساعات }, tone: muted }]
      - label: { en: Mass update, ar: تحديث جماعي }
        parts: [{ size: 2, say: { en: 2 hours, ar: ساعتان }, tone: bad }]
examples:
  lag:
    mongosh: |
      const members = rs.status().members
      const primary = members.find((m) => m.stateStr === 'PRIMARY')
      members.map((m) =>
        `${m.name} ${m.stateStr}, lag ${(primary.optimeDate - m.optimeDate) / 1000} s`)
    expect: ['PRIMARY, lag 0 s', 'SECONDARY, lag \d+ s']
  oplog-entries:
    mongosh: |
      const oplog = db.getSiblingDB('local').oplog.rs
      const docs = Array.from({ length: 50 }, () => ({ price: 10 }))
      const inserted = db.lesson_prices.insertMany(docs)
      const start = oplog.find().sort({ $natural: -1 }).limit(1).toArray()[0].ts
      db.lesson_prices.updateMany({}, { $inc: { price: 1 } }).modifiedCount
      oplog.countDocuments({ ts: { $gt: start }, ns: 'almashooq.lesson_prices', op: 'u' })
    tidy: |
      db.lesson_prices.drop()
    expect: ['modifiedCount\n50$', 'countDocuments.*\n50$']
