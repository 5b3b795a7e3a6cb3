// The peer of the commands: loads both drivers, and asks one server. `node bare-script.cjs host:port [command]`

const { Redis } = require('ioredis');
require('mongodb');

const redis = new Redis(`redis://${process.argv[2]}`);
redis.call(...(process.argv[3] ?? 'CLUSTER NODES').split(' ')).then((reply) => {
  console.log(reply);
  redis.disconnect();
});
