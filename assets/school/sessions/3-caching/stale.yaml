minutes: 7
lights: [apps, redis-primaries]
title: { en: Removing stale copies, ar: إزالة النسخ القديمة }
text:
  en: |
    When a price changes in MongoDB, the cache still has the old one. That copy is **stale**, and removing it is **invalidation**. There are three strategies, and most systems use all of them.

    - **By time.** The copy expires. This needs no further code, but the answer can be wrong for a whole TTL.
    - **By event.** The code that changes the price also deletes the copy, and the next reader loads the new one.
    - **By dependency.** The price also appears in lists and search results, and those copies have to go too.

    For the third, you need to know which keys depend on a product. Whenever you cache a page, add its key to a Redis set that belongs to the product. On a change, read the set and delete what it names.

    ::example dependents

    The first `DEL` returns 0. `DEL` takes names and not patterns, so it looked for a key with a star in its name. `KEYS` does understand patterns, but it blocks the node and sees only that node's keys. The set names exactly the two pages, and the second `DEL` removes them together with the set.

    Deleting from Redis is only half of the job, because every application server has its own copy in L1. The shop announces each change with **Pub/Sub**, by which Redis passes a message to all servers that are listening, and each then deletes its copy.

    ::picture announce
  ar: |
    حين يتغير سعر في MongoDB يبقى السعر السابق في الـ cache. فتصير النسخة **قديمة** (stale)، وإزالتها اسمها **الإبطال** (invalidation). وله ثلاث طرق، تجمع بينها معظم الأنظمة.

    - **بالوقت.** تنتهي مدة النسخة. لا يحتاج ذلك إلى كود إضافي، لكن الرد قد يبقى خاطئًا مدة TTL كاملة.
    - **بالحدث.** الكود الذي يغيّر السعر يحذف النسخة أيضًا، فيحمّل القارئ التالي السعر الجديد.
    - **بالتبعية.** يظهر السعر أيضًا في القوائم ونتائج البحث، ويجب حذف تلك النسخ كذلك.

    تحتاج الطريقة الثالثة إلى معرفة المفاتيح التي تعتمد على المنتج. فكلما حفظت صفحة في الـ cache أضف مفتاحها إلى set في Redis خاص بذلك المنتج. وعند التغيير اقرأ هذا الـ set واحذف ما فيه من مفاتيح.

    ::example dependents

    يعيد أمر `DEL` الأول 0. فالأمر `DEL` يأخذ أسماء لا أنماطًا، وقد بحث عن مفتاح في اسمه نجمة. أما `KEYS` فيفهم الأنماط، لكنه يشغل العقدة عن غيره ولا يرى إلا مفاتيحها. ويسمّي الـ set الصفحتين بالتحديد، فيحذفهما أمر `DEL` الثاني ويحذف الـ set معهما.

    الحذف من Redis نصف العمل فقط، لأن لكل خادم تطبيق نسخته في L1. يعلن المتجر كل تغيير عبر **Pub/Sub**، وبه يمرّر Redis رسالة إلى كل الخوادم المستمعة، فيحذف كل منها نسخته.

    ::picture announce
mistake:
  en: |
    Invalidating Redis and forgetting L1. Reloading the page then shows the new price and the old one in turn, depending on which server responds.
  ar: |
    إبطال النسخة في Redis ونسيان L1. تعرض إعادة تحميل الصفحة عندئذ السعر الجديد مرة والقديم مرة، بحسب الخادم الذي يرد.
slides:
  - boxes:
      rows:
        - a: { en: "By time\nthe copy expires", ar: "بالوقت\nتنتهي النسخة" }
          b: { en: "By event\nthe writer deletes it", ar: "بالحدث\nيحذفها الكاتب" }
          c: { en: "By dependency\nits lists go too", ar: "بالتبعية\nتُحذف قوائمها أيضًا" }
    say:
      en: After a change, the copy is **stale**. Removing it is **invalidation**, and most systems use all three ways.
      ar: بعد التغيير تصبح النسخة **قديمة**. وإزالتها هي **الإبطال**، ومعظم الأنظمة تستخدم الطرق الثلاث.
  - example: dependents
    title: { en: Remember what depends on a product, ar: تذكّر ما يعتمد على المنتج }
    say:
      en: "`DEL` takes names, not patterns. Keep the keys of a product's pages in a set, and delete what it names."
      ar: يأخذ `DEL` أسماء لا أنماطًا. احفظ مفاتيح صفحات المنتج في set، واحذف ما فيها.
  - picture: announce
    title: { en: Tell every server, ar: أبلغ كل الخوادم }
    say:
      en: Each application server has its own copy in L1. **Pub/Sub** tells all of them to delete it.
      ar: لكل خادم تطبيق نسخته في L1. ويبلغها **Pub/Sub** جميعًا أن تحذفها.
notes:
  en: |
    Before you run the example, ask what the first DEL returns. Many expect 2. If there is time, start load in the Shop tab, turn on "L1 ignores other instances", watch the stale responses rise, and turn it off again. Point out that the keys share a hash tag, so that one DEL can remove them in a cluster.
  ar: |
    قبل تنفيذ المثال اسأل: ماذا يعيد أمر الحذف الأول؟ يتوقع كثيرون 2. وإن اتسع الوقت فشغّل الحمل في تبويب «المتجر»، وفعّل «L1 يتجاهل الخوادم الأخرى»، وراقب ارتفاع الردود القديمة، ثم أوقفه. ونبّه إلى أن المفاتيح تشترك في hash tag ليحذفها أمر واحد في الـ cluster.
pictures:
  announce:
    caption:
      {
        en: 'A price change reaches the database, then Redis, then every L1.',
        ar: يصل تغيير السعر إلى قاعدة البيانات، ثم إلى Redis، ثم إلى كل L1.,
      }
    sequence:
      actors: { mongo: MongoDB, a: app-1, redis: Redis, b: app-2 }
      steps:
        - { from: a, to: mongo, say: { en: new price, ar: السعر الجديد } }
        - { from: a, to: redis, say: DEL }
        - { at: a, say: { en: deletes from L1, ar: يحذف من L1 } }
        - { from: a, to: redis, say: PUBLISH }
        - { from: redis, to: b, say: { en: price changed, ar: تغيّر السعر }, dashed: true }
        - { at: b, say: { en: deletes from L1, ar: يحذف من L1 }, tone: good }
examples:
  dependents:
    redis: |
      SET lesson:{42}:page "Green tea, 12.50" EX 60
      SET lesson:{42}:offer "Two for 25.00" EX 60
      SADD lesson:{42}:used-by lesson:{42}:page lesson:{42}:offer
      DEL lesson:{42}:*
      SMEMBERS lesson:{42}:used-by
      DEL lesson:{42}:page lesson:{42}:offer lesson:{42}:used-by
    expect: [':\*\n\(integer\) 0', 'used-by\n\(integer\) 3']
