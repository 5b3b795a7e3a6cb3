lights: [apps, mongo-primary]
title: { en: More ways to spare the database, ar: طرق أخرى للتخفيف عن قاعدة البيانات }
text:
  en: |
    Single flight works within one process. Across servers you need a **lock**, a key that only one of them can create. With `NX`, a `SET` succeeds only if the key does not exist yet.

    ::example lock

    The first server gets `OK` and loads. The second gets `(nil)`, waits briefly and looks in the cache again. The expiry in the same command frees the lock if its owner crashes. It also runs out while the owner is still working, so choose more time than the slowest load needs.

    "There is no such record" is an answer too. If you do not cache it, a bot that keeps asking for missing products reaches the database every time. Cache it with a short TTL, because the record may be created later.

    A page that lists 50 orders and then runs one query for the customer of each makes 51 round trips. **Batching** collects the ids and fetches them with one query.

    ::picture queries

    ::example batch

    The operator `$in` matches any of the listed values. The library DataLoader collects the ids for you. It also remembers every answer for as long as it lives, so create a new loader for each request.

    Finally, work that can wait, such as sending a receipt, goes into a **queue**, from which workers take it. In the library BullMQ a priority is a rank, so a job with priority 1 runs before one with priority 5.
  ar: |
    تعمل طريقة single flight داخل عملية واحدة. أما بين عدة خوادم فتحتاج إلى **قفل**، وهو مفتاح لا يستطيع إنشاءه إلا واحد منها. فمع `NX` لا ينجح `SET` إلا إذا لم يكن المفتاح موجودًا.

    ::example lock

    يتلقى الخادم الأول `OK` فيبدأ التحميل. ويتلقى الثاني `(nil)`، فينتظر قليلًا ثم يبحث في الـ cache من جديد. ومدة الصلاحية المذكورة في الأمر نفسه تفك القفل إذا تعطل صاحبه. لكنها تنتهي أيضًا وصاحبه ما زال يعمل، فاختر مدة أطول من أبطأ تحميل.

    «لا يوجد هذا السجل» رد أيضًا. فإن لم تحفظه في الـ cache وصل إلى قاعدة البيانات كل طلب من برنامج آلي يكرر السؤال عن منتجات غير موجودة. احفظه بمدة TTL قصيرة، فقد يُنشأ السجل لاحقًا.

    الصفحة التي تعرض 50 طلب شراء، ثم تنفّذ استعلامًا عن زبون كل منها، تقوم بـ 51 رحلة عبر الشبكة. و**تجميع الاستعلامات** (batching) يجمع المعرّفات ويجلبها باستعلام واحد.

    ::picture queries

    ::example batch

    يطابق المعامل `$in` أي قيمة من القيم المذكورة. وتجمع المكتبة DataLoader المعرّفات عنك. وهي تتذكر أيضًا كل رد ما دامت موجودة، فأنشئ loader جديدًا لكل طلب.

    وأخيرًا، العمل الذي يحتمل الانتظار، كإرسال إيصال، يوضع في **طابور** تأخذه منه الـ workers. والأولوية في المكتبة BullMQ مرتبة، فالمهمة التي أولويتها 1 تسبق التي أولويتها 5.
mistake:
  en: |
    Taking the lock with one command and setting its expiry with a second. A crash between them leaves a lock that nobody will ever release.
  ar: |
    أخذ القفل بأمر، وضبط مدته بأمر ثانٍ. إذا وقع عطل بينهما بقي قفل لن يفكه أحد.
pictures:
  queries:
    caption: { en: The queries for one page of 50 orders., ar: عدد الاستعلامات لصفحة فيها 50 طلب شراء. }
    bars:
      - { label: { en: One for each row, ar: استعلام لكل سطر }, parts: [{ size: 51, say: '51', tone: bad }] }
      - { label: { en: Batched, ar: بعد التجميع }, parts: [{ size: 2, say: '2', tone: good }] }
examples:
  lock:
    redis: |
      SET lesson:lock app-1 NX EX 10
      SET lesson:lock app-2 NX EX 10
      GET lesson:lock
    tidy: DEL lesson:lock
    expect: ['^OK', '\(nil\)', '^"app-1"']
  batch:
    mongosh: |
      db.products.find(
        { productId: { $in: ["product-00001", "product-00002", "product-00003"] } },
        { _id: 0, productId: 1, name: 1 }
      )
    expect: [product-00001, product-00003]
