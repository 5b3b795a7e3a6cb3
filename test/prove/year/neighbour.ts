// A second machine whose connection has the same name and the same addresses. It has other data and a shorter retention, and uses the same
// stores. It takes its backup late in the day, so that the newest one in each store is usually its own.

import { execFileSync, spawn } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { MongoClient } from 'mongodb';
import { countS3Requests } from '../../fixtures/backup/aged.ts';
import { newMachine } from '../../fixtures/backup/machines.ts';
import { DAY_MS } from '../../fixtures/backup/unattended/installation.ts';
import { everyBackupIdIn, timeOfBackup } from '../../fixtures/backup/unattended/stores.ts';
import { httpGateway } from '../../fixtures/network/http-gateway.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { STORES } from './events.ts';

const KEEP_DAYS = 2;
const MAX_REQUESTS = 30;

export async function startNeighbour(site) {
  const { servers, clock, s3 } = site;
  const folder = await servers.newFolder('neighbour');
  const [{ redis, mongo, stores }] = JSON.parse(readFileSync(join(site.settings, 'profiles.json'), 'utf8')).profiles;
  const [redisPort, mongoPort] = [redis, mongo].map(({ seeds }) => seeds[0].split(':')[1]);
  const library = join(folder, 'other-host.so');
  execFileSync('cc', ['-shared', '-fPIC', '-o', library, join(import.meta.dirname, 'other-host.c'), '-ldl']);
  const host = {
    ...clock.environment,
    LD_PRELOAD: `${clock.environment.LD_PRELOAD} ${library}`,
    MARSAD_TEST_OWN_PORTS: `,${redisPort},${mongoPort},`,
  };
  function start(program, words) {
    const child = spawn(program, words.split(' '), { cwd: folder, env: { ...process.env, ...host }, stdio: 'ignore' });
    servers.lifetime.add(() => void child.kill('SIGKILL'));
  }
  mkdirSync(join(folder, 'db'));
  start(
    site.env.MARSAD_REDIS_SERVER,
    `--bind 127.0.0.1 --port ${redisPort} --protected-mode no --repl-diskless-sync-delay 0`,
  );
  start(
    site.env.MARSAD_MONGOD,
    `--bind_ip 127.0.0.1 --port ${mongoPort} --dbpath db --replSet ${mongo.replicaSet} --nounixsocket --wiredTigerCacheSizeGB 0.25`,
  );
  const keys = new Redis({ host: '127.0.0.2', port: Number(redisPort) }).on('error', () => {});
  const documents = new MongoClient(`mongodb://127.0.0.2:${mongoPort}/?directConnection=true`);
  servers.lifetime.add(() => documents.close().then(() => keys.disconnect()));
  const admin = documents.db('admin');
  await admin.command({ replSetInitiate: { _id: mongo.replicaSet, members: [{ _id: 0, host: mongo.seeds[0] }] } });
  await waitFor(async () => (await admin.command({ hello: 1 })).isWritablePrimary);
  await documents.db('shop').collection('orders').insertOne({ _id: 'test' });

  const gateway = await httpGateway(servers.lifetime, s3.port);
  const machine = await newMachine(servers, {
    redis: { seeds: redis.seeds },
    mongo: { seeds: mongo.seeds, replicaSet: mongo.replicaSet },
    stores: stores.map((store) => ({
      ...store,
      keep: { days: KEEP_DAYS },
      ...(store.endpoint && { endpoint: gateway.url }),
    })),
  });
  const { AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY } = site.secrets;
  Object.assign(machine.env, host, { AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_EC2_METADATA_DISABLED: 'true' });
  const ids = site.neighbourIds;
  const countedBy = async (marsad) => {
    const { promise, sets } = JSON.parse(await marsad('backups', '--json'));
    return [...(promise ? [promise.set] : []), ...sets.flatMap(({ id, ownership }) => (ownership === 'own' ? id : []))];
  };

  /** Call it when both stores work. Returns the faults. */
  return async function playDay() {
    const faults = [];
    const before = await Promise.all(STORES.map((store) => everyBackupIdIn(site, store)));
    if (ids.length > 0 && before.some((held) => !held.includes(ids[0])))
      faults.push('the neighbour’s proven backup is gone');
    if (ids.length === 0 && (await machine.check())[0] === 0)
      faults.push('the neighbour’s check counts the other’s backups');
    await keys.set('orders', `test ${ids.length}`);
    ids.push(await machine.take('store=all'));
    // The first one is proven by a restore, so that it outlasts the other machine's retention too.
    if (ids.length === 1)
      for (const store of STORES) await machine.marsad('run', 'backup.drill', 'set=newest', `store=${store}`);
    const { code, stdout } = await machine.run('backup.retain');
    if (code !== 0 && code !== 7) faults.push(`the neighbour’s retention failed: ${stdout}`);

    for (const [index, store] of STORES.entries()) {
      const held = await everyBackupIdIn(site, store);
      for (const id of before[index].filter((each) => !held.includes(each) && !ids.includes(each)))
        faults.push(`the neighbour has deleted ${id} from ${store}`);
      const isDue = (id) => ids.indexOf(id) > 0 && clock.now() - timeOfBackup(id) > (KEEP_DAYS + 1) * DAY_MS;
      if (held.filter(isDue).length > 1) faults.push(`the neighbour’s retention has left old backups in ${store}`);
    }
    for (const id of await countedBy(site.marsad))
      if (ids.includes(id)) faults.push(`${id} of the neighbour is counted`);
    if ((await site.marsad('plan', 'backup.restore', 'set=newest')).includes(ids.at(-1)))
      faults.push('newest is the neighbour’s backup');
    await machine.marsad('backups');
    gateway.requests.length = 0;
    for (const id of await countedBy(machine.marsad)) if (!ids.includes(id)) faults.push(`the neighbour counts ${id}`);
    const requests = Object.values(countS3Requests(gateway.requests)).reduce((sum, count) => sum + count);
    if (requests > MAX_REQUESTS) faults.push(`marsad backups sent ${requests} requests`);
    if (!(await machine.marsad('plan', 'backup.restore', 'set=newest')).includes(ids.at(-1)))
      faults.push('the neighbour’s newest is not its own');
    return faults;
  };
}
