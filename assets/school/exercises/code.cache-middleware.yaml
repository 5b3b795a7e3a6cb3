exercise: code.cache-middleware
session: 3
number: 4
title: { en: 'Project: a cache with three levels', ar: 'مشروع: cache بثلاثة مستويات' }
minutes: 35
goal:
  en: |
    Write the class `CacheMiddleware`. The tests give it a simulated Redis and database that take time to answer.

    - `get(key)` asks memory, then Redis, then the database. It stores the value in the levels that missed.
    - A value lives for `ttlOf(key)` seconds, in Redis and in memory.
    - `invalidate(key)` removes the key from both. A read that is under way must not bring the old value back.
    - Readers that miss the same key at once share one load. If it fails, they get the error, and the next reader tries again.
    - `metrics()` returns how many reads each level answered: `{ memory, redis, db }`.
  ar: |
    اكتب class باسم `CacheMiddleware`. تعطيه الاختبارات محاكاة لخادم Redis ولقاعدة بيانات يستغرقان وقتًا في الإجابة.

    - تسأل `get(key)` الذاكرة ثم Redis ثم قاعدة البيانات، وتخزّن القيمة في المستويات التي لم تجدها فيها.
    - تعيش القيمة `ttlOf(key)` ثانية، في Redis وفي الذاكرة.
    - تحذف `invalidate(key)` المفتاح من المستويين. ويجب ألا تعيد قراءةٌ جارية القيمة القديمة.
    - القرّاء الذين يطلبون المفتاح الغائب نفسه معًا يشتركون في تحميل واحد. إذا فشل وصلهم الخطأ، وحاول القارئ التالي من جديد.
    - تعيد `metrics()` عدد القراءات التي أجاب عنها كل مستوى: `{ memory, redis, db }`.
steps:
  - id: code
    title: { en: The middleware passes its tests, ar: ينجح المشروع في اختباراته }
    how:
      en: Work through the tests from the top, one at a time. Keep `{ value, endsMs }` in memory. For the last two tests, keep a second Map with the running load of each key.
      ar: اعمل على الاختبارات من الأعلى، واحدًا بعد الآخر. احفظ في الذاكرة `{ value, endsMs }`. وللاختبارين الأخيرين أضف Map ثانية فيها التحميل الجاري لكل مفتاح.
    code: cache-middleware
    wrong:
      - part: levels
        say:
          en: A read does not yet take the right way. Ask each level in turn, fill those that missed, and treat 0 as a value.
          ar: لا تسلك القراءة الطريق الصحيح بعد. اسأل المستويات بالترتيب، واملأ ما لم تجد القيمة فيه، وعامل الصفر على أنه قيمة.
      - part: invalidation
        say:
          en: invalidate must remove this one key, from memory and from Redis.
          ar: يجب أن تحذف invalidate هذا المفتاح وحده، من الذاكرة ومن Redis.
      - part: ttl
        say:
          en: A value must live for its TTL in both caches. Memory forgets nothing by itself.
          ar: يجب أن تعيش القيمة مدة TTL في المستويين. الذاكرة لا تنسى شيئًا من تلقاء نفسها.
      - part: metrics
        say:
          en: The counters are off. Count each read once, at the level that answered it.
          ar: العدّادات غير مضبوطة. احسب كل قراءة مرة واحدة، عند المستوى الذي أجاب عنها.
      - part: single-flight
        say:
          en: Readers of one key must share one load, and a load that has ended must be forgotten.
          ar: يجب أن يشترك قرّاء المفتاح الواحد في تحميل واحد، وأن يُنسى التحميل بعد انتهائه.
      - part: race
        say:
          en: A read that began before invalidate put the old value back. It stays there for a whole TTL.
          ar: قراءة بدأت قبل invalidate أعادت القيمة القديمة، وستبقى مدة TTL كاملة.
    hints:
      - en: Redis answers `null` for a missing key. Compare with `null`, because `if (value)` takes 0 for a miss.
        ar: يجيب Redis بالقيمة `null` عن المفتاح الغائب. قارن بالقيمة `null`، لأن `if (value)` يعدّ الصفر miss.
        costs: 5
      - en: Put the promise of a load into a Map before you wait for it. The next reader returns that promise. Remove it in `finally`.
        ar: ضع promise التحميل في Map قبل أن تنتظره، فيعيده القارئ التالي كما هو. احذفه في `finally`.
        costs: 10
      - en: Let `invalidate` remove the running load from that Map too. A load stores its value only if it is still the one in the Map.
        ar: اجعل `invalidate` تحذف التحميل الجاري من تلك Map أيضًا. ولا يخزّن التحميل قيمته إلا إذا كان ما يزال هو الموجود فيها.
        costs: 20
