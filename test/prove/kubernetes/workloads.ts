// Real Redis and MongoDB as StatefulSets, each with a password in a Secret: a cluster that announces pod IPs, Sentinels beside their
// servers as in Bitnami's chart, and a replica set that announces DNS names and requires TLS.

import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { V1Container, V1Volume } from '@kubernetes/client-node';
import { Redis } from 'ioredis';
import { MongoClient } from 'mongodb';
import { freePorts } from '../../../main/lab/servers/free-ports.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { NAMESPACE, type Manifest, type Rig } from './rig.ts';

/** `at` reaches a pod directly, which only a test can. */
export interface Workload<Client> {
  readonly pods: readonly string[];
  readonly password: string;
  at<Result>(pod: string, use: (client: Client) => Promise<Result>): Promise<Result>;
}

const POD_IP = { name: 'POD_IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } };
const fromSecret = (name: string, secret: string, key: string) => ({
  name,
  valueFrom: { secretKeyRef: { name: secret, key } },
});
const secretOf = (name: string, stringData: object): Manifest => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name },
  stringData,
});
export const dnsNameOf = (pod: string): string =>
  `${pod}.${pod.replace(/-\d+$/, '')}-headless.${NAMESPACE}.svc.cluster.local`;

/** Where each pod has its claim. */
const dataOf = ({ folder }: Rig): string => join(folder, 'claim');

async function startPods(
  rig: Rig,
  name: string,
  replicas: number,
  containers: V1Container[],
  volumes: V1Volume[] = [],
): Promise<string[]> {
  const labels = { app: name };
  const mounted = containers.map(({ volumeMounts = [], ...container }) => ({
    ...container,
    volumeMounts: [...volumeMounts, { name: 'data', mountPath: dataOf(rig) }],
  }));
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const template = { metadata: { labels }, spec: { containers: mounted, volumes, terminationGracePeriodSeconds: 30 } };
  const spec = {
    replicas,
    serviceName: `${name}-headless`,
    podManagementPolicy: 'Parallel',
    selector: { matchLabels: labels },
    template,
    volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
  };
  await rig.apply({ apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name }, spec });
  const pods = Array.from({ length: replicas }, (_, index) => `${name}-${index}`);
  for (const pod of pods) await rig.readyPod(pod);
  return pods;
}

const ipOf = async (rig: Rig, pod: string): Promise<string> => (await rig.readyPod(pod)).status!.podIP!;

function redisAt(rig: Rig, port: number, password: string): Workload<Redis>['at'] {
  return async (pod, use) => {
    const client = new Redis({ host: await ipOf(rig, pod), port, password, retryStrategy: () => null });
    client.on('error', () => undefined); // its commands reject
    return use(client).finally(() => client.disconnect());
  };
}

const REDIS =
  'redis-server --bind $(POD_IP) --requirepass $(REDIS_PASSWORD) --masterauth $(REDIS_PASSWORD) --repl-diskless-sync-delay 0';

export async function redisCluster(rig: Rig, name: string): Promise<Workload<Redis>> {
  const [port = 0, bus] = await freePorts(2);
  const password = randomUUID();
  await rig.apply(secretOf(name, { 'redis-password': password }));
  const cluster = `--cluster-enabled yes --cluster-port ${bus} --cluster-announce-ip $(POD_IP) --cluster-node-timeout 5000`;
  const pods = await startPods(rig, name, 6, [
    {
      name: 'redis',
      image: 'redis',
      command:
        `${REDIS} --port ${port} --dir ${dataOf(rig)} --appendonly yes --replica-announce-ip $(POD_IP) ${cluster}`.split(
          ' ',
        ),
      ports: [{ name: 'tcp-redis', containerPort: port }],
      env: [POD_IP, fromSecret('REDIS_PASSWORD', name, 'redis-password')],
    },
  ]);
  const at = redisAt(rig, port, password);
  const first = await ipOf(rig, pods[0]!);
  const ranges = [
    [0, 5460],
    [5461, 10_922],
    [10_923, 16_383],
  ];
  for (const [index, range] of ranges.entries())
    await at(pods[index]!, async (redis) => {
      await redis.call('CLUSTER', 'ADDSLOTSRANGE', ...range);
      await redis.call('CLUSTER', 'SET-CONFIG-EPOCH', index + 1);
    });
  for (const pod of pods.slice(1)) await at(pod, (redis) => redis.call('CLUSTER', 'MEET', first, port, bus!));
  for (const index of ranges.keys()) {
    const id = await at(pods[index]!, (redis) => redis.cluster('MYID'));
    await waitFor(() => at(pods[index + 3]!, (redis) => redis.cluster('REPLICATE', id)), { intervalMs: 250 });
  }
  for (const pod of pods)
    await waitFor(() => at(pod, async (redis) => /cluster_state:ok/.test(await redis.cluster('INFO'))), {
      intervalMs: 250,
    });
  return { pods, password, at };
}

