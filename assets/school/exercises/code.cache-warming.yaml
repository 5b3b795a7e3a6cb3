exercise: code.cache-warming
session: 3
number: 3
title: { en: Warm the cache before the users come, ar: تسخين الـ cache قبل وصول المستخدمين }
minutes: 20
goal:
  en: |
    Write the class `CacheWarmer`. Its `warm()` fills an empty cache, and resolves when all is stored.

    - `db.list()` names the items. Take those that are `critical` or have more than 1000 `views`.
    - Load critical items first. Within each group, begin with the most views.
    - Run 2 to 4 calls of `db.load(id)` at once.
    - Store each item as `item:<id>`. Give each a TTL of its own, in whole seconds from 3240 to 3960.
    - A load may fail. Go on, and return the counts `{ warmed, failed }`.
  ar: |
    اكتب class باسم `CacheWarmer`. تملأ دالته `warm()` الـ cache الفارغ، ولا تنتهي إلا بعد تخزين كل شيء.

    - تسرد `db.list()` العناصر. خذ منها ما كان `critical` أو زادت مشاهداته `views` على 1000.
    - حمّل العناصر الحرجة أولًا، وابدأ في كل فئة بالأكثر مشاهدة.
    - نفّذ من استدعاءين إلى أربعة للدالة `db.load(id)` في وقت واحد.
    - خزّن كل عنصر باسم `item:<id>`، وأعطه TTL خاصًا به، عددًا صحيحًا من الثواني بين 3240 و3960.
    - قد يفشل تحميل. تابع، وأعد العددين `{ warmed, failed }`.
steps:
  - id: code
    title: { en: The warmer passes its tests, ar: ينجح التسخين في اختباراته }
    how:
      en: Filter and sort the list into a queue. Write one async worker that takes items from the queue until it is empty. Start four workers, and wait for all of them.
      ar: صفِّ القائمة ورتّبها في طابور. اكتب عاملًا واحدًا بصيغة async يأخذ العناصر من الطابور حتى يفرغ. شغّل أربعة عمّال وانتظرهم جميعًا.
    code: cache-warming
    wrong:
      - part: chooses
        say:
          en: When warm ends, the cache does not hold exactly the critical and popular items. Check the filter, and wait for each set.
          ar: عند انتهاء warm لا يحمل الـ cache العناصر الحرجة والشائعة بالضبط. راجع شرط التصفية، وانتظر كل set.
      - part: order
        say:
          en: The loads begin in the wrong order. If warming is cut short, the important items must already be there.
          ar: تبدأ التحميلات بترتيب خاطئ. إذا انقطع التسخين فيجب أن تكون العناصر المهمة قد وصلت.
      - part: gentle
        say:
          en: Keep 2 to 4 loads running. All at once flood the database, and one by one takes too long.
          ar: أبقِ من تحميلين إلى أربعة قيد التنفيذ. تنفيذها كلها معًا يغرق قاعدة البيانات، وتنفيذها واحدًا واحدًا يطول.
      - part: failure
        say:
          en: A failed load must be counted, and must not stop the others.
          ar: يجب أن يُحسب التحميل الفاشل، وألا يوقف البقية.
      - part: expiry
        say:
          en: Each key needs a TTL of its own, near one hour. Otherwise the whole cache turns cold in the same second.
          ar: يحتاج كل مفتاح إلى TTL خاص به يقارب الساعة، وإلا برد الـ cache كله في الثانية نفسها.
    hints:
      - en: '`sort((a, b) => b.critical - a.critical || b.views - a.views)` gives the order.'
        ar: يعطيك `sort((a, b) => b.critical - a.critical || b.views - a.views)` الترتيب المطلوب.
        costs: 5
      - en: Put `try` and `catch` around one item, inside the loop.
        ar: ضع `try` و`catch` حول العنصر الواحد، داخل الحلقة.
        costs: 10
      - en: A worker loops `while (queue.length > 0)` and takes `queue.shift()`. Then `await Promise.all([work(), work(), work(), work()])`.
        ar: يدور العامل في `while (queue.length > 0)` ويأخذ `queue.shift()`. بعدها اكتب `await Promise.all([work(), work(), work(), work()])`.
        costs: 20
solutions:
  - name: four-workers
    passes: true
    do:
      - answer: code
        with: |
          class CacheWarmer {
            constructor(db, cache) {
              this.db = db;
              this.cache = cache;
            }
            async warm() {
              const queue = (await this.db.list())
                .filter((item) => item.critical || item.views > 1000)
                .sort((a, b) => b.critical - a.critical || b.views - a.views);
              const counts = { warmed: 0, failed: 0 };
              const warmOne = async ({ id }) => {
                try {
                  await this.cache.set('item:' + id, await this.db.load(id), 3240 + Math.floor(Math.random() * 721));
                  counts.warmed += 1;
                } catch {
                  counts.failed += 1;
                }
              };
              const work = async () => {
                while (queue.length > 0) await warmOne(queue.shift());
              };
              await Promise.all([work(), work(), work(), work()]);
              return counts;
            }
          }
  - name: all-at-once
    passes: false
    stops-at: code
    says: flood the database
    do:
      - answer: code
        with: |
          class CacheWarmer {
            constructor(db, cache) {
              this.db = db;
              this.cache = cache;
            }
            async warm() {
              const queue = (await this.db.list())
                .filter((item) => item.critical || item.views > 1000)
                .sort((a, b) => b.critical - a.critical || b.views - a.views);
              const counts = { warmed: 0, failed: 0 };
              const warmOne = async ({ id }) => {
                try {
                  await this.cache.set('item:' + id, await this.db.load(id), 3240 + Math.floor(Math.random() * 721));
                  counts.warmed += 1;
                } catch {
                  counts.failed += 1;
                }
              };
              await Promise.all(queue.map(warmOne));
              return counts;
            }
          }
sources: ['MDN: Promise.all']