solutions:
  - name: one-load
    passes: true
    do:
      - answer: code
        with: |
          class CacheMiddleware {
            constructor({ redis, db, ttlOf }) {
              Object.assign(this, { redis, db, ttlOf });
              this.memory = new Map();
              this.loads = new Map();
              this.counts = { memory: 0, redis: 0, db: 0 };
            }
            async get(key) {
              const held = this.memory.get(key);
              if (held && held.endsMs > Date.now()) {
                this.counts.memory += 1;
                return held.value;
              }
              if (!this.loads.has(key)) {
                const isCurrent = () => this.loads.get(key) === running;
                const running = this.load(key, isCurrent).finally(() => isCurrent() && this.loads.delete(key));
                this.loads.set(key, running);
              }
              return this.loads.get(key);
            }
            async load(key, isCurrent) {
              let value = await this.redis.get(key);
              const level = value === null ? 'db' : 'redis';
              if (level === 'db') value = await this.db.get(key);
              this.counts[level] += 1;
              if (!isCurrent()) return value;
              this.memory.set(key, { value, endsMs: Date.now() + this.ttlOf(key) * 1000 });
              if (level === 'db') await this.redis.set(key, value, this.ttlOf(key));
              return value;
            }
            async invalidate(key) {
              this.loads.delete(key);
              await this.redis.del(key);
              // Again: a read may have found the old value in Redis meanwhile.
              this.loads.delete(key);
              this.memory.delete(key);
            }
            metrics() {
              return { ...this.counts };
            }
          }
  - name: old-value-returns
    passes: false
    stops-at: code
    says: old value back
    do:
      - answer: code
        with: |
          class CacheMiddleware {
            constructor({ redis, db, ttlOf }) {
              Object.assign(this, { redis, db, ttlOf });
              this.memory = new Map();
              this.loads = new Map();
              this.counts = { memory: 0, redis: 0, db: 0 };
            }
            async get(key) {
              const held = this.memory.get(key);
              if (held && held.endsMs > Date.now()) {
                this.counts.memory += 1;
                return held.value;
              }
              if (!this.loads.has(key)) {
                const isCurrent = () => this.loads.get(key) === running;
                const running = this.load(key).finally(() => isCurrent() && this.loads.delete(key));
                this.loads.set(key, running);
              }
              return this.loads.get(key);
            }
            async load(key) {
              let value = await this.redis.get(key);
              const level = value === null ? 'db' : 'redis';
              if (level === 'db') value = await this.db.get(key);
              this.counts[level] += 1;
              this.memory.set(key, { value, endsMs: Date.now() + this.ttlOf(key) * 1000 });
              if (level === 'db') await this.redis.set(key, value, this.ttlOf(key));
              return value;
            }
            async invalidate(key) {
              this.loads.delete(key);
              await this.redis.del(key);
              // Again: a read may have found the old value in Redis meanwhile.
              this.loads.delete(key);
              this.memory.delete(key);
            }
            metrics() {
              return { ...this.counts };
            }
          }
sources: ['redis docs: SET', 'Nishtala and others: Scaling Memcache at Facebook, stale sets and thundering herds']
