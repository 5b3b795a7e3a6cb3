# Written by `npm run examples -- 2`: what a class lab answered, with the ports of the course.

cart: |-
  127.0.0.1:7000> HSET lesson:basket tea 1 honey 2
  -> Redirected to slot [12057] located at 127.0.0.1:7002
  (integer) 2
  127.0.0.1:7002> HINCRBY lesson:basket tea 3
  (integer) 4
  127.0.0.1:7002> HGETALL lesson:basket
  1) "tea"
  2) "4"
  3) "honey"
  4) "2"
  127.0.0.1:7002> GET lesson:basket
  (error) WRONGTYPE Operation against a key holding the wrong kind of value
moved: |-
  127.0.0.1:7000> CLUSTER KEYSLOT lesson:tea
  (integer) 935
  127.0.0.1:7000> CLUSTER KEYSLOT lesson:note
  (integer) 12963
  127.0.0.1:7000> GET lesson:note
  (error) MOVED 12963 127.0.0.1:7002
tags: |-
  127.0.0.1:7000> MGET lesson:cart:7 lesson:user:7
  (error) CROSSSLOT Keys in request don't hash to the same slot
  127.0.0.1:7000> MSET lesson:cart:{7} "2 items" lesson:user:{7} Salma
  OK
  127.0.0.1:7000> MGET lesson:cart:{7} lesson:user:{7}
  1) "2 items"
  2) "Salma"
pipeline: |-
  one by one: 44 ms
  pipeline:   12 ms
  200 replies
transaction: |-
  127.0.0.1:7000> SET lesson:views 0 EX 60
  OK
  127.0.0.1:7000> MULTI
  OK
  127.0.0.1:7000(TX)> INCR lesson:views
  QUEUED
  127.0.0.1:7000(TX)> LPUSH lesson:views oops
  QUEUED
  127.0.0.1:7000(TX)> INCR lesson:views
  QUEUED
  127.0.0.1:7000(TX)> EXEC
  1) (integer) 1
  2) (error) WRONGTYPE Operation against a key holding the wrong kind of value
  3) (integer) 2
role: |-
  127.0.0.1:7003> ROLE
  1) "slave"
  2) "127.0.0.1"
  3) (integer) 7000
  4) "connected"
  5) (integer) 647685
create-cluster: |-
  Master[0] -> Slots 0 - 5460
  Master[1] -> Slots 5461 - 10922
  Master[2] -> Slots 10923 - 16383
  Adding replica 127.0.0.1:7004 to 127.0.0.1:7000
  Adding replica 127.0.0.1:7005 to 127.0.0.1:7001
  Adding replica 127.0.0.1:7003 to 127.0.0.1:7002
  [OK] All nodes agree about slots configuration.
  [OK] All 16384 slots covered.
cluster-info: |-
  cluster_state:ok
  cluster_slots_assigned:16384
  cluster_slots_ok:16384
  cluster_slots_pfail:0
  cluster_slots_fail:0
  cluster_known_nodes:6
  cluster_size:3
cluster-nodes: |-
  761313 127.0.0.1:7000@17000 myself,master - connected 0-5460
  4d6db0 127.0.0.1:7001@17001 master - connected 5461-10922
  a6475c 127.0.0.1:7002@17002 master - connected 10923-16383
  9285ad 127.0.0.1:7003@17003 slave 761313 connected 
  818057 127.0.0.1:7004@17004 slave 4d6db0 connected 
  5b733e 127.0.0.1:7005@17005 slave a6475c connected
crash: |-
  redis-4 is a slave
  redis-4 is a master after 6 seconds
  127.0.0.1:7000@17000 master,fail 
  127.0.0.1:7001@17001 master 5461-10922
  127.0.0.1:7002@17002 master 10923-16383
  127.0.0.1:7003@17003 myself,master 0-5460
hand-over: |-
  before: redis-1 master, redis-4 slave
  OK
  after:  redis-1 slave, redis-4 master
grow: |-
  [OK] New node added correctly.
  *** No rebalancing needed! All nodes are within the 2.00% threshold.
  Moving 1366 slots from 127.0.0.1:7001 to 127.0.0.1:7006
  Moving 1365 slots from 127.0.0.1:7002 to 127.0.0.1:7006
  Moving 1365 slots from 127.0.0.1:7000 to 127.0.0.1:7006
info: |-
  connected_clients:15
  used_memory_human:4.34M
  maxmemory_human:64.00M
  instantaneous_ops_per_sec:13
  evicted_keys:0
  keyspace_hits:895
  keyspace_misses:2773
wait: |-
  127.0.0.1:7000> SET lesson:copy hello EX 60
  OK
  127.0.0.1:7000> WAIT 1 500
  (integer) 1
  127.0.0.1:7000> WAIT 2 100
  (integer) 1
readonly: |-
  OK
  (error) MOVED 5212 127.0.0.1:7000
  OK
  "hello"
ask-sentinel: |-
  127.0.0.1
  6379
  OK 3 usable Sentinels. Quorum and failover authorization can be reached