export async function redisWithSentinels(rig: Rig, name: string): Promise<Workload<Redis>> {
  const [port = 0, sentinelPort = 0] = await freePorts(2);
  const password = randomUUID();
  await rig.apply(secretOf(name, { 'redis-password': password }));
  const common = {
    image: 'redis',
    volumeMounts: [{ name: 'password', mountPath: '/opt/bitnami/redis/secrets' }],
    env: [
      POD_IP,
      { name: 'BITNAMI_DEBUG', value: 'false' },
      { name: 'REDIS_PASSWORD_FILE', value: '/opt/bitnami/redis/secrets/redis-password' },
    ],
  };
  const primary = dnsNameOf(`${name}-node-0`);
  const own = `$HOSTNAME.${primary.replace(/^[^.]+\./, '')}`;
  const script = (file: string, lines: readonly string[], start: string): string[] => [
    'sh',
    '-c',
    `P=\`cat $REDIS_PASSWORD_FILE\`; [ -f ${file} ] || printf '%s\\n' "${['requirepass $P', ...lines].join('" "')}" > ${file}; ${start}`,
  ];
  const serverLines = [`port ${port}`, 'masterauth $P', `replica-announce-ip ${own}`, 'repl-diskless-sync-delay 0'];
  const sentinelLines = [
    'resolve-hostnames yes',
    'announce-hostnames yes',
    `announce-ip ${own}`,
    `monitor mymaster ${primary} ${port} 2`,
    'auth-pass mymaster $P',
  ];
  const follow = `[ $HOSTNAME = ${name}-node-0 -o -f follows ] || echo replicaof ${primary} ${port} | tee follows >> redis.conf`;
  const pods = await startPods(
    rig,
    `${name}-node`,
    3,
    [
      {
        ...common,
        name: 'redis',
        ports: [{ name: 'redis', containerPort: port }],
        command: script(
          'redis.conf',
          serverLines,
          `${follow}; exec redis-server redis.conf --bind $POD_IP --dir ${dataOf(rig)}`,
        ),
      },
      {
        ...common,
        name: 'sentinel',
        ports: [{ name: 'redis-sentinel', containerPort: sentinelPort }],
        command: script(
          'sentinel.conf',
          [`port ${sentinelPort}`, ...sentinelLines.map((line) => `sentinel ${line}`)],
          'exec redis-server sentinel.conf --sentinel --bind $POD_IP',
        ),
      },
    ],
    [{ name: 'password', secret: { secretName: name } }],
  );
  const sentinelAt = redisAt(rig, sentinelPort, password);
  const knowsAll = async (redis: Redis): Promise<boolean> => /slaves=2,sentinels=3/.test(await redis.info('sentinel'));
  for (const pod of pods) await waitFor(() => sentinelAt(pod, knowsAll), { what: 'the Sentinels', intervalMs: 500 });
  return { pods, password, at: redisAt(rig, port, password) };
}

/** Its certificate, of the rig's authority, names only the pods' DNS names. */
export async function mongoSet(rig: Rig, name: string): Promise<Workload<MongoClient>> {
  const [port = 0] = await freePorts(1);
  const password = randomUUID();
  const { caFile, keyFile } = rig.tls;
  const cwd = join(caFile, '..');
  await writeFile(join(cwd, 'pods.ext'), `subjectAltName=DNS:${dnsNameOf(`${name}-0`).replace(/^[^.]+/, '*')}\n`);
  const signing = 'x509 -req -in server.csr -CA ca.crt -CAkey ca.key -extfile pods.ext'.split(' ');
  const { stdout: certificate } = await promisify(execFile)('openssl', signing, { cwd });
  const pem = certificate + (await readFile(keyFile, 'utf8'));
  await rig.apply(secretOf(name, { user: 'owner', password, key: randomUUID().replaceAll('-', ''), pem }));
  const tls = `--tlsMode requireTLS --tlsCertificateKeyFile /secret/pem --tlsCAFile ${caFile} --tlsAllowConnectionsWithoutCertificates`;
  // The socket is for the localhost exception, by which the first user is made.
  const mongod = `mongod --dbpath ${dataOf(rig)} --unixSocketPrefix . --bind_ip $(POD_IP),./first.sock --port ${port} --replSet rs0 --keyFile /secret/key`;
  const pods = await startPods(
    rig,
    name,
    3,
    [
      {
        name: 'mongod',
        image: 'mongo',
        command:
          `${mongod} --wiredTigerCacheSizeGB 0.25 --setParameter shutdownTimeoutMillisForSignaledShutdown=0 ${tls}`.split(
            ' ',
          ),
        ports: [{ name: 'mongodb', containerPort: port }],
        volumeMounts: [{ name: 'secret', mountPath: '/secret' }],
        env: [
          POD_IP,
          fromSecret('MONGO_INITDB_ROOT_USERNAME', name, 'user'),
          fromSecret('MONGO_INITDB_ROOT_PASSWORD', name, 'password'),
        ],
      },
    ],
    [{ name: 'secret', secret: { secretName: name } }],
  );
  const using = <Result>(place: string, use: (client: MongoClient) => Promise<Result>): Promise<Result> => {
    const options = { directConnection: true, tls: true, tlsCAFile: caFile, tlsAllowInvalidHostnames: true };
    const client = new MongoClient(`mongodb://${place}`, options);
    return use(client).finally(() => client.close());
  };
  await using(encodeURIComponent(join(rig.folder, 'pods', pods[0]!, 'first.sock')), async (client) => {
    const members = pods.map((pod, _id) => ({ _id, host: `${dnsNameOf(pod)}:${port}` }));
    await client
      .db('admin')
      .command({ replSetInitiate: { _id: 'rs0', members, settings: { electionTimeoutMillis: 4000 } } });
    await waitFor(() => client.db('admin').command({ createUser: 'owner', pwd: password, roles: ['root'] }), {
      intervalMs: 500,
    });
  });
  return { pods, password, at: async (pod, use) => using(`owner:${password}@${await ipOf(rig, pod)}:${port}`, use) };
}
