# Written by `npm run examples -- 7`: what a class lab answered, with the ports of the course.

who-serves: |2-
        2 x-served-by: app-1
        2 x-served-by: app-2
        2 x-served-by: app-3
        2 x-served-by: app-4
retry: |-
  GET
  HTTP/1.1 200 OK
  X-Tried: 127.0.0.1:8088, 127.0.0.1:3001
  POST
  HTTP/1.1 502 Bad Gateway
  X-Tried: 127.0.0.1:8088
mark-down: |-
  x-served-by: app-1
  x-served-by: app-2
  x-served-by: app-1
  x-served-by: app-2
  Draining app-1
  x-served-by: app-2
  x-served-by: app-2
  x-served-by: app-2
  x-served-by: app-2
two-endings: |-
  abrupt: connection lost
  graceful: order saved
health: |-
  status:ok name:app-1 version:1.0.0 open:0
  status:ok name:app-2 version:1.0.0 open:0
  status:ok name:app-3 version:1.0.0 open:0
  status:ok name:app-4 version:1.0.0 open:0
rename-field: |-
  almashooq-rs [primary] almashooq> const people = db.lesson_customers
  almashooq-rs [primary] almashooq> people.insertMany([{ _id: 1, phone: '0501' }, { _id: 2, phone: '0502' }]).acknowledged
  true
  almashooq-rs [primary] almashooq> people.updateOne({ _id: 1 }, { $rename: { phone: 'mobile' } }).modifiedCount
  1
  almashooq-rs [primary] almashooq> people.updateOne({ _id: 2 }, [{ $set: { mobile: '$phone' } }]).modifiedCount
  1
  almashooq-rs [primary] almashooq> people.find().toArray().map((c) => `${c._id}: old reads ${c.phone}, new ${c.mobile}`)
  [ '1: old reads undefined, new 0501', '2: old reads 0502, new 0502' ]
canary: |2-
       18 requests with status 200
        2 requests with status 500
hide-index: |-
  almashooq-rs [primary] almashooq> db.lesson_items.createIndex({ sku: 1 })
  sku_1
  almashooq-rs [primary] almashooq> function stageWhen(hidden) {
  ...   db.runCommand({ collMod: 'lesson_items', index: { name: 'sku_1', hidden } })
  ...   const plan = db.lesson_items.find({ sku: 'A7' }).explain().queryPlanner.winningPlan
  ...   return (plan.inputStage ?? plan).stage
  ... }
  [Function: stageWhen]
  almashooq-rs [primary] almashooq> stageWhen(true)
  COLLSCAN
  almashooq-rs [primary] almashooq> stageWhen(false)
  IXSCAN
rewrite: |-
  OK
  server: maxmemory_human:128.00M
  file: maxmemory 64mb
  OK
  file: maxmemory 128mb
