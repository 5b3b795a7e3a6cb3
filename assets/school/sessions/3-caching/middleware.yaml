minutes: 7
lights: [apps, redis-primaries, mongo-primary]
title: { en: Putting it together, ar: جمع الأجزاء }
text:
  en: |
    An application should not repeat all this wherever it reads data. It belongs in one class between the application and its data, a **middleware**. Writing one is the project of this session. Build it in five steps, and run the tests after each:

    1. **Levels.** Ask memory, then Redis, then the database, and fill the levels that missed. Put everything after the memory into a method of its own.
    2. **Invalidation and expiry.** Delete a key from both caches. Store the end of each entry in memory, as the coupons did.
    3. **Metrics.** Add one to the counter of the level that had the value.
    4. **Single flight.** Keep the promise of the method from step 1 in a second `Map`, as the exchange rate did.
    5. **The race.** Note the key's version before the first `await`, and store only if it is unchanged. When you invalidate, raise the version, and forget the load that is under way, so that no new reader joins it. When a load ends, remove its entry only if the entry is still that load's promise.

    ::picture parts

    The patterns were shown as plain functions. In a class, their variables become fields of `this`. The example shows how, with two workers that count sold-out products.

    ::example in-a-class

    The constructor takes one object and unpacks it by name. `report` returns a copy, made with `...`, so that a caller cannot change the counters. The worker is an arrow function, which keeps the `this` of the method around it. An inner function that is declared with `function` would lose it.

    In the exercises, Redis and the database are simulated, and the comment at the top of the starting code lists their methods. They take and return values as they are, so you need no JSON. `console.log` works there too.
  ar: |
    لا ينبغي أن يكرر التطبيق هذا كله في كل موضع يقرأ فيه بيانات. مكانه class واحد يقع بين التطبيق وبياناته، اسمه **middleware**، وكتابته هي مشروع هذه الجلسة. ابنِه في خمس خطوات، وشغّل الاختبارات بعد كل خطوة:

    1. **المستويات.** اسأل الذاكرة، ثم Redis، ثم قاعدة البيانات، واملأ المستويات التي لم تجد فيها القيمة. وضع كل ما بعد الذاكرة في دالة مستقلة.
    2. **الإبطال وانتهاء الصلاحية.** احذف المفتاح من المستويين. واحفظ في الذاكرة لحظة انتهاء كل عنصر، كما في مثال رموز الخصم.
    3. **المقاييس.** زد واحدًا على عدّاد المستوى الذي وُجدت فيه القيمة.
    4. **طريقة single flight.** احفظ الـ promise الذي تعيده دالة الخطوة 1 في `Map` ثانٍ، كما في مثال سعر الصرف.
    5. **السباق.** سجّل رقم إصدار المفتاح قبل أول `await`، ولا تحفظ إلا إذا لم يتغير. وعند الإبطال زد الرقم، واحذف التحميل الجاري من قائمتك كي لا ينضم إليه قارئ جديد. وحين ينتهي تحميل فلا تحذف قيده إلا إذا كان لا يزال يخص ذلك التحميل.

    ::picture parts

    عرضنا الأنماط في دوال عادية. وداخل الـ class تصير متغيراتها حقولًا في `this`. ويبيّن المثال ذلك باثنين من الـ workers يعدّان المنتجات النافدة.

    ::example in-a-class

    تأخذ دالة الإنشاء كائنًا واحدًا وتستخرج حقوله بأسمائها. وتعيد `report` نسخة مصنوعة بـ `...`، كي لا يستطيع المستدعي تغيير العدّادات. والـ worker دالة سهمية (arrow function)، فتحتفظ بـ `this` الخاصة بالدالة المحيطة بها. أما الدالة الداخلية المعرَّفة بكلمة `function` فتفقدها.

    في التمارين يُحاكى Redis وقاعدة البيانات، ويسرد التعليق في أعلى الكود دوالهما. وهي تأخذ القيم وتعيدها كما هي، فلا تحتاج إلى JSON. ويعمل `console.log` هناك أيضًا.
