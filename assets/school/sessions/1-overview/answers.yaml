# Written by `npm run examples -- 1`: what a class lab answered, with the ports of the course.

first-request: |-
  HTTP/1.1 200 OK
  Content-Type: application/json; charset=utf-8
  x-served-by: app-1
  {"productId":"product-00042","sku":"SKU-0000042","storeId":"store-134","category":"gr
balance: |-
  x-served-by: app-1
  x-served-by: app-2
  x-served-by: app-3
  x-served-by: app-1
  x-served-by: app-2
  x-served-by: app-3
first-query: |-
  almashooq-rs [primary] almashooq> db.products.findOne(
  ...   { productId: "product-00042" },
  ...   { _id: 0, name: 1, category: 1, stock: 1 }
  ... )
  { category: 'grocery', name: 'blue kettle 42', stock: 381 }
  almashooq-rs [primary] almashooq> db.products.countDocuments({ category: "books", stock: { $lt: 10 } })
  15
first-key: |-
  127.0.0.1:7000> SET lesson:offer "Green tea" EX 60
  -> Redirected to slot [5925] located at 127.0.0.1:7001
  OK
  127.0.0.1:7001> GET lesson:offer
  "Green tea"
  127.0.0.1:7001> TTL lesson:offer
  (integer) 60
  127.0.0.1:7001> DEL lesson:offer
  (integer) 1
  127.0.0.1:7001> GET lesson:offer
  (nil)
redis-roles: |-
  7000 master
  7001 master
  7002 master
  7003 slave
  7004 slave
  7005 slave
mongo-roles: |-
  almashooq-rs [primary] almashooq> rs.status().members.map((member) => member.name + " " + member.stateStr)
  [
    '127.0.0.1:27017 PRIMARY',
    '127.0.0.1:27018 SECONDARY',
    '127.0.0.1:27019 SECONDARY'
  ]
three-levels: |-
  127.0.0.1:3001 x-cache-level: database
  127.0.0.1:3001 x-cache-level: l1
  127.0.0.1:3002 x-cache-level: l2
shared-limit: "{ ownCounters: 20, sharedCounter: 5 }"
measure-shop: |-
  p50 1.4 ms | p95 19.0 ms | slowest 131.1 ms
  throughput 183 requests/s
  error rate 0 % | hit rate 90 %
nines: |-
  one of each:       129.5 minutes
  one load balancer: 43.3 minutes
  two of each:       0.1 minutes
health: |-
  127.0.0.1:3001 {"status":"ok","name":"app-1","version":"1.0.0"
  127.0.0.1:3002 {"status":"ok","name":"app-2","version":"1.0.0"
  127.0.0.1:3003 {"status":"ok","name":"app-3","version":"1.0.0"
  127.0.0.1:3004 {"status":"ok","name":"app-4","version":"1.0.0"
