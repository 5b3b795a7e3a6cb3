minutes: 7
lights: [apps]
title: { en: A cache is a Map with rules, ar: الـ cache هو Map له قواعد }
text:
  en: |
    An L1 cache is a `Map` and a few rules about when an entry has to go. These are all the operations that you need:

    | Code | What it does |
    | --- | --- |
    | `map.set(key, value)` | Stores a value, or replaces it. |
    | `map.get(key)` | Returns the value, or `undefined`. |
    | `map.has(key)` | Says whether the key is there. |
    | `map.delete(key)` | Removes the key, if it is there. |
    | `map.size` | Is the number of entries. |

    Each exercise asks for a **class**, which keeps data together with the functions that work on it, its **methods**. `new` creates an object of the class and runs its `constructor`. Inside a method, `this` is that object.

    The first rule is expiry. Unlike Redis, a `Map` forgets nothing by itself. So you store the moment at which an entry ends together with its value, and compare it with the clock at every read. `Date.now()` gives the time in milliseconds, whereas a TTL is usually in seconds.

    ::picture expiry

    This class holds discount codes that are valid for a limited time.

    ::example coupons

    The code is worth 15 at first, and `undefined` once its time has passed. No timer was needed, because the read itself noticed the expiry and removed the entry. Note also that `discountOr` builds on another method by calling it through `this`, and that it is given a function, which it calls only when it needs to. `() => 0` is the short way to write a function that returns 0.
  ar: |
    الـ cache في المستوى L1 هو `Map` مع بضع قواعد تحدد متى يُحذف العنصر. وهذه كل العمليات التي تحتاج إليها:

    | الكود | ما يفعله |
    | --- | --- |
    | `map.set(key, value)` | يخزّن قيمة أو يستبدلها. |
    | `map.get(key)` | يعيد القيمة، أو `undefined`. |
    | `map.has(key)` | يبيّن هل المفتاح موجود. |
    | `map.delete(key)` | يحذف المفتاح إن وُجد. |
    | `map.size` | عدد العناصر. |

    يطلب كل تمرين كتابة **class**، وهو يجمع البيانات مع **الدوال** التي تعمل عليها (methods). تنشئ `new` كائنًا منه وتنفّذ دالته `constructor`. وداخل الدوال تدل `this` على ذلك الكائن.

    القاعدة الأولى هي انتهاء الصلاحية. فـ `Map`، بخلاف Redis، لا ينسى شيئًا من تلقاء نفسه. لذلك تحفظ مع القيمة لحظة انتهائها، وتقارنها بالساعة عند كل قراءة. وتعطي `Date.now()` الوقت بالملّي ثانية، أما مدة TTL فتكون عادة بالثواني.

    ::picture expiry

    يحفظ هذا الـ class رموز خصم صالحة لمدة محدودة.

    ::example coupons

    قيمة الرمز 15 في البداية، ثم `undefined` بعد انقضاء مدته. ولم نحتج إلى مؤقّت، لأن القراءة نفسها لاحظت الانتهاء وحذفت العنصر. ولاحظ أيضًا أن `discountOr` تعتمد على دالة أخرى تستدعيها عبر `this`، وأنها تتلقى دالة لا تستدعيها إلا عند الحاجة. و`() => 0` صيغة مختصرة لدالة تعيد 0.
mistake:
  en: |
    Adding seconds to milliseconds. `Date.now() + ttl` makes an entry of one hour expire after 3.6 seconds. Nothing fails, so the only symptom is a poor hit rate.
  ar: |
    جمع الثواني مع الملّي ثواني. يجعل `Date.now() + ttl` العنصر الذي مدته ساعة ينتهي بعد 3.6 ثانية. ولا يظهر أي خطأ، فالعَرَض الوحيد هو انخفاض نسبة hit rate.
slides:
  - picture: expiry
    say:
      en: A `Map` forgets nothing by itself. Store with each value the moment at which it ends.
      ar: لا ينسى `Map` شيئًا من تلقاء نفسه. فاحفظ مع كل قيمة لحظة انتهائها.
  - example: coupons
    title: { en: Expiry needs no timer, ar: الانتهاء لا يحتاج إلى مؤقّت }
    say:
      en: The read itself notices that the entry has expired, and removes it.
      ar: القراءة نفسها تلاحظ أن القيمة انتهت، فتحذفها.
notes:
  en: |
    Find out who has never written JavaScript, and seat them beside somebody who has. Ask what happens to an expired entry that nobody reads again. It stays in memory for ever, which is why a cache also needs a limit.
  ar: |
    اعرف من لم يكتب JavaScript من قبل، وأجلسه بجانب من يعرفها. اسأل: ماذا يحدث لعنصر انتهت مدته ولم يقرأه أحد بعد ذلك؟ يبقى في الذاكرة إلى الأبد، ولهذا يحتاج الـ cache إلى حد للحجم أيضًا.
pictures:
  expiry:
    caption:
      {
        en: Every read compares the clock with the end that was stored.,
        ar: تقارن كل قراءة الساعة بلحظة الانتهاء المحفوظة.,
      }
    boxes:
      rows:
        - { ask: 'Date.now() < endsMs' }
        - {
            hit: { say: { en: Return the value, ar: أعد القيمة }, tone: good },
            miss: { say: { en: 'Delete it: a miss', ar: 'احذف العنصر: miss' }, tone: warn },
          }
      arrows: [{ from: ask, to: hit, say: { en: 'yes', ar: نعم } }, { from: ask, to: miss, say: { en: 'no', ar: لا } }]
examples:
  coupons:
    js: |
      class Coupons {
        constructor() {
          this.entries = new Map();
        }
        add(code, percent, seconds) {
          this.entries.set(code, { percent, endsMs: Date.now() + seconds * 1000 });
        }
        discount(code) {
          const entry = this.entries.get(code);
          if (entry !== undefined && Date.now() < entry.endsMs) return entry.percent;
          this.entries.delete(code);
          return undefined;
        }
        discountOr(code, fallback) {
          const percent = this.discount(code);
          return percent === undefined ? fallback() : percent;
        }
      }

      const coupons = new Coupons();
      coupons.add('TEA', 15, 0.3);
      console.log('at once:', coupons.discount('TEA'));
      await sleep(400);
      console.log('later:', coupons.discount('TEA'));
      console.log('with a fallback:', coupons.discountOr('TEA', () => 0));
    expect: ['at once: 15', 'later: undefined', 'fallback: 0']
