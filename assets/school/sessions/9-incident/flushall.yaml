minutes: 9
lights: [redis-primaries, redis-replicas]
title: { en: Undoing a FLUSHALL, ar: التراجع عن FLUSHALL }
text:
  en: |
    A cleanup script that was meant for staging sends `FLUSHALL` to production. In a cluster, this empties each shard that receives it. The replicas repeat it immediately, as they do every write, so a failover cannot help. Last night's backup has only last night's data.

    A **point-in-time restore (PITR)** closes that gap. It loads a full backup, and replays the writes that were saved after it, up to the moment just before the mistake.

    ::picture replay

    The example shows the principle on a temporary server, whose AOF serves as the record of the writes.

    ::example replay-writes

    The two old orders are back, and the one that arrived after the flush is still there. Do not rely on the AOF in production, because Redis rewrites it automatically and the history is then gone. Marsad's **continuous backup** saves the writes of Redis and MongoDB to a backup store every few seconds. It must be on before the accident.

    1. Stop the script, so that it cannot strike again.
    2. Find the extent: compare `DBSIZE` on all primaries.
    3. On the **Backups** screen, find the flush on the timeline and press **Revert…**
    4. Read the plan. A revert does the same replay, and merges the result with what customers have written since.
    5. Run it, and check some keys that you know.

    If Redis holds only a cache, let it refill instead. A restore is for data that exists nowhere else, such as sessions, baskets and queues.
  ar: |
    سكربت تنظيف أُعدّ لبيئة staging يرسل `FLUSHALL` إلى الإنتاج. وفي الـ cluster يفرغ هذا الأمر كل shard يصل إليه. وتكرره عقد replica فورًا كما تكرر كل كتابة، فلا ينفع الـ failover. ونسخة الليلة الماضية ليس فيها إلا بيانات الليلة الماضية.

    **الاستعادة إلى لحظة محددة (PITR)** تسدّ هذه الفجوة. فهي تحمّل نسخة احتياطية كاملة، ثم تعيد تطبيق الكتابات المحفوظة بعدها حتى اللحظة التي تسبق الخطأ مباشرة.

    ::picture replay

    يوضح المثال المبدأ على خادم مؤقت، ويستخدم ملف AOF فيه سجلًا للكتابات.

    ::example replay-writes

    عاد الطلبان القديمان، وبقي الطلب الذي وصل بعد المسح. ولا تعتمد على ملف AOF في الإنتاج، لأن Redis يعيد كتابته تلقائيًا فيضيع التاريخ. أما **النسخ المستمر** في مرصد فيحفظ كتابات Redis وMongoDB في مخزن النسخ كل بضع ثوانٍ، ويجب أن يكون مفعّلًا قبل وقوع الخطأ.

    1. أوقف السكربت حتى لا يتكرر الضرر.
    2. حدّد حجم الضرر بمقارنة `DBSIZE` في كل عقد primary.
    3. في شاشة **النسخ الاحتياطية** ابحث عن لحظة المسح في الخط الزمني واضغط **تراجع…**
    4. اقرأ الخطة. يعيد التراجع تطبيق الكتابات بالطريقة نفسها، ثم يدمج النتيجة مع ما كتبه الزبائن بعد ذلك.
    5. نفّذها، ثم افحص مفاتيح تعرفها.

    وإن لم يكن في Redis إلا cache فدعه يمتلئ من جديد. فالاستعادة للبيانات التي لا توجد في مكان آخر، كالجلسات والسلال والطوابير.
mistake:
  en: Restoring the newest full backup and stopping there. The keys look familiar, but everything that was written between that backup and the flush is still missing.
  ar: استعادة أحدث نسخة كاملة والاكتفاء بها. فتبدو المفاتيح مألوفة، وكل ما كُتب بين تلك النسخة والمسح ما زال مفقودًا.
slides:
  - picture: replay
    say:
      en: Replicas repeat the flush, so a failover cannot help. A **point-in-time restore** loads a backup, and replays the later writes.
      ar: تكرر عقد replica المسح، فلا ينفع الـ failover. أما **الاستعادة إلى لحظة محددة** فتحمّل نسخة وتعيد ما كُتب بعدها.
  - example: replay-writes
    title: { en: Replay everything but the mistake, ar: أعد كل شيء إلا الخطأ }
    say:
      en: In production, **continuous backup** keeps these writes. It must be on before the accident.
      ar: في الإنتاج يحفظ **النسخ المستمر** هذه الكتابات. ويجب أن يكون مفعّلًا قبل الحادثة.
notes:
  en: Ask first whether six nodes protect against this. They do not, because replication copies mistakes too. Then ask what a restore to a moment after the flush would give. The flush would be replayed as well, and the old keys would stay lost.
  ar: اسأل أولًا هل تحمي ست عقد من هذا الخطأ. لا تحمي، لأن الـ replication ينسخ الأخطاء أيضًا. ثم اسأل ماذا تعطي استعادة إلى لحظة بعد المسح. سيُعاد تطبيق المسح أيضًا، وتبقى المفاتيح القديمة مفقودة.
pictures:
  replay:
    caption:
      en: The restore replays everything before the flush, and leaves the newer keys alone.
      ar: تعيد الاستعادة تطبيق كل ما قبل المسح، وتترك المفاتيح الأحدث كما هي.
    bars:
      - label: { en: What happened, ar: ما حدث }
        parts:
          - { size: 4, say: { en: Full backup, ar: نسخة كاملة }, tone: muted }
          - { size: 6, say: { en: Saved writes, ar: كتابات محفوظة } }
          - { size: 3, say: FLUSHALL, tone: bad }
          - { size: 4, say: { en: New writes, ar: كتابات جديدة } }
      - label: { en: The result, ar: النتيجة }
        parts:
          - { size: 4, say: { en: Loaded, ar: تُحمَّل }, tone: good }
          - { size: 6, say: { en: Replayed, ar: يعاد تطبيقها }, tone: good }
          - { size: 3 }
          - { size: 4, say: { en: Kept, ar: تبقى }, tone: good }
examples:
  replay-writes:
    shell: |
      redis-server --port 0 --unixsocket temp.sock --appendonly yes > log &
      r() { redis-cli -s temp.sock "$@"; }
      until r PING 2>&1 | grep -q PONG; do sleep 0.1; done

      printf 'SET order:1 a\nSET order:2 b\nFLUSHALL\nSET order:3 c\n' | r > /dev/null
      echo 'after the flush:' $(r --scan | sort)

      # Everything before FLUSHALL, without the two lines that introduce it.
      sed '/^FLUSHALL/,$d' $(find . -name '*.aof') | sed '$d' | sed '$d' > before
      r --pipe < before > /dev/null
      echo 'after the replay:' $(r --scan | sort)
      r SHUTDOWN NOSAVE
    expect: ['^after the flush: order:3$', '^after the replay: order:1 order:2 order:3$']
