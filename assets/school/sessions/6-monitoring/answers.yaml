# Written by `npm run examples -- 6`: what a class lab answered, with the ports of the course.

probe: |-
  200  0.002630 s  /health
  200  0.003279 s  /index.html
  200  0.089605 s  /api/customers/customer-00349/orders
mean-and-p95: |-
  mean: 109 ms
  p50: 10 ms
  p95: 1000 ms
  mean of the two p95: 505 ms
summarize: |-
  {
    p95Ms: 23,
    requestsPerSecond: 174,
    hitRate: 90,
    errorRate: 0,
    availability: 100
  }
budget: |-
  99 %: 432.0 minutes, 2160 elections
  99.9 %: 43.2 minutes, 216 elections
  99.99 %: 4.3 minutes, 21 elections
info: |-
  connected_clients:15
  maxclients:10000
  used_memory_human:3.94M
  used_memory_rss_human:14.52M
  maxmemory_human:64.00M
  expired_keys:47
  evicted_keys:0
  keyspace_hits:831
  keyspace_misses:2220
hit-rate: "{ hits: 3, misses: 1, hitRate: 75 }"
lag: |-
  almashooq-rs [primary] almashooq> const members = rs.status().members
  almashooq-rs [primary] almashooq> const primary = members.find((m) => m.stateStr === 'PRIMARY')
  almashooq-rs [primary] almashooq> members.map((m) =>
  ...   `${m.name} ${m.stateStr}, lag ${(primary.optimeDate - m.optimeDate) / 1000} s`)
  [
    '127.0.0.1:27017 PRIMARY, lag 0 s',
    '127.0.0.1:27018 SECONDARY, lag 0 s',
    '127.0.0.1:27019 SECONDARY, lag 0 s'
  ]
oplog-entries: |-
  almashooq-rs [primary] almashooq> const oplog = db.getSiblingDB('local').oplog.rs
  almashooq-rs [primary] almashooq> const docs = Array.from({ length: 50 }, () => ({ price: 10 }))
  almashooq-rs [primary] almashooq> const inserted = db.lesson_prices.insertMany(docs)
  almashooq-rs [primary] almashooq> const start = oplog.find().sort({ $natural: -1 }).limit(1).toArray()[0].ts
  almashooq-rs [primary] almashooq> db.lesson_prices.updateMany({}, { $inc: { price: 1 } }).modifiedCount
  50
  almashooq-rs [primary] almashooq> oplog.countDocuments({ ts: { $gt: start }, ns: 'almashooq.lesson_prices', op: 'u' })
  50
two-refusals: |-
  With maxmemory 1:
  PONG
  "5"
  (error) OOM command not allowed when used memory > 'maxmemory'.
  With min-replicas-to-write 1:
  PONG
  "5"
  (error) NOREPLICAS Not enough good replicas to write.
  # Errorstats
  errorstat_NOREPLICAS:count=1
  errorstat_OOM:count=1
worst-node: |-
  memory in use, in % of the limit: [ 6, 6, 12 ]
  average: 8
  worst: 12
duration: |-
  at once: minute 2, minute 5, minute 7
  after 3 minutes: minute 9
share-or-count: |-
  noon { percent: 0.06, countFires: true, shareFires: false }
  night { percent: 100, countFires: false, shareFires: true }
