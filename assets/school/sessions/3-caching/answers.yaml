# Written by `npm run examples -- 3`: what a class lab answered, with the ports of the course.

stock: |-
  { stock: 0, from: 'L3' }
  { stock: 0, from: 'L1' }
  { stock: 0, from: 'L2' }
coupons: |-
  at once: 15
  later: undefined
  with a fallback: 0
recently-viewed: |-
  viewed tea -> tea
  viewed honey -> tea, honey
  viewed coffee -> tea, honey, coffee
  viewed tea -> honey, coffee, tea
  viewed dates -> coffee, tea, dates
policies: |-
  noeviction: 3041 refused, evicted_keys:0
  allkeys-lru: 0 refused, evicted_keys:3155
page-ttl: |-
  300
  60
  180
  120
  with jitter: 339 333 235
dependents: |-
  127.0.0.1:7000> SET lesson:{42}:page "Green tea, 12.50" EX 60
  -> Redirected to slot [8000] located at 127.0.0.1:7001
  OK
  127.0.0.1:7001> SET lesson:{42}:offer "Two for 25.00" EX 60
  OK
  127.0.0.1:7001> SADD lesson:{42}:used-by lesson:{42}:page lesson:{42}:offer
  (integer) 2
  127.0.0.1:7001> DEL lesson:{42}:*
  (integer) 0
  127.0.0.1:7001> SMEMBERS lesson:{42}:used-by
  1) "lesson:{42}:page"
  2) "lesson:{42}:offer"
  127.0.0.1:7001> DEL lesson:{42}:page lesson:{42}:offer lesson:{42}:used-by
  (integer) 3
waiting: |-
  [ 'TEA', 'HONEY', 'DATES' ] 305 ms
  [ 'TEA', 'HONEY', 'DATES' ] 102 ms
  caught: no such product
  this runs in either case
single-flight: |-
  each for itself: 100 calls
  single flight: 1 call
receipts: |-
  sending C
  sending B
  sending A
  sending E
  { sent: 3, bounced: 1 }
late-reader: |-
  without the check: { database: 12, cache: 10 }
  with the check:    { database: 12, cache: undefined }
hit-rates: |-
  L1:   60 %
  L2:   75 %
  both: 90 %
in-a-class: "{ available: 3, soldOut: 0 }"
lost-ttl: |-
  127.0.0.1:7000> SET lesson:price 10 EX 300
  OK
  127.0.0.1:7000> SET lesson:price 11 KEEPTTL
  OK
  127.0.0.1:7000> TTL lesson:price
  (integer) 300
  127.0.0.1:7000> SET lesson:price 12
  OK
  127.0.0.1:7000> TTL lesson:price
  (integer) -1
  127.0.0.1:7000> EXPIRE lesson:price 60
  (integer) 1
limiter: |-
  count 1
  count 2
  seconds left 60
lock: |-
  127.0.0.1:7000> SET lesson:lock app-1 NX EX 10
  -> Redirected to slot [9441] located at 127.0.0.1:7001
  OK
  127.0.0.1:7001> SET lesson:lock app-2 NX EX 10
  (nil)
  127.0.0.1:7001> GET lesson:lock
  "app-1"
batch: |-
  almashooq-rs [primary] almashooq> db.products.find(
  ...   { productId: { $in: ["product-00001", "product-00002", "product-00003"] } },
  ...   { _id: 0, productId: 1, name: 1 }
  ... )
  [
    { productId: 'product-00001', name: 'classic tea 1' },
    { productId: 'product-00002', name: 'modern charger 2' },
    { productId: 'product-00003', name: 'large basket 3' }
  ]
