minutes: 7
lights: [redis-primaries]
title: { en: Choosing a TTL, ar: اختيار مدة TTL }
text:
  en: |
    A longer TTL gives more hits, and lets a wrong value live longer. So ask how long a wrong answer is acceptable, and choose a TTL just below that. If a stock figure may be one minute old, 55 seconds is right. For a list of countries, a day is fine.

    A **dynamic TTL** is computed for each value. You begin with a base for its kind, and then apply rules. Data that has not changed for a long time will probably stay as it is, so it can live longer. For data that is read very often you have a choice: a longer TTL spares the database, and a shorter one shows a wrong value to fewer people.

    There is one more problem. Keys that were stored together expire together, and the database then gets all their reads at once. A small random change to each TTL, called **jitter**, spreads them out.

    ::picture wave

    The example computes TTLs for the pages of a shop. `??` supplies a default when the `Map` has no entry. `Math.random()` returns a number from 0 up to 1, so `0.75 + Math.random() * 0.5` is a factor between 0.75 and 1.25.

    ::example page-ttl

    Each rule has an `if` of its own, so both can apply: the third page gets 300 divided by 5, times 3. The unknown kind gets the default. The jittered values differ at each run, stay within a quarter of 300, and are rounded because Redis refuses a TTL that is not a whole number.
  ar: |
    كلما طالت مدة TTL زادت الـ hits، وطال بقاء القيمة الخاطئة. فاسأل: إلى متى يمكن قبول رد خاطئ؟ واختر مدة أقل من ذلك بقليل. فإذا جاز أن يتأخر رقم المخزون دقيقة فالمناسب 55 ثانية. أما قائمة الدول فلا بأس لها بيوم كامل.

    تُحسب **مدة TTL المتغيرة** (dynamic TTL) لكل قيمة على حدة. تبدأ بمدة أولية بحسب نوع القيمة، ثم تطبّق عليها قواعد. فالبيانات التي لم تتغير منذ زمن طويل يغلب أن تبقى كما هي، فيمكن أن تعيش أطول. أما البيانات الكثيرة القراءة فلك فيها خيار: المدة الأطول تريح قاعدة البيانات، والأقصر تعرض القيمة الخاطئة على عدد أقل من الناس.

    وتبقى مشكلة أخرى. فالمفاتيح التي خُزّنت معًا تنتهي معًا، فتصل قراءاتها كلها إلى قاعدة البيانات دفعة واحدة. ويفرّقها تغيير عشوائي صغير في كل مدة، اسمه **jitter**.

    ::picture wave

    يحسب المثال مدد TTL لصفحات متجر. يعطي المعامل `??` قيمة افتراضية حين لا يوجد العنصر في `Map`. وتعيد `Math.random()` عددًا بين 0 و1، فيكون `0.75 + Math.random() * 0.5` معاملًا بين 0.75 و1.25.

    ::example page-ttl

    لكل قاعدة جملة `if` مستقلة، فيمكن أن تنطبق القاعدتان معًا: مدة الصفحة الثالثة هي 300 مقسومة على 5 ثم مضروبة في 3. ويأخذ النوع المجهول المدة الافتراضية. وتختلف القيم بعد الـ jitter في كل تنفيذ، ولا تبتعد عن 300 بأكثر من الربع، وقد قرّبناها لأن Redis يرفض مدة ليست عددًا صحيحًا.
mistake:
  en: |
    Keeping the base values in a plain object, and looking them up with a name that comes from outside. Every object inherits names such as `constructor`, so the lookup returns a function and the default is skipped. A `Map` holds only what you put into it.
  ar: |
    حفظ المدد الأولية في كائن عادي والبحث فيه باسم يأتي من الخارج. كل كائن يرث أسماء مثل `constructor`، فيعيد البحث دالة ولا تُستخدم القيمة الافتراضية. أما `Map` فليس فيه إلا ما وضعته أنت.
slides:
  - picture: wave
    say:
      en: Choose a TTL just below the time that a wrong answer is acceptable. Add random **jitter**, so that keys do not expire together.
      ar: اختر مدة TTL أقل قليلًا من المدة التي تقبل فيها ردًّا خاطئًا. وأضف **jitter** عشوائيًا كي لا تنتهي المفاتيح معًا.
  - example: page-ttl
    title: { en: A TTL for each value, ar: مدة TTL لكل قيمة }
    say:
      en: Begin with a base for its kind, apply the rules, add jitter, and round to a whole number.
      ar: ابدأ بمدة أولية لنوعها، وطبّق القواعد، وأضف jitter، ثم قرّب إلى عدد صحيح.
notes:
  en: |
    Let the class propose TTLs for a price, an exchange rate and the terms of sale, and ask each time who is harmed by an old value. Ask how the factor must change for a jitter of one tenth: it begins at 0.9 and has a width of 0.2. The class can now do the exercise "A TTL that fits the data".
  ar: |
    دع المتدربين يقترحون مدة لسعر منتج، ولسعر صرف، ولشروط البيع، واسأل في كل مرة: من يتضرر من القيمة القديمة؟ ثم اسأل: كيف يتغير المعامل إذا كان الـ jitter عُشرًا؟ يبدأ من 0.9 ومداه 0.2. يستطيع المتدربون الآن حل تمرين مدة TTL.
pictures:
  wave:
    caption: { en: 'When 10,000 keys that were stored together expire.', ar: متى تنتهي عشرة آلاف مفتاح خُزّنت معًا. }
    bars:
      - {
          label: { en: One TTL for all, ar: مدة واحدة للجميع },
          parts: [{ size: 298, tone: muted }, { size: 4, say: { en: all at once, ar: كلها معًا }, tone: bad }],
        }
      - {
          label: { en: With jitter, ar: مع الـ jitter },
          parts:
            [
              { size: 225, tone: muted },
              { size: 150, say: { en: about 67 a second, ar: نحو 67 في الثانية }, tone: good },
            ],
        }
examples:
  page-ttl:
    js: |
      const SECONDS = new Map([['product', 300], ['category', 900]]);
      const WEEK_MS = 7 * 24 * 60 * 60 * 1000;

      function ttlOf(page) {
        let ttl = SECONDS.get(page.kind) ?? 120;
        if (page.stock < 10) ttl /= 5; // about to sell out
        if (Date.now() - page.changedAt > WEEK_MS) ttl *= 3; // seldom changes
        return ttl;
      }
      const withJitter = (ttl) => Math.round(ttl * (0.75 + Math.random() * 0.5));

      const now = Date.now();
      console.log(ttlOf({ kind: 'product', stock: 80, changedAt: now }));
      console.log(ttlOf({ kind: 'product', stock: 3, changedAt: now }));
      console.log(ttlOf({ kind: 'product', stock: 3, changedAt: now - 2 * WEEK_MS }));
      console.log(ttlOf({ kind: 'banner', changedAt: now }));
      console.log('with jitter:', withJitter(300), withJitter(300), withJitter(300));
    expect: ['^300\n60\n180\n120$', 'with jitter:( [23]\d\d){3}$']
