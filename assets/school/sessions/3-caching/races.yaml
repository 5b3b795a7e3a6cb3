minutes: 7
lights: [apps, redis-primaries, mongo-primary]
title: { en: How an old value gets back in, ar: كيف تعود القيمة القديمة }
text:
  en: |
    Readers do not stop while you invalidate. If you delete the copy first and change the database afterwards, a reader in between caches the old value again. So always **change the original first, and then delete the copy**.

    Even then, one gap remains. A slow reader fetches the old price. The writer changes it and deletes the key. Only now does the reader store what it fetched, and the old price stays for a whole TTL. A fault that depends on timing like this is a **race condition**.

    ::picture race

    The remedy is to let the reader notice that it is late. Keep a **version** for each key, and raise it at every invalidation. A reader notes the version before it loads, and stores its result only if the version is still the same.

    ::example late-reader

    Without the check, the cache ends up with 10 although the price is 12. With it, the late reader stores nothing, and the next one will load the new price.

    Three more rules keep old values out:

    - Pub/Sub stores nothing. A server that was disconnected cannot know what it missed, so it must empty its L1 when it reconnects.
    - Ages add up. If a key has 5 seconds left in Redis, a copy in L1 should get those 5 seconds and not a fresh minute.
    - Give every key a TTL, even if you invalidate by event. One day a script will change the database directly, and the TTL limits the harm.
  ar: |
    لا يتوقف القرّاء وأنت تبطل نسخ الـ cache. فإذا حذفت النسخة أولًا ثم غيّرت قاعدة البيانات، أعاد قارئ جاء بين الخطوتين القيمة القديمة إلى الـ cache. لذلك **غيّر الأصل أولًا، ثم احذف النسخة** دائمًا.

    وتبقى مع ذلك ثغرة. يجلب قارئ بطيء السعر القديم، ثم يغيّره الكاتب ويحذف المفتاح، وبعدها فقط يحفظ القارئ ما جلبه، فيبقى السعر القديم مدة TTL كاملة. والخلل الذي يتوقف على التوقيت هكذا اسمه **حالة سباق** (race condition).

    ::picture race

    والعلاج أن يلاحظ القارئ أنه تأخر. احتفظ لكل مفتاح بـ**رقم إصدار** تزيده مع كل إبطال. يسجّل القارئ الرقم قبل التحميل، ولا يحفظ نتيجته إلا إذا بقي الرقم كما هو.

    ::example late-reader

    من دون الفحص ينتهي الـ cache إلى القيمة 10 مع أن السعر 12. ومع الفحص لا يحفظ القارئ المتأخر شيئًا، ويحمّل القارئ التالي السعر الجديد.

    وهناك ثلاث قواعد أخرى تُبعد القيم القديمة:

    - لا يحفظ Pub/Sub شيئًا. فالخادم الذي انقطع اتصاله لا يعرف ما فاته، وعليه أن يفرغ L1 عند عودة الاتصال.
    - الأعمار تتراكم. فإذا بقيت للمفتاح 5 ثوانٍ في Redis فأعطِ نسخته في L1 هذه الثواني الخمس، لا دقيقة جديدة.
    - أعطِ كل مفتاح مدة TTL حتى لو كنت تبطل بالحدث. فسيأتي يوم يغيّر فيه سكربت قاعدة البيانات مباشرة، والمدة تحدّ من الضرر.
mistake:
  en: |
    Checking the version before the load instead of after it. The invalidation happens during the `await`, so the check must stand between the load and the store.
  ar: |
    فحص رقم الإصدار قبل التحميل لا بعده. يحدث الإبطال أثناء `await`، فيجب أن يقع الفحص بين التحميل والحفظ.
slides:
  - picture: race
    say:
      en: Change the original first, then delete the copy. Even then, a slow reader can put the old value back.
      ar: غيّر الأصل أولًا، ثم احذف النسخة. ومع ذلك قد يعيد قارئ بطيء القيمة القديمة.
  - example: late-reader
    title: { en: Let the reader notice that it is late, ar: دع القارئ يلاحظ تأخّره }
    say:
      en: Note the key's **version** before loading, and store only if it is unchanged.
      ar: سجّل **رقم إصدار** المفتاح قبل التحميل، ولا تحفظ إلا إذا لم يتغير.
notes:
  en: |
    Act it out: one trainee reads a price from the board and walks slowly to the cache, while you change the price and empty the cache. Ask why tests seldom find this. The gap lasts milliseconds, so it shows only under load. Add that this version lives in one process; across servers it has to be shared, or travel with the value.
  ar: |
    مثّل المشهد: يقرأ متدرب سعرًا من السبورة ويمشي ببطء نحو الـ cache، وفي أثناء ذلك تغيّر أنت السعر وتفرغ الـ cache. اسأل: لماذا يندر أن تكشف الاختبارات هذا الخلل؟ لأن الثغرة لا تدوم إلا ملّي ثوانٍ، فلا تظهر إلا تحت الحمل. وأضف أن رقم الإصدار هنا داخل عملية واحدة، ومع عدة خوادم يجب أن يكون مشتركًا أو أن يُحفظ مع القيمة.
pictures:
  race:
    caption:
      {
        en: The reader stores its value after the writer has invalidated the key.,
        ar: يحفظ القارئ قيمته بعد أن أبطل الكاتب المفتاح.,
      }
    sequence:
      actors:
        {
          reader: { en: Reader, ar: القارئ },
          db: { en: Database, ar: قاعدة البيانات },
          cache: { en: Cache, ar: الـ cache },
          writer: { en: Writer, ar: الكاتب },
        }
      steps:
        - { from: reader, to: db, say: { en: reads 10, ar: يقرأ 10 } }
        - { from: writer, to: db, say: { en: writes 12, ar: يكتب 12 } }
        - { from: writer, to: cache, say: { en: deletes the key, ar: يحذف المفتاح } }
        - { from: reader, to: cache, say: { en: stores 10, ar: يحفظ 10 }, tone: bad }
examples:
  late-reader:
    js: |
      async function play(checksVersion) {
        const prices = new Map([['tea', 10]]);
        const cache = new Map();
        const versions = new Map();
        const versionOf = (key) => versions.get(key) ?? 0;

        async function read(key) {
          const before = versionOf(key);
          const price = prices.get(key);
          await sleep(50); // the reply is on its way
          if (!checksVersion || versionOf(key) === before) cache.set(key, price);
        }
        function change(key, price) {
          prices.set(key, price);
          versions.set(key, versionOf(key) + 1);
          cache.delete(key);
        }

        const slowReader = read('tea');
        change('tea', 12);
        await slowReader;
        return { database: prices.get('tea'), cache: cache.get('tea') };
      }
      console.log('without the check:', await play(false));
      console.log('with the check:   ', await play(true));
    expect: ['without the check: { database: 12, cache: 10', 'with the check: +{ database: 12, cache: undefined']
