# Written by `npm run examples -- 9`: what a class lab answered, with the ports of the course.

triage: |-
  order history    200
  health check     200
  Redis Cluster    cluster_state:ok
  MongoDB primary  127.0.0.1:27017
majority: |-
  almashooq-rs [primary] almashooq> const status = rs.status()
  almashooq-rs [primary] almashooq> const up = status.members.filter((m) => m.health === 1).length
  almashooq-rs [primary] almashooq> const needed = status.majorityVoteCount
  almashooq-rs [primary] almashooq> `${up} up, ${needed} needed, can lose ${up - needed}`
  3 up, 2 needed, can lose 1
offline-queue: |-
  { enableOfflineQueue: true, result: 'still waiting after 500 ms' }
  { enableOfflineQueue: false, result: 'an error at once' }
failure-settings: |-
  127.0.0.1:7000> CONFIG GET cluster-node-timeout
  1) "cluster-node-timeout"
  2) "5000"
  127.0.0.1:7000> CONFIG GET min-replicas-to-write
  1) "min-replicas-to-write"
  2) "0"
  127.0.0.1:7000> CONFIG GET cluster-require-full-coverage
  1) "cluster-require-full-coverage"
  2) "yes"
replay-writes: |-
  after the flush: order:3
  after the replay: order:1 order:2 order:3
whole-again: |-
  replicas online: [ 1, 1, 1 ]
  members: [ 'PRIMARY', 'SECONDARY', 'SECONDARY' ]
  applications: [ 200, 200, 200, 200 ]
deny-flush: |-
  OK
  OK
  (error) NOPERM this user has no permissions to run the 'flushall' command
  "paid"
which-file: |-
  appendonly yes: today
  appendonly no: yesterday
