exercise: code.dynamic-ttl
session: 3
number: 2
title: { en: A TTL that fits the data, ar: قيمة TTL تناسب البيانات }
minutes: 10
goal:
  en: |
    Write the class `DynamicTTL`. `calculate(data, context)` returns a TTL in seconds.

    - Begin with the TTL of `data.type`: `user` 3600, `session` 1800, `analytics` 300, `config` 86400, any other type 600.
    - Halve it if `context.accessCount` is above 100. An old value would mislead many readers.
    - Double it if the data is older than one day. `data.createdAt` is a time as `Date.now()` gives it.

    `spread(ttl)` moves a TTL by chance, by at most a tenth, and returns whole seconds. Then keys that were stored together do not expire together.
  ar: |
    اكتب class باسم `DynamicTTL`. تعيد `calculate(data, context)` قيمة TTL بالثواني.

    - ابدأ بقيمة النوع `data.type`، وهي 3600 للنوع `user`، و1800 للنوع `session`، و300 للنوع `analytics`، و86400 للنوع `config`، و600 لأي نوع آخر.
    - اقسمها على اثنين إذا زاد `context.accessCount` على 100، فالقيمة القديمة تضلّل حينها قرّاء كثيرين.
    - ضاعفها إذا زاد عمر البيانات على يوم. الحقل `data.createdAt` وقت بصيغة `Date.now()`.

    تغيّر `spread(ttl)` القيمة عشوائيًا بما لا يزيد على عُشرها، وتعيد عددًا صحيحًا من الثواني. بذلك لا تنتهي معًا المفاتيح التي خُزّنت معًا.
steps:
  - id: code
    title: { en: The rules pass their tests, ar: تنجح القواعد في اختباراتها }
    how:
      en: Put the four types into a table. Look the type up, then apply each rule in an `if` of its own. Write `spread` last, with `Math.random()`.
      ar: ضع الأنواع الأربعة في جدول. ابحث عن النوع فيه، ثم طبّق كل قاعدة في `if` مستقلة. اكتب `spread` في النهاية باستخدام `Math.random()`.
    code: dynamic-ttl
    wrong:
      - part: base
        say:
          en: Fresh data that is rarely read must get exactly the TTL of its type.
          ar: البيانات الحديثة قليلة القراءة يجب أن تأخذ TTL نوعها بالضبط.
      - part: unknown
        say:
          en: Some unknown type does not get 600 seconds. Mind names such as constructor, which every plain object inherits.
          ar: أحد الأنواع المجهولة لا يأخذ 600 ثانية. انتبه إلى أسماء مثل constructor يرثها كل كائن عادي.
      - part: busy
        say:
          en: The rule for busy data is off. It begins above 100 reads.
          ar: شرط كثرة القراءة غير مضبوط. إنه يبدأ فوق 100 قراءة.
      - part: old
        say:
          en: The rule for old data is off. A day has 86400000 milliseconds, and both rules can apply at once.
          ar: شرط العمر غير مضبوط. في اليوم 86400000 ملّي ثانية، وقد تنطبق القاعدتان معًا.
      - part: spread
        say:
          en: spread must give whole seconds that differ from call to call, within a tenth of the TTL. Redis refuses a fraction.
          ar: يجب أن تعيد spread ثواني صحيحة تختلف من استدعاء إلى آخر، في حدود عُشر TTL. يرفض Redis الكسور.
    hints:
      - en: The age is `Date.now() - data.createdAt`, in milliseconds.
        ar: العمر هو `Date.now() - data.createdAt` بالملّي ثانية.
        costs: 5
      - en: A `Map` knows only the keys that you gave it. `table.get(type) ?? 600` covers every other type.
        ar: لا تعرف `Map` إلا المفاتيح التي أعطيتها. يغطي `table.get(type) ?? 600` كل نوع آخر.
        costs: 10
      - en: '`Math.round(ttl * (0.9 + Math.random() * 0.2))` spreads a TTL.'
        ar: يوزّع `Math.round(ttl * (0.9 + Math.random() * 0.2))` قيم TTL.
        costs: 20
solutions:
  - name: table
    passes: true
    do:
      - answer: code
        with: |
          const BASE = new Map([['user', 3600], ['session', 1800], ['analytics', 300], ['config', 86400]]);
          class DynamicTTL {
            calculate(data, context) {
              let ttl = BASE.get(data.type) ?? 600;
              if (context.accessCount > 100) ttl /= 2;
              if (Date.now() - data.createdAt > 86400000) ttl *= 2;
              return ttl;
            }
            spread(ttl) {
              return Math.round(ttl * (0.9 + Math.random() * 0.2));
            }
          }
  - name: fractions
    passes: false
    stops-at: code
    says: whole seconds
    do:
      - answer: code
        with: |
          const BASE = new Map([['user', 3600], ['session', 1800], ['analytics', 300], ['config', 86400]]);
          class DynamicTTL {
            calculate(data, context) {
              let ttl = BASE.get(data.type) ?? 600;
              if (context.accessCount > 100) ttl /= 2;
              if (Date.now() - data.createdAt > 86400000) ttl *= 2;
              return ttl;
            }
            spread(ttl) {
              return ttl * (0.9 + Math.random() * 0.2);
            }
          }
sources: ['redis docs: EXPIRE']
