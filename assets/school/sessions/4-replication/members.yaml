minutes: 6
lights: [mongo-primary, mongo-secondaries]
title: { en: How the members stay in step, ar: كيف يبقى الأعضاء متطابقين }
text:
  en: |
    The primary records every change in the **oplog** (operations log), a special collection in the database `local`. Each secondary continuously fetches the new entries, applies them in order, and keeps them in an oplog of its own. How far it is behind the primary is its **replication lag**, normally less than a second.

    The example takes 3 from a stock of 10, and then reads the newest entry for that collection.

    ::example oplog-entry

    `op: 'u'` marks an update, and `ns` names the database and the collection. Notice that the entry does not say "subtract 3". It says "the stock is now 7". Entries are **idempotent**: applying one twice gives the same result as applying it once, so a member can safely repeat some after a crash.

    The oplog has a limited size, by default 5 % of the free disk, and old entries make room for new ones. The time between its oldest and its newest entry is the **oplog window**.

    ::picture window

    A member that was away for less than the window reads what it missed and catches up by itself. If it was away for longer, the entries that it needs are gone. It must then be emptied and copy all data again, which is an **initial sync** and can take hours.
  ar: |
    يسجّل الـ primary كل تغيير في الـ **oplog**، وهو collection خاصة في قاعدة البيانات `local`. ويجلب كل عضو secondary القيود الجديدة باستمرار، ويطبّقها بترتيبها، ويحفظها في oplog خاص به. ومقدار تخلّفه عن الـ primary هو **تأخّر الـ replication**، وهو في العادة أقل من ثانية.

    يطرح المثال 3 من مخزون قدره 10، ثم يقرأ أحدث قيد يخص تلك الـ collection.

    ::example oplog-entry

    تدل `op: 'u'` على تحديث، ويسمّي `ns` قاعدة البيانات والـ collection. لاحظ أن القيد لا يقول «اطرح 3»، بل يقول «صار المخزون 7». فالقيود **idempotent**، أي أن تطبيق القيد مرتين يعطي نتيجة تطبيقه مرة واحدة، ولذلك يستطيع العضو أن يعيد بعضها بأمان بعد عطل.

    حجم الـ oplog محدود، وهو افتراضيًا 5 بالمئة من المساحة الحرة على القرص، وتفسح القيود القديمة المكان للجديدة. والمدة بين أقدم قيد وأحدث قيد هي **نافذة الـ oplog**، وتسمّيها شاشات مرصد «مدة تغطية oplog».

    ::picture window

    العضو الذي غاب أقل من هذه المدة يقرأ ما فاته ويلحق من تلقاء نفسه. فإن غاب أطول منها كانت القيود التي يحتاج إليها قد زالت، ووجب تفريغه ونسخ البيانات كلها إليه من جديد. وهذه هي **المزامنة الأولى** (initial sync)، وقد تستغرق ساعات.
mistake:
  en: |
    Treating the window as a fixed time. It is a size divided by the rate of writes, so a large import can shrink it from days to minutes. Check it before you take a member down for maintenance.
  ar: |
    اعتبار نافذة الـ oplog مدة ثابتة. إنها حجم مقسوم على معدل الكتابة، فقد يقلّصها استيراد كبير من أيام إلى دقائق. تحقق منها قبل أن توقف عضوًا للصيانة.
slides:
  - example: oplog-entry
    say:
      en: Secondaries replay the primary's **oplog**. An entry says "the stock is now 7", so applying it twice does no harm.
      ar: يطبّق أعضاء secondary سجل **oplog**. ويقول القيد «المخزون الآن 7»، فلا يضر تطبيقه مرتين.
  - picture: window
    title: { en: The oplog window, ar: نافذة الـ oplog }
    say:
      en: 'A member that was away for longer than the window cannot catch up. It must copy all data again: an **initial sync**.'
      ar: العضو الذي غاب أطول من النافذة لا يستطيع اللحاق. وعليه نسخ كل البيانات من جديد، وهذه هي **المزامنة الأولى**.
notes:
  en: |
    Before you run the example, ask which number will be in the entry, 3 or 7. Ask what the counterpart of the oplog is in Redis: the backlog. Then ask whether a window of one day is enough for a member that fails on Thursday evening and is repaired on Sunday. It is not.
  ar: |
    قبل تنفيذ المثال اسأل: أي رقم سيظهر في القيد، 3 أم 7؟ واسأل: ما نظير الـ oplog في Redis؟ إنه الـ backlog. ثم اسأل: هل تكفي مدة يوم واحد لعضو يتعطل مساء الخميس ويُصلَح يوم الأحد؟ لا تكفي.
pictures:
  window:
    caption:
      {
        en: 'With a window of 24 hours, the length of the absence decides.',
        ar: إذا غطّى الـ oplog يومًا واحدًا فمدة الغياب هي التي تحسم الأمر.,
      }
    bars:
      - {
          label: oplog,
          parts:
            [
              { size: 48, say: { en: overwritten, ar: كُتب فوقه }, tone: muted },
              { size: 24, say: { en: '24 hours', ar: '24 ساعة' } },
            ],
        }
      - {
          label: { en: Away for 16 hours, ar: غياب 16 ساعة },
          parts: [{ size: 56 }, { size: 16, say: { en: catches up, ar: يلحق }, tone: good }],
        }
      - {
          label: { en: Away for 3 days, ar: غياب 3 أيام },
          parts: [{ size: 72, say: { en: initial sync, ar: يلزم initial sync }, tone: bad }],
        }
examples:
  oplog-entry:
    mongosh: |
      db.lesson_oplog.insertOne({ _id: "tea", stock: 10 })
      db.lesson_oplog.updateOne({ _id: "tea" }, { $inc: { stock: -3 } }).modifiedCount
      use local
      db.oplog.rs.find({ ns: "almashooq.lesson_oplog" }, { op: 1, ns: 1, o: 1 }).
        sort({ $natural: -1 }).limit(1)
    tidy: db.lesson_oplog.drop()
    expect: ["op: 'u'", 'stock: 7']
