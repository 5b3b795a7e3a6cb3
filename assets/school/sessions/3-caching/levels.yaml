minutes: 7
lights: [apps, redis-primaries, mongo-primary]
title: { en: Three levels, ar: ثلاثة مستويات }
text:
  en: |
    In session 1 you watched a request pass through the levels of the cache. In this session you write them. Each level is larger and slower than the one before it.

    | Level | Where it is | Who sees it | Typical read | What limits it |
    | --- | --- | --- | --- | --- |
    | L1 | The memory of one application server | Only that server | Microseconds | A maximum size |
    | L2 | Redis | All servers | About 1 ms | The memory of the cluster |
    | L3 | MongoDB, the original | All servers | Milliseconds to seconds | The disk |

    A read tries the levels in this order, and on its way back it fills those that missed.

    ::picture fill

    The program does this for the stock of a product. It is JavaScript, as are the exercises. In all examples, `redis` and `db` are ready connections to the lab, and `sleep` waits for a number of milliseconds. `await` waits for the reply of a server, and a `Map` holds values by key. Redis stores text, so values pass through `JSON.stringify` on their way in and `JSON.parse` on their way out.

    ::example stock

    The first read goes to the database, and the second is answered from memory. We then empty the memory, as a restart would, and the third read finds the value in Redis.

    Look at how a miss is recognised. The product is sold out, so its stock is 0, and that is a perfectly good cached value. The code therefore asks the `Map` whether it **has** the key, and compares the reply of Redis with `null`.
  ar: |
    رأيت في الجلسة 1 طلبًا يمر بمستويات الـ cache، وفي هذه الجلسة تكتبها بنفسك. كل مستوى أكبر من سابقه وأبطأ.

    | المستوى | مكانه | من يراه | زمن القراءة المعتاد | ما يحدّه |
    | --- | --- | --- | --- | --- |
    | L1 | ذاكرة خادم تطبيق واحد | هذا الخادم وحده | ميكروثوانٍ | حجم أقصى |
    | L2 | Redis | كل الخوادم | نحو ملّي ثانية | ذاكرة الـ cluster |
    | L3 | MongoDB، وفيها الأصل | كل الخوادم | من ملّي ثوانٍ إلى ثوانٍ | القرص |

    تجرّب القراءة المستويات بهذا الترتيب، وتملأ في طريق عودتها المستويات التي لم تجد فيها القيمة.

    ::picture fill

    يطبّق البرنامج ذلك على مخزون منتج. وهو مكتوب بلغة JavaScript، كالتمارين. وفي كل الأمثلة يكون `redis` و`db` اتصالين جاهزين بالمختبر، وتنتظر `sleep` عددًا من الملّي ثواني. تنتظر `await` رد الخادم، ويحفظ `Map` القيم بمفاتيحها. ولأن Redis يخزّن نصوصًا، تمر القيمة بـ `JSON.stringify` عند حفظها وبـ `JSON.parse` عند قراءتها.

    ::example stock

    تذهب القراءة الأولى إلى قاعدة البيانات، ويأتي رد الثانية من الذاكرة. ثم نفرغ الذاكرة، كما يحدث عند إعادة التشغيل، فتجد القراءة الثالثة القيمة في Redis.

    لاحظ كيف يعرف الكود أن القيمة غير موجودة. لقد نفد المنتج، فمخزونه 0، وهذه قيمة محفوظة صحيحة تمامًا. لذلك يسأل الكود `Map` هل **عنده** المفتاح، ويقارن رد Redis بـ `null`.
mistake:
  en: |
    Writing `if (value) return value`. JavaScript treats `0`, `false` and an empty text as "no", so those values count as misses, and every read of a sold-out product goes to the database.
  ar: |
    كتابة `if (value) return value`. تعامل JavaScript القيم `0` و`false` والنص الفارغ على أنها «لا»، فتُحسب غير موجودة، وتذهب كل قراءة لمنتج نافد إلى قاعدة البيانات.
slides:
  - picture: fill
    say:
      en: "Each level is larger and slower than the one before: the server's memory, then Redis, then MongoDB."
      ar: 'كل مستوى أكبر وأبطأ مما قبله: ذاكرة الخادم، ثم Redis، ثم MongoDB.'
  - example: stock
    title: { en: Zero is not a miss, ar: الصفر ليس miss }
    say:
      en: A stock of 0 is a good cached value. Ask whether the key is there, and not whether its value is true.
      ar: المخزون 0 قيمة صالحة في الـ cache. اسأل عن وجود المفتاح، لا عن قيمته.
notes:
  en: |
    Walk through the function once for each of the three reads. Ask which of its lines would run on a second application server that asks for the same product: it misses in memory and hits in Redis. Ask what this L1 still lacks. It has neither an expiry nor a limit, and those are the next two pages.
  ar: |
    تتبّع الدالة مرة لكل قراءة من الثلاث. اسأل: ماذا يحدث في خادم تطبيق ثانٍ يطلب المنتج نفسه؟ لا يجده في ذاكرته ويجده في Redis. واسأل: ما الذي ينقص L1 هنا؟ ليس له مدة صلاحية ولا حد للحجم، وهما موضوع الصفحتين التاليتين.
pictures:
  fill:
    caption:
      {
        en: 'A read goes down until it finds the value, and fills the levels above.',
        ar: تنزل القراءة حتى تجد القيمة، ثم تملأ المستويات التي فوقها.,
      }
    sequence:
      actors: { code: { en: Your code, ar: الكود }, one: L1, two: L2, three: L3 }
      steps:
        - { from: code, to: one, say: miss, tone: warn }
        - { from: code, to: two, say: miss, tone: warn }
        - { from: code, to: three, say: { en: found, ar: وُجدت }, tone: good }
        - { from: code, to: two, say: { en: store, ar: حفظ }, dashed: true }
        - { from: code, to: one, say: { en: store, ar: حفظ }, dashed: true }
examples:
  stock:
    js: |
      const memory = new Map();

      async function stockOf(productId) {
        const key = 'lesson:stock:' + productId;
        if (memory.has(key)) return { stock: memory.get(key), from: 'L1' };

        const text = await redis.get(key);
        if (text !== null) {
          memory.set(key, JSON.parse(text));
          return { stock: memory.get(key), from: 'L2' };
        }
        const { stock } = await db.collection('products').findOne({ productId });
        await redis.set(key, JSON.stringify(stock), 'EX', 30);
        memory.set(key, stock);
        return { stock, from: 'L3' };
      }

      const { productId } = await db.collection('products').findOne({ stock: 0 });
      await redis.del('lesson:stock:' + productId);
      console.log(await stockOf(productId));
      console.log(await stockOf(productId));
      memory.clear();
      console.log(await stockOf(productId));
    expect: ["stock: 0, from: 'L3' }\\n.*'L1' }\\n.*'L2'"]
