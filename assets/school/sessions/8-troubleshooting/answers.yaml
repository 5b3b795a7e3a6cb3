# Written by `npm run examples -- 8`: what a class lab answered, with the ports of the course.

layers: |-
  through nginx    22.4 ms
  app-1 directly   25.7 ms
  Redis ping       0.4 ms
  MongoDB ping     3.0 ms
hot-key: |-
  300 keys: [ 91, 106, 103 ]
  one key:  [ 0, 300, 0 ]
blocked-ping: |-
  PING waited 102 ms
  slow log: 100 ms eval
scan-step: |-
  127.0.0.1:7000> SCAN 0 MATCH lesson:rare:* COUNT 100
  1) "1744"
  2) (empty array)
leaking-client: |-
  {
    'report-worker': 30,
    'app-1': 4,
    '{shop}:cmVjZWlwdHM=': 4,
    'app-2': 3,
    'app-4': 1,
    'app-3': 1
  }
explain: |-
  almashooq-rs [primary] almashooq> function cost(cursor) {
  ...   const stats = cursor.explain('executionStats').executionStats
  ...   return { returned: stats.nReturned, examined: stats.totalDocsExamined }
  ... }
  [Function: cost]
  almashooq-rs [primary] almashooq> cost(db.orders.find({ customerId: 'customer-00349' }))
  { returned: 6, examined: 6 }
  almashooq-rs [primary] almashooq> cost(db.orders.find({ customerId: 'customer-00349' }).hint({ $natural: 1 }))
  { returned: 6, examined: 16800 }
kill-report: |-
  { opid: 140289, ns: 'almashooq.orders', planSummary: 'COLLSCAN' }
  The report ended with: Interrupted
both-sides: |-
  client: 0.51 ms for a PING
  server: 0.0019 ms for a PING
frozen-or-dead: |-
  running: PONG
  frozen: no response yet
  dead: Could not connect to Redis at 127.0.0.1:8088: Connection refused
cluster-check: |-
  [OK] 6830 keys in 3 masters.
  [OK] All nodes agree about slots configuration.
  >>> Check for open slots...
  >>> Check slots coverage...
  [OK] All 16384 slots covered.
nodes-conf: |-
  cdc2601c 127.0.0.1:7000@17000 myself,master 0-5460
  cd0e60cd 127.0.0.1:7001@17001 master 5461-10922
  9fd6962e 127.0.0.1:7002@17002 master 10923-16383
  ce066f21 127.0.0.1:7003@17003 slave 
  67f22269 127.0.0.1:7004@17004 slave 
  1275a72f 127.0.0.1:7005@17005 slave
esr-plans: |-
  almashooq-rs [primary] almashooq> const stages = (plan) => (plan ? [...stages(plan.inputStage), plan.stage] : [])
  almashooq-rs [primary] almashooq> function planWith(index, projection) {
  ...   db.lesson_sales.createIndex(index)
  ...   const query = db.lesson_sales.find({ status: 'paid', total: { $gt: 10 } }, projection)
  ...   return stages(query.sort({ date: 1 }).hint(index).explain().queryPlanner.winningPlan)
  ... }
  [Function: planWith]
  almashooq-rs [primary] almashooq> planWith({ status: 1, total: 1, date: 1 })
  [ 'IXSCAN', 'SORT', 'FETCH' ]
  almashooq-rs [primary] almashooq> planWith({ status: 1, date: 1, total: 1 })
  [ 'IXSCAN', 'FETCH' ]
  almashooq-rs [primary] almashooq> planWith({ status: 1, date: 1, total: 1 }, { _id: 0, date: 1, total: 1 })
  [ 'IXSCAN', 'PROJECTION_COVERED' ]
skip-or-range: |-
  almashooq-rs [primary] almashooq> function keysExamined(cursor) {
  ...   const page = cursor.sort({ orderNumber: 1 }).limit(20)
  ...   return page.explain('executionStats').executionStats.totalKeysExamined
  ... }
  [Function: keysExamined]
  almashooq-rs [primary] almashooq> keysExamined(db.orders.find().skip(10000))
  10020
  almashooq-rs [primary] almashooq> keysExamined(db.orders.find({ orderNumber: { $gt: 'order-009999' } }))
  20
