# Written by `npm run examples -- 4`: what a class lab answered, with the ports of the course.

sell: |-
  almashooq-rs [primary] almashooq> db.lesson_stock.insertOne({ _id: "tea", stock: 10 })
  { acknowledged: true, insertedId: 'tea' }
  almashooq-rs [primary] almashooq> db.lesson_stock.updateOne({ _id: "tea", stock: { $gte: 7 } }, { $inc: { stock: -7 } })
  {
    acknowledged: true,
    insertedId: null,
    matchedCount: 1,
    modifiedCount: 1,
    upsertedCount: 0
  }
  almashooq-rs [primary] almashooq> db.lesson_stock.updateOne({ _id: "tea", stock: { $gte: 7 } }, { $inc: { stock: -7 } })
  {
    acknowledged: true,
    insertedId: null,
    matchedCount: 0,
    modifiedCount: 0,
    upsertedCount: 0
  }
  almashooq-rs [primary] almashooq> db.lesson_stock.findOne({ _id: "tea" })
  { _id: 'tea', stock: 3 }
refused: |-
  almashooq-rs [direct: secondary] almashooq> db.hello().secondary
  true
  almashooq-rs [direct: secondary] almashooq> db.lesson_stock.insertOne({ _id: "honey", stock: 5 })
  MongoServerError[NotWritablePrimary]: not primary
oplog-entry: |-
  almashooq-rs [primary] almashooq> db.lesson_oplog.insertOne({ _id: "tea", stock: 10 })
  { acknowledged: true, insertedId: 'tea' }
  almashooq-rs [primary] almashooq> db.lesson_oplog.updateOne({ _id: "tea" }, { $inc: { stock: -3 } }).modifiedCount
  1
  almashooq-rs [primary] almashooq> use local
  switched to db local
  almashooq-rs [primary] local> db.oplog.rs.find({ ns: "almashooq.lesson_oplog" }, { op: 1, ns: 1, o: 1 }).
  ...   sort({ $natural: -1 }).limit(1)
  [
    {
      op: 'u',
      ns: 'almashooq.lesson_oplog',
      o: { '$v': 2, diff: { u: { stock: 7 } } }
    }
  ]
initiate: |-
  almashooq> rs.initiate({
  ...   _id: "almashooq-rs",
  ...   members: [
  ...     { _id: 0, host: "127.0.0.1:27017" },
  ...     { _id: 1, host: "127.0.0.1:27018" },
  ...     { _id: 2, host: "127.0.0.1:27019" }
  ...   ]
  ... }).ok
  1
  almashooq-rs [direct: secondary] almashooq> sleep(25000)
  almashooq-rs [direct: primary] almashooq> rs.status().members.map((member) => member.name + " " + member.stateStr)
  [
    '127.0.0.1:27017 PRIMARY',
    '127.0.0.1:27018 SECONDARY',
    '127.0.0.1:27019 SECONDARY'
  ]
lag: |-
  almashooq-rs [primary] almashooq> const members = rs.status().members
  almashooq-rs [primary] almashooq> const primary = members.find((member) => member.stateStr === "PRIMARY")
  almashooq-rs [primary] almashooq> members.forEach((member) => {
  ...   const lag = (primary.optimeDate - member.optimeDate) / 1000;
  ...   print(member.name, member.stateStr, "lag:", lag, "s");
  ... })
  127.0.0.1:27017 PRIMARY lag: 0 s
  127.0.0.1:27018 SECONDARY lag: 0 s
  127.0.0.1:27019 SECONDARY lag: 0 s
election-settings: |-
  almashooq-rs [primary] almashooq> rs.conf().settings.heartbeatIntervalMillis
  1000
  almashooq-rs [primary] almashooq> rs.conf().settings.electionTimeoutMillis
  5000
  almashooq-rs [primary] almashooq> Number(rs.status().term)
  1
  almashooq-rs [primary] almashooq> rs.status().majorityVoteCount
  2
step-down: |-
  almashooq-rs [primary] almashooq> db.hello().primary
  127.0.0.1:27017
  almashooq-rs [primary] almashooq> rs.stepDown().ok
  1
  almashooq-rs [secondary] almashooq> sleep(3000)
  almashooq-rs [primary] almashooq> db.hello().primary
  127.0.0.1:27018
two-concerns: |-
  w: 1 takes 3.9 ms for each write
  w: majority takes 7.0 ms for each write
who-answers: |-
  primary              127.0.0.1:27017 primary
  primaryPreferred     127.0.0.1:27017 primary
  secondary            127.0.0.1:27018 secondary
  secondaryPreferred   127.0.0.1:27018 secondary
  nearest              127.0.0.1:27019 secondary
unconfirmed: |-
  almashooq-rs [primary] almashooq> try {
  ...   db.lesson_orders.insertOne({ _id: "order-1", total: 25 }, { writeConcern: { w: 4 } })
  ... } catch (error) {
  ...   print(error.name + ": " + error.message)
  ... }
  MongoWriteConcernError: Not enough data-bearing nodes
  almashooq-rs [primary] almashooq> db.lesson_orders.findOne({ _id: "order-1" })
  { _id: 'order-1', total: 25 }
with-arbiter: |-
  almashooq-rs [primary] almashooq> rs.status().members.map((member) => member.stateStr)
  [ 'PRIMARY', 'SECONDARY', 'ARBITER' ]
  almashooq-rs [primary] almashooq> rs.status().writableVotingMembersCount
  2
  almashooq-rs [primary] almashooq> rs.status().writeMajorityCount
  2
member-settings: |-
  almashooq-rs [primary] almashooq> rs.conf().members.map(({ host, priority, votes, hidden }) =>
  ...   `${host} priority ${priority}, votes ${votes}, hidden ${hidden}`)
  [
    '127.0.0.1:27017 priority 1, votes 1, hidden false',
    '127.0.0.1:27018 priority 1, votes 1, hidden false',
    '127.0.0.1:27019 priority 1, votes 1, hidden false'
  ]