mistake:
  en: |
    Deleting from memory first and from Redis afterwards. While you wait for Redis, a reader can copy the old value from there back into memory. Delete from Redis first, and then from memory.
  ar: |
    الحذف من الذاكرة أولًا ثم من Redis. فبينما تنتظر Redis قد ينسخ قارئ القيمة القديمة منه إلى الذاكرة. احذف من Redis أولًا، ثم من الذاكرة.
slides:
  - picture: parts
    say:
      en: 'One class, the **middleware**, does it all. Build it in five steps: levels, invalidation, metrics, single flight, and the race.'
      ar: 'يجمع ذلك كله class واحد هو الـ **middleware**. ابنِه في خمس خطوات: المستويات، والإبطال، والمقاييس، وsingle flight، والسباق.'
  - example: in-a-class
    title: { en: From functions to a class, ar: من الدوال إلى class }
    say:
      en: Variables become fields of `this`. An arrow function keeps the `this` of the method around it.
      ar: تصبح المتغيرات حقولًا في `this`. والدالة السهمية تحتفظ بقيمة `this` من الدالة المحيطة بها.
notes:
  en: |
    Leave the five steps on the projector during the project. When somebody is stuck, ask which test is the first to fail and which page covers it. At the end, have two pairs present their invalidation, and ask the room what happens at each await. The shop's own version is cache.ts, in the Shop tab.
  ar: |
    اترك الخطوات الخمس على شاشة العرض طوال المشروع. وإذا تعثر أحد فاسأله: ما أول اختبار يفشل، وأي صفحة تشرحه؟ وفي النهاية اطلب من فريقين عرض كود الإبطال عندهما، واسأل الحاضرين عما قد يحدث عند كل انتظار. ونسخة المتجر من هذا الكود في تبويب «المتجر».
pictures:
  parts:
    caption: { en: The way of one read through the middleware., ar: طريق قراءة واحدة عبر الـ middleware. }
    boxes:
      rows:
        - {
            memory: { en: 'Fresh in memory?', ar: صالحة في الذاكرة؟ },
            hit: { say: { en: Return it, ar: أعدها }, tone: good },
          }
        - {
            running: { en: 'A load under way?', ar: يوجد تحميل جارٍ؟ },
            join: { say: { en: Wait for it, ar: انتظره }, tone: good },
          }
        - { load: { en: 'Ask Redis, then the database', ar: اسأل Redis ثم قاعدة البيانات } }
        - {
            same: { en: 'Version unchanged?', ar: رقم الإصدار كما هو؟ },
            store: { say: { en: Store it, ar: احفظ القيمة }, tone: good },
          }
      arrows:
        - { from: memory, to: hit, say: { en: 'yes', ar: نعم } }
        - { from: memory, to: running, say: { en: 'no', ar: لا } }
        - { from: running, to: join, say: { en: 'yes', ar: نعم } }
        - { from: running, to: load, say: { en: 'no', ar: لا } }
        - { from: load, to: same }
        - { from: same, to: store, say: { en: 'yes', ar: نعم } }
examples:
  in-a-class:
    js: |
      class StockCheck {
        constructor({ products }) {
          this.products = products;
          this.counts = { available: 0, soldOut: 0 };
        }
        async checkOne(productId) {
          const { stock } = await this.products.findOne({ productId });
          if (stock > 0) this.counts.available += 1;
          else this.counts.soldOut += 1;
        }
        async checkAll(ids) {
          const worker = async () => {
            while (ids.length > 0) await this.checkOne(ids.shift());
          };
          await Promise.all([worker(), worker()]);
        }
        report() {
          return { ...this.counts };
        }
      }

      const check = new StockCheck({ products: db.collection('products') });
      await check.checkAll(['product-00001', 'product-00002', 'product-00003']);
      console.log(check.report());
    expect: ['available: [1-3], soldOut: [0-2]']
