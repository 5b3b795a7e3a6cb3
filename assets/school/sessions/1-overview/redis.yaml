minutes: 8
lights: [redis-primaries]
title: { en: Redis holds the copies, ar: في Redis نسخ سريعة }
text:
  en: |
    **Redis** keeps its data in memory. It stores each **value** under a name, the **key**, and returns the value when you name the key. It has nothing to search or add up, so a read usually takes less than a millisecond, most of which is spent on the network. In exchange, you must know the key, and all data must fit into memory.

    That makes Redis a good **cache**: a store of copies that are cheaper to read than the original. The shop computes a page once from MongoDB, stores the result in Redis, and serves the next thousand visitors from there.

    A copy should not live for ever, because the original may change. A key can therefore have a **TTL** (time to live), after which Redis deletes it.

    ::picture life

    The client of Redis for the terminal is `redis-cli`. The example stores a value for 60 seconds, reads it, asks how long it has left, deletes it, and reads it again.

    ::example first-key

    `SET` replies `OK`, and `GET` returns the text. `TTL` counts the seconds down from 60. `DEL` returns the number of keys that it removed. After that, `GET` returns `(nil)`, which means that there is no such key. This is not an error. It tells the application to fetch the original.

    The colon in the name means nothing to Redis. It is a convention that keeps related keys together. If you see a line that begins with `Redirected`, the client was sent to the Redis server that is responsible for this key. Session 2 explains why.
  ar: |
    يحفظ **Redis** بياناته في الذاكرة. يخزّن كل **قيمة** تحت اسم هو **المفتاح**، ويعيدها حين تذكر مفتاحها. وليس عليه أن يبحث أو يجمع، فتستغرق القراءة عادة أقل من ملّي ثانية، يذهب معظمها في الشبكة. وفي المقابل عليك أن تعرف المفتاح، ويجب أن تتسع الذاكرة للبيانات كلها.

    ولهذا يصلح Redis أن يكون **cache**، أي مخزنًا لنسخ قراءتها أرخص من قراءة الأصل. يحسب المتجر الصفحة مرة واحدة من MongoDB، ويحفظ النتيجة في Redis، ثم يخدم منها الزوار الألف التالين.

    ولا ينبغي أن تبقى النسخة إلى الأبد، لأن الأصل قد يتغير. لذلك يمكن أن تكون للمفتاح مدة صلاحية، اسمها **TTL**، يحذفه Redis بعدها.

    ::picture life

    عميل Redis في الطرفية هو `redis-cli`. يخزّن المثال قيمة لمدة 60 ثانية، ويقرؤها، ويسأل كم بقي لها، ثم يحذفها ويقرؤها من جديد.

    ::example first-key

    يرد `SET` بكلمة `OK`، ويعيد `GET` النص. ويعدّ `TTL` الثواني تنازليًا من 60. ويعيد `DEL` عدد المفاتيح التي حذفها. وبعد ذلك يعيد `GET` القيمة `(nil)`، ومعناها أن المفتاح غير موجود. وهذا ليس خطأ، بل إشارة إلى التطبيق بأن يجلب الأصل.

    لا تعني النقطتان في الاسم شيئًا لـ Redis، وإنما هما عرف لتنظيم المفاتيح المترابطة. وإذا رأيت سطرًا يبدأ بكلمة `Redirected` فقد أُحيل العميل إلى خادم Redis المسؤول عن هذا المفتاح. وتشرح الجلسة 2 السبب.
mistake:
  en: |
    Expecting Redis to notice a change in MongoDB. The two know nothing of each other. A copy stays as it is until its TTL ends or the application deletes it.
  ar: |
    توقّع أن يلاحظ Redis تغييرًا في MongoDB. لا يعرف أحدهما شيئًا عن الآخر، وتبقى النسخة كما هي حتى تنتهي مدتها أو يحذفها التطبيق.
slides:
  - picture: life
    say:
      en: Redis keeps **values** in memory, each under a **key**. A copy must not live for ever, so Redis deletes it after its **TTL**.
      ar: يحفظ Redis **القيم** في الذاكرة، ولكل قيمة **مفتاح**. ولا ينبغي أن تدوم النسخة، فيحذفها بعد مدة **TTL**.
  - example: first-key
    title: { en: 'Store, read, delete', ar: احفظ واقرأ واحذف }
    say:
      en: '`(nil)` is not an error. It means that there is no such key, so the application fetches the original.'
      ar: الرد `(nil)` ليس خطأ. معناه أن المفتاح غير موجود، فيجلب التطبيق الأصل.
notes:
  en: |
    Compare MongoDB to the warehouse and Redis to the shelf beside the checkout. Let the class predict each reply before you run the example. Ask what is lost when each of the two burns down: speed with Redis, and the business with MongoDB.
  ar: |
    شبّه MongoDB بالمستودع وRedis بالرف المجاور لصندوق الدفع. دع المتدربين يتوقعون كل رد قبل تنفيذ المثال. واسأل: ماذا نخسر إذا احترق كل منهما؟ مع Redis نخسر السرعة، ومع MongoDB نخسر العمل كله.
pictures:
  life:
    caption: { en: The life of a key with a TTL of 60 seconds., ar: عمر مفتاح مدة صلاحيته 60 ثانية. }
    bars:
      - label: { en: After SET, ar: بعد SET }
        parts:
          - { size: 60, say: { en: GET returns the value, ar: يعيد GET القيمة }, tone: good }
          - { size: 30, say: { en: The key is gone, ar: زال المفتاح }, tone: muted }
examples:
  first-key:
    redis: |
      SET lesson:offer "Green tea" EX 60
      GET lesson:offer
      TTL lesson:offer
      DEL lesson:offer
      GET lesson:offer
    expect: ['^"Green tea"', '\(integer\) (60|5\d)', '\(nil\)']
