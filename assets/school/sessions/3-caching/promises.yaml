minutes: 6
lights: [apps, mongo-primary]
title: { en: Code that waits, ar: الكود الذي ينتظر }
text:
  en: |
    The remaining problems of a cache all come from one fact: a load takes time, and other requests keep arriving meanwhile. To solve them, you need to know how JavaScript waits.

    A function that is marked `async` returns at once with a **promise**, an object that stands for a result that is still to come. The promise later either **resolves** with a value or **rejects** with an error. `await` pauses the current function until then, and lets other code run. You can keep a promise in a variable, and any number of callers can await it.

    - Two calls with `await` before each run one after the other.
    - `Promise.all` takes a list of promises that are already running, and waits for all of them.
    - A rejected promise throws its error at the `await`. `try` and `catch` handle it, and a `finally` block runs in either case.

    ::picture overlap

    ::example waiting

    Three loads of 100 ms take about 300 ms in turn, and about 100 ms together. In the last part, the failed load jumps to `catch`, and the program goes on.

    Remember one rule for the next pages. Between two `await`s your code runs undisturbed, but **at every `await` anything can happen**: other requests run, and they may change the cache.
  ar: |
    مشكلات الـ cache الباقية كلها ترجع إلى أمر واحد: التحميل يستغرق وقتًا، والطلبات الأخرى تتوالى في أثنائه. ولحلها تحتاج إلى أن تعرف كيف تنتظر JavaScript.

    الدالة المعلَّمة بكلمة `async` تعود فورًا ومعها **promise**، وهو كائن يمثل نتيجة لم تأتِ بعد. ثم **ينجح** هذا الـ promise بقيمة (resolve) أو **يفشل** بخطأ (reject). وتوقف `await` الدالة الحالية حتى ذلك الحين، وتترك بقية الكود يعمل. ويمكنك حفظ الـ promise في متغير، وأن ينتظره أي عدد من المستدعين.

    - استدعاءان قبل كل منهما `await` يُنفَّذان واحدًا بعد آخر.
    - تأخذ `Promise.all` قائمة promises بدأ تنفيذها، وتنتظرها كلها.
    - الـ promise الفاشل يرمي خطأه عند `await`. وتعالجه `try` و`catch`، أما كتلة `finally` فتُنفَّذ في الحالتين.

    ::picture overlap

    ::example waiting

    ثلاث عمليات تحميل مدة كل منها 100 ملّي ثانية تستغرق نحو 300 بالتتابع، ونحو 100 معًا. وفي الجزء الأخير ينقل التحميل الفاشل التنفيذ إلى `catch`، ويواصل البرنامج عمله.

    تذكّر قاعدة واحدة للصفحات التالية. بين `await` والتي تليها يعمل الكود دون مقاطعة، لكن **عند كل `await` قد يحدث أي شيء**: تُنفَّذ طلبات أخرى، وقد تغيّر الـ cache.
mistake:
  en: |
    Forgetting `await`. The variable then holds a promise instead of the value, the function ends before the work is done, and a `catch` around the call never sees its error.
  ar: |
    نسيان `await`. يحمل المتغير عندئذ promise بدل القيمة، وتنتهي الدالة قبل أن يتم العمل، ولا تلتقط `catch` المحيطة بالاستدعاء خطأه.
slides:
  - picture: overlap
    say:
      en: A **promise** stands for a result that is still to come. `await` pauses this function, and lets other code run.
      ar: يمثّل الـ **promise** نتيجة لم تصل بعد. ويوقف `await` هذه الدالة، ويترك غيرها يعمل.
  - example: waiting
    title: { en: 'At every await, anything can happen', ar: عند كل await قد يحدث أي شيء }
    say:
      en: Other requests run meanwhile, and may change the cache. How long do three loads take in turn, and together?
      ar: تعمل طلبات أخرى أثناء الانتظار، وقد تغيّر الـ cache. كم تستغرق ثلاثة تحميلات متتابعة؟ وكم تستغرق معًا؟
notes:
  en: |
    Compare a promise to the numbered receipt in a restaurant: you get it at once, and the meal comes later. Let the class predict the two times. Ask how long a thousand loads would take with Promise.all. Here it would be 100 ms, but a real database would be overwhelmed.
  ar: |
    شبّه الـ promise بإيصال المطعم المرقّم: تأخذه فورًا وتأتي الوجبة لاحقًا. دع المتدربين يتوقعون المدتين. واسأل: كم يستغرق ألف تحميل إذا بدأت كلها معًا؟ هنا 100 ملّي ثانية، أما قاعدة البيانات الحقيقية فستغرق.
pictures:
  overlap:
    caption:
      {
        en: Loads that are started together wait at the same time.,
        ar: عمليات التحميل التي تبدأ معًا تنتظر في الوقت نفسه.,
      }
    bars:
      - {
          label: { en: In turn, ar: بالتتابع },
          parts: [{ size: 1, say: tea }, { size: 1, say: honey }, { size: 1, say: dates }],
        }
      - { label: { en: Together, ar: معًا }, parts: [{ size: 1, say: { en: all three, ar: الثلاثة }, tone: good }] }
examples:
  waiting:
    js: |
      async function load(name) {
        await sleep(100);
        if (name === 'ghost') throw new Error('no such product');
        return name.toUpperCase();
      }

      let start = Date.now();
      const inTurn = [await load('tea'), await load('honey'), await load('dates')];
      console.log(inTurn, Date.now() - start, 'ms');

      start = Date.now();
      const together = await Promise.all([load('tea'), load('honey'), load('dates')]);
      console.log(together, Date.now() - start, 'ms');

      try {
        await load('ghost');
      } catch (error) {
        console.log('caught:', error.message);
      } finally {
        console.log('this runs in either case');
      }
    expect: ["'DATES' \\] \\d+ ms\\n.*'DATES' \\] \\d+ ms", 'caught: no such product', 'either case']
