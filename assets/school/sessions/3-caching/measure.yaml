minutes: 6
lights: [visitor, apps]
title: { en: Measure before and after, ar: قِس قبل التغيير وبعده }
text:
  en: |
    A cache that you do not measure may be doing nothing. Count each read once, at the level that answered it. The hit rate of a level is then its hits divided by the reads that **reached** that level.

    ::picture funnel

    ::example hit-rates

    L1 answers 60 of 100 reads. L2 sees only the other 40 and answers 30 of them, so its hit rate is 75 % and not 30 %. Together they reach 90 %.

    What the database feels is the misses. Going from 90 % to 95 % sounds small, but it halves the reads of the database. A fall from 99 % to 90 % multiplies them by ten.

    Not every optimisation helps. Collecting reads for 10 ms to send them together saves queries under load, but at night each lone read simply waits 10 ms longer. Compressing a response of 200 bytes costs processor time and saves nothing, so compress only above a minimum size, such as 1 kB.

    Therefore change one thing at a time, and compare under the same load. The **Shop** tab does this for each of its switches: it sends the same requests with the switch off and on, and shows both results.
  ar: |
    الـ cache الذي لا تقيسه قد يكون بلا أي فائدة. عُدّ كل قراءة مرة واحدة، عند المستوى الذي ردّ عليها. فتكون نسبة hit rate للمستوى هي عدد ما ردّ عليه مقسومًا على عدد القراءات التي **وصلت** إليه.

    ::picture funnel

    ::example hit-rates

    يرد L1 على 60 قراءة من 100. ولا يرى L2 إلا الأربعين الباقية، فيرد على 30 منها، فنسبته 75 بالمئة لا 30. ونسبتهما معًا 90 بالمئة.

    وما تشعر به قاعدة البيانات هو الـ misses. فالانتقال من 90 إلى 95 بالمئة يبدو صغيرًا، لكنه يخفض قراءاتها إلى النصف. والهبوط من 99 إلى 90 بالمئة يضاعفها عشر مرات.

    وليس كل تحسين نافعًا. فجمع القراءات مدة 10 ملّي ثانية لإرسالها معًا يوفّر استعلامات تحت الحمل، أما في الليل فتنتظر كل قراءة منفردة هذه المدة بلا فائدة. وضغط رد حجمه 200 بايت يستهلك المعالج ولا يوفّر شيئًا، فلا تضغط إلا ما تجاوز حدًا أدنى، كيلوبايت مثلًا.

    لذلك غيّر شيئًا واحدًا في كل مرة، وقارن تحت الحمل نفسه. وهذا ما يفعله تبويب **المتجر** لكل خيار من خياراته: يرسل الطلبات نفسها والخيار متوقف ثم وهو مفعّل، ويعرض النتيجتين.
mistake:
  en: |
    Judging the cache by the hit rate of Redis alone. When L1 works well, it takes the easy hits, and the hit rate of Redis falls although the whole has improved.
  ar: |
    الحكم على الـ cache من نسبة hit rate في Redis وحدها. فحين يعمل L1 جيدًا يأخذ القراءات السهلة، فتنخفض النسبة في Redis مع أن المجموع تحسّن.
slides:
  - picture: funnel
    say:
      en: A level's hit rate is its hits, divided by the reads that **reached** it.
      ar: نسبة hit rate لمستوى هي ما أجاب عنه، مقسومًا على القراءات التي **وصلت** إليه.
  - example: hit-rates
    title: { en: The database feels the misses, ar: قاعدة البيانات تتحمل كل miss }
    say:
      en: Going from 90 % to 95 % sounds small, but it halves the reads of the database.
      ar: يبدو الارتفاع من 90 % إلى 95 % صغيرًا، لكنه يخفض قراءات قاعدة البيانات إلى النصف.
notes:
  en: |
    Let the class compute the hit rate of L2 from the picture before you run the example. Then compare the switch Caching in the Shop tab, with other load stopped, and let the class guess p95 for both sides while it runs.
  ar: |
    دع المتدربين يحسبون نسبة L2 من الرسم قبل تنفيذ المثال. ثم أوقف أي حمل آخر، وقارن خيار «استخدام الـ cache» في تبويب «المتجر»، ودعهم يخمّنون قيمة p95 في الحالتين ريثما تنتهي المقارنة.
pictures:
  funnel:
    caption:
      {
        en: Each level sees only the misses of the level above it.,
        ar: لا يصل إلى كل مستوى إلا ما لم يجده المستوى الذي فوقه.,
      }
    bars:
      - { label: L1, parts: [{ size: 60, say: 60 hits, tone: good }, { size: 40, say: 40 misses, tone: warn }] }
      - {
          label: L2,
          parts: [{ size: 60 }, { size: 30, say: 30 hits, tone: good }, { size: 10, say: '10', tone: warn }],
        }
      - { label: L3, parts: [{ size: 90 }, { size: 10, say: '10', tone: muted }] }
examples:
  hit-rates:
    js: |
      const answered = { l1: 60, l2: 30, l3: 10 };
      const all = answered.l1 + answered.l2 + answered.l3;
      const percent = (part, whole) => Math.round((100 * part) / whole) + ' %';

      console.log('L1:  ', percent(answered.l1, all));
      console.log('L2:  ', percent(answered.l2, all - answered.l1));
      console.log('both:', percent(all - answered.l3, all));
    expect: ['L1: +60 %', 'L2: +75 %', 'both: 90 %']
