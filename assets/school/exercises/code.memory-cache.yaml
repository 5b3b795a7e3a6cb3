exercise: code.memory-cache
session: 3
number: 1
title: { en: A cache in memory, ar: بناء cache في الذاكرة }
minutes: 20
goal:
  en: |
    Write the class `MemoryCache`. It holds at most `maxSize` entries. When a new key needs room, it drops the entry that was used least recently.

    - `get(key)` returns the value, or `undefined`.
    - `set(key, value)` stores a value, and `delete(key)` removes it.
    - `read(key, load)` returns the cached value. If the key is missing, it calls `load()`, stores the result and returns it.

    Each `get`, `set` and `read` counts as a use of its key.
  ar: |
    اكتب class باسم `MemoryCache` يتسع لعدد `maxSize` من العناصر على الأكثر. إذا احتاج مفتاح جديد إلى مكان، فاحذف العنصر الذي مضى على استخدامه أطول وقت.

    - تعيد `get(key)` القيمة، أو `undefined`.
    - تخزّن `set(key, value)` قيمة، وتحذفها `delete(key)`.
    - تعيد `read(key, load)` القيمة المخزّنة. وإذا لم يوجد المفتاح فتستدعي `load()` وتخزّن النتيجة وتعيدها.

    كل استدعاء من `get` و`set` و`read` يُعدّ استخدامًا لمفتاحه.
steps:
  - id: code
    title: { en: The cache passes its tests, ar: ينجح الـ cache في اختباراته }
    how:
      en: A `Map` remembers the order in which its keys came. Keep the oldest key first and the newest last. Write `get`, `set` and `delete`, run the tests, then write `read`.
      ar: تتذكر `Map` ترتيب وصول مفاتيحها. اجعل أقدم مفتاح في أولها وأحدثه في آخرها. اكتب `get` و`set` و`delete` وشغّل الاختبارات، ثم اكتب `read`.
    code: memory-cache
    wrong:
      - part: stores
        say:
          en: The cache does not yet give back what it was given. Begin with get, set and delete.
          ar: لا يعيد الـ cache بعدُ ما خُزّن فيه. ابدأ بالدوال get وset وdelete.
      - part: evicts
        say:
          en: The cache does not keep to maxSize. A new key in a full cache must push out the oldest one.
          ar: لا يلتزم الـ cache بالحد maxSize. يجب أن يُخرج المفتاح الجديد أقدم مفتاح عند الامتلاء.
      - part: recency
        say:
          en: The cache drops the entry that came first, even if it was just read. A get must make its key the newest.
          ar: يحذف الـ cache أول عنصر وصل، ولو قُرئ للتو. يجب أن تجعل get مفتاحها هو الأحدث.
      - part: overwrite
        say:
          en: Overwriting a key costs another entry its place. The cache does not grow then, and the key must become the newest.
          ar: الكتابة فوق مفتاح تُفقد عنصرًا آخر مكانه. عدد العناصر لا يزيد حينها، ويجب أن يصبح المفتاح هو الأحدث.
      - part: zero
        say:
          en: read does not serve every cached value. A cached 0 is a hit, so ask whether the key is there.
          ar: لا تقدّم read كل قيمة مخزّنة. الصفر المخزّن hit أيضًا، فاسأل عن وجود المفتاح.
    hints:
      - en: '`this.entries.keys().next().value` is the first key of the Map.'
        ar: أول مفتاح في Map هو `this.entries.keys().next().value`.
        costs: 5
      - en: To make a key the newest, delete it and set it again. Do that in `get` and in `set`.
        ar: لتجعل مفتاحًا هو الأحدث احذفه ثم أضفه من جديد. افعل ذلك في `get` وفي `set`.
        costs: 10
      - en: In `set`, store first, and drop the first key only if `size > maxSize`. In `read`, ask `this.entries.has(key)`.
        ar: في `set` خزّن أولًا، ولا تحذف أول مفتاح إلا إذا تحقق `size > maxSize`. وفي `read` اسأل `this.entries.has(key)`.
        costs: 20
solutions:
  - name: map-order
    passes: true
    do:
      - answer: code
        with: |
          class MemoryCache {
            constructor(maxSize) {
              this.maxSize = maxSize;
              this.entries = new Map();
            }
            get(key) {
              if (!this.entries.has(key)) return undefined;
              const value = this.entries.get(key);
              this.entries.delete(key);
              this.entries.set(key, value);
              return value;
            }
            set(key, value) {
              this.entries.delete(key);
              this.entries.set(key, value);
              if (this.entries.size > this.maxSize) this.delete(this.entries.keys().next().value);
            }
            delete(key) {
              this.entries.delete(key);
            }
            read(key, load) {
              if (!this.entries.has(key)) this.set(key, load());
              return this.get(key);
            }
          }
  - name: overwrite-evicts
    passes: false
    stops-at: code
    says: Overwriting a key
    do:
      - answer: code
        with: |
          class MemoryCache {
            constructor(maxSize) {
              this.maxSize = maxSize;
              this.entries = new Map();
            }
            get(key) {
              if (!this.entries.has(key)) return undefined;
              const value = this.entries.get(key);
              this.entries.delete(key);
              this.entries.set(key, value);
              return value;
            }
            set(key, value) {
              if (this.entries.size >= this.maxSize) this.delete(this.entries.keys().next().value);
              this.entries.set(key, value);
            }
            delete(key) {
              this.entries.delete(key);
            }
            read(key, load) {
              if (!this.entries.has(key)) this.set(key, load());
              return this.get(key);
            }
          }
  - name: zero-is-a-miss
    passes: false
    stops-at: code
    says: A cached 0
    do:
      - answer: code
        with: |
          class MemoryCache {
            constructor(maxSize) {
              this.maxSize = maxSize;
              this.entries = new Map();
            }
            get(key) {
              if (!this.entries.has(key)) return undefined;
              const value = this.entries.get(key);
              this.entries.delete(key);
              this.entries.set(key, value);
              return value;
            }
            set(key, value) {
              this.entries.delete(key);
              this.entries.set(key, value);
              if (this.entries.size > this.maxSize) this.delete(this.entries.keys().next().value);
            }
            delete(key) {
              this.entries.delete(key);
            }
            read(key, load) {
              if (!this.get(key)) this.set(key, load());
              return this.get(key);
            }
          }
sources: ['MDN: Map, insertion order']
