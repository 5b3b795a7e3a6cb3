exercise: practical
title: { en: The practical exam, ar: الامتحان العملي }
minutes: 120
timed: true
lab: { shape: empty }
# Else the Overview would lead with MongoDB, which this exercise does not use.
faults:
  - { runbook: mongo.initiate, with: { name: almashooq-rs, servers: 'mongo-1, mongo-2, mongo-3' } }
goal:
  en: |
    Build a cache that can be run in production, from the six empty Redis nodes at `{redis-1.address}`, `{redis-2.address}`, `{redis-3.address}`, `{redis-4.address}`, `{redis-5.address}` and `{redis-6.address}`. Marsad grades the steps below in their order, and each counts the same. You may give up a step, and go on without its points.

    Also write a runbook for your failover, and prepare a short presentation. The trainer grades these two and your code.
  ar: |
    ابنِ cache يصلح للإنتاج من عقد Redis الست الفارغة على `{redis-1.address}` و`{redis-2.address}` و`{redis-3.address}` و`{redis-4.address}` و`{redis-5.address}` و`{redis-6.address}`. يقيّم مرصد الخطوات التالية بترتيبها، ولكل منها الوزن نفسه. ويمكنك التخلي عن خطوة والمتابعة دون نقاطها.

    اكتب أيضًا runbook لعملية failover، وحضّر عرضًا قصيرًا. يقيّم المدرّب هذين مع الكود الذي كتبته.
steps:
  - id: cluster
    title:
      {
        en: Three primaries with a replica each serve all slots,
        ar: ثلاث عقد primary لكل منها عقدة replica تخدم كل slots,
      }
    check:
      - { reading: redis.slots.covered, is: 16384 }
      - { reading: redis.primaries, is: 3 }
      - { reading: redis.primaries.alone, is: 0 }
    within: 10 s
    wrong:
      - when: [{ reading: redis.slots.covered, is: 16384 }, { reading: redis.primaries.alone, above: 0 }]
        say:
          en: The cluster serves, but a primary has no replica.
          ar: يخدم cluster، لكن إحدى عقد primary بلا عقدة replica.
  - id: eviction
    title: { en: Every node has a memory limit and may evict any key, ar: لكل عقدة حد للذاكرة ويجوز لها إخراج أي مفتاح }
    check:
      - { reading: redis.config, of: maxmemory-policy, one-of: [allkeys-lru, allkeys-lfu] }
      - { reading: redis.config, of: maxmemory, is-not: '0' }
      - { reading: redis.config, of: maxmemory, is-not: mixed }
    wrong:
      - when: { reading: redis.config, of: maxmemory-policy, is: mixed }
        say:
          en: The nodes have different policies. A replica needs the same settings, because it may become the primary.
          ar: سياسات العقد مختلفة. تحتاج عقدة replica إلى الإعدادات نفسها، فقد تصير عقدة primary.
      - when:
          [
            { reading: redis.config, of: maxmemory-policy, one-of: [allkeys-lru, allkeys-lfu] },
            { reading: redis.config, of: maxmemory, is: '0' },
          ]
        say:
          en: The policy is set, but there is no memory limit. Without one, Redis never evicts.
          ar: السياسة مضبوطة، لكن لا حد للذاكرة. ومن دونه لا يُخرج Redis أي مفتاح.
  - id: monitoring
    title:
      { en: Quiet alert rules watch the memory and the response time, ar: قواعد تنبيه ساكتة تراقب الذاكرة وزمن الرد }
    check:
      - { reading: alerts.rules, of: redis.usedMemoryBytes, at-least: 1 }
      - { reading: alerts.rules, of: redis.answerMs, at-least: 1 }
      - { reading: alerts.firing, is: 0 }
    for: 5 s
    wrong:
      - when: { reading: alerts.firing, above: 0 }
        say:
          en: A rule fires although nothing is broken.
          ar: تنطلق قاعدة ولا عطل في شيء.
  - id: failover
    title:
      {
        en: 'A replica takes over from its primary ({old}), and all nodes serve',
        ar: 'تحل عقدة replica محل عقدة primary ({old}) وكل العقد تخدم',
      }
    first:
      - pick: { old: redis-primary, heir: replica-of old }
    check:
      - { reading: redis.role, of: '{heir.address}', is: primary }
      - { reading: redis.nodes.down, is: 0 }
      - { reading: redis.primaries.alone, is: 0 }
    within: 15 s
  - id: middleware
    title: { en: The cache middleware passes its tests, ar: تنجح طبقة الـ cache الوسيطة في اختباراتها }
    code: cache-middleware
solutions:
  - name: without-a-limit
    passes: false
    stops-at: eviction
    says: no memory limit
    do:
      - runbook: redis.create-cluster
        with: { servers: 'redis-1, redis-2, redis-3, redis-4, redis-5, redis-6', replicas: 1 }
      - { runbook: redis.configure, with: { setting: maxmemory, value: '0' } }
      - { runbook: redis.configure, with: { setting: maxmemory-policy, value: allkeys-lru } }
  - name: complete
    passes: true
    do:
      - runbook: redis.create-cluster
        with: { servers: 'redis-1, redis-2, redis-3, redis-4, redis-5, redis-6', replicas: 1 }
      - { runbook: redis.configure, with: { setting: maxmemory, value: 100mb } }
      - { runbook: redis.configure, with: { setting: maxmemory-policy, value: allkeys-lru } }
      - { act: alerts.rule, with: { figure: redis.usedMemoryBytes, side: above, limit: 80000000 } }
      - { act: alerts.rule, with: { figure: redis.answerMs, side: above, limit: 500 } }
      - { until: monitoring }
      - { runbook: redis.failover, with: { replica: '{heir}' } }
      - answer: middleware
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
