// Stands in for a node and its kubelet. Each container is a local process, and each new pod gets a new loopback address, to which it must
// bind. A pod's working folder belongs to its name, and the volume of a claim is mounted where only that pod sees it. So is the hosts file in
// which pods find each other's names. There are no images, probes or init containers: a pod is ready while its containers' TCP ports accept.

import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import { connect, type AddressInfo } from 'node:net';
import { delimiter, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { V1Container, V1Pod } from '@kubernetes/client-node';
import { WebSocketServer, type WebSocket } from 'ws';
import type { Lifetime } from '../../../shared/lifetime.ts';
import { runProgram, type ControlPlane } from './control-plane.ts';
import { commandOf, type ReadEntries } from './pod-command.ts';
import { claimMounts, provisionVolumes } from './volumes.ts';

interface Container {
  readonly spec: V1Container;
  process?: ReturnType<typeof runProgram>;
  exitCode?: number | undefined;
  starts: number;
  isReady: boolean;
}

interface RunningPod {
  readonly pod: V1Pod;
  readonly ip: string;
  readonly containers: readonly Container[];
  stopping?: Promise<unknown>;
  reported?: string;
}

const NAME = 'stand-in';
const OWN_MOUNTS = ['unshare', '--map-root-user', '--mount'];
const WITH_MOUNT = ['sh', '-c', 'mount --bind "$0" "$1" && shift && exec "$@"'];

export class StandInNode {
  /** Image → the folder of its programs, which goes first on its containers' PATH. */
  readonly images = new Map<string, string>();
  readonly #pods = new Map<string, RunningPod>();
  readonly #network = `127.${randomInt(16, 250)}`;
  readonly #lifetime: Lifetime;
  readonly #plane: ControlPlane;
  readonly #folder: string;
  #addresses = 0;
  #hosts = '';
  /** What went wrong last, for whoever waits in vain. */
  trouble: unknown;

  constructor(lifetime: Lifetime, plane: ControlPlane, folder: string) {
    this.#lifetime = lifetime;
    this.#plane = plane;
    this.#folder = folder;
  }

  async start(): Promise<void> {
    const capacity = { cpu: '64', memory: '256Gi', pods: '110' };
    const status = {
      capacity,
      allocatable: capacity,
      conditions: [{ type: 'Ready', status: 'True' }],
      addresses: [{ type: 'InternalIP', address: '127.0.0.1' }],
      daemonEndpoints: { kubeletEndpoint: { Port: await this.#serve() } },
    };
    await this.#plane.api('POST', '/api/v1/nodes', { metadata: { name: NAME }, status });
    void (async () => {
      for (; !this.#lifetime.ended; await sleep(200)) await this.#sync().catch((error) => (this.trouble = error));
    })();
  }

  /** As a crash: its containers start again, at the same address. */
  crash(name: string): void {
    for (const { process } of this.#named(name)?.containers ?? []) process?.kill('SIGKILL');
  }

  #named(name: string | undefined): RunningPod | undefined {
    return [...this.#pods.values()].find(({ pod }) => pod.metadata!.name === name);
  }

  async #sync(): Promise<void> {
    const path = `/api/v1/pods?fieldSelector=spec.nodeName%3D${NAME}`;
    const { items } = await this.#plane.api<{ items: V1Pod[] }>('GET', path);
    for (const [uid, running] of this.#pods)
      if (!items.some(({ metadata }) => metadata!.uid === uid)) {
        await stop(running, 0);
        this.#pods.delete(uid);
      }
    for (const pod of items.filter(({ metadata }) => !this.#pods.has(metadata!.uid!))) {
      const number = this.#addresses++;
      const ip = `${this.#network}.${Math.floor(number / 250)}.${(number % 250) + 2}`;
      const containers = pod.spec!.containers.map((spec) => ({ spec, starts: 0, isReady: false }));
      this.#pods.set(pod.metadata!.uid!, { pod, ip, containers });
    }
    await this.#writeHosts();
    await provisionVolumes(this.#plane);
    await Promise.all(items.map((pod) => this.#syncPod(pod).catch((error) => (this.trouble = error))));
  }

  async #syncPod({ metadata, spec }: V1Pod): Promise<void> {
    const { uid, name, namespace, deletionTimestamp, deletionGracePeriodSeconds = 0 } = metadata!;
    const running = this.#pods.get(uid!)!;
    const path = `/api/v1/namespaces/${namespace}/pods/${name}`;
    if (deletionTimestamp) running.stopping ??= stop(running, deletionGracePeriodSeconds);
    const startsAgain = ({ exitCode }: Container): boolean =>
      !running.stopping &&
      (spec!.restartPolicy === 'Always' || (spec!.restartPolicy === 'OnFailure' && exitCode !== 0));
    const isOver = (container: Container): boolean =>
      container.process ? container.exitCode !== undefined && !startsAgain(container) : Boolean(running.stopping);
    for (const container of running.containers) {
      if (isOver(container)) continue;
      if (!container.process || container.exitCode !== undefined) await this.#run(running, container);
      else container.isReady ||= await accepts(running.ip, container.spec.ports?.[0]?.containerPort);
    }
    const hasEnded = running.containers.every(isOver);
    const status = statusOf(running, hasEnded);
    if (JSON.stringify(status) !== running.reported)
      await this.#plane.api('PATCH', `${path}/status`, { metadata: { uid }, status });
    running.reported = JSON.stringify(status);
    if (deletionTimestamp && hasEnded)
      await this.#plane.api('DELETE', path, { gracePeriodSeconds: 0, preconditions: { uid } });
  }

  async #run({ pod, ip }: RunningPod, container: Container): Promise<void> {
    const { name, namespace } = pod.metadata!;
    const folder = join(this.#folder, 'pods', name!);
    await mkdir(folder, { recursive: true });
    const read: ReadEntries = async (plural, of) => {
      const path = `/api/v1/namespaces/${namespace}/${plural}/${of}`;
      const { data = {} } = await this.#plane.api<{ data?: Record<string, string> }>('GET', path);
      const decode = (value: string): string =>
        plural === 'secrets' ? Buffer.from(value, 'base64').toString() : value;
      return Object.fromEntries(Object.entries(data).map(([key, value]) => [key, decode(value)]));
    };
    const { words, env } = await commandOf(pod, container.spec, { ip, folder, read });
    const PATH = [this.images.get(container.spec.image!) ?? [], process.env['PATH']].flat().join(delimiter);
    const mounts = [
      [join(this.#folder, 'hosts'), '/etc/hosts'],
      ...(await claimMounts(this.#plane, this.#folder, pod, container.spec)),
    ];
    if (this.#lifetime.ended) return;
    const mounting = mounts.flatMap((pair) => [...WITH_MOUNT, ...pair]);
    container.process = runProgram(this.#lifetime, [...OWN_MOUNTS, ...mounting, ...words], {
      log: join(folder, `${container.spec.name}.log`),
      cwd: folder,
      env: { PATH, ...env },
    });
    container.exitCode = undefined;
    container.starts += 1;
    void container.process.exit.then((exitCode) => Object.assign(container, { exitCode, isReady: false }));
  }

  async #writeHosts(): Promise<void> {
    const lines = [...this.#pods.values()].flatMap(({ pod: { spec, metadata }, ip }) => {
      const short = `${spec!.hostname}.${spec!.subdomain}`;
      return spec!.subdomain ? [`${ip} ${short}.${metadata!.namespace}.svc.cluster.local ${short}`] : [];
    });
    const hosts = ['127.0.0.1 localhost', ...lines, ''].join('\n');
    if (hosts !== this.#hosts) await writeFile(join(this.#folder, 'hosts'), hosts);
    this.#hosts = hosts;
  }

  /** The two routes of a kubelet to which the API server passes requests on. */
  async #serve(): Promise<number> {
    const { certFile, keyFile } = this.#plane.tls;
    const server = createServer(
      { cert: await readFile(certFile), key: await readFile(keyFile) },
      (request, response) => {
        const [, , , pod = '', container] = request.url!.split(/[/?]/);
        readFile(join(this.#folder, 'pods', pod, `${container}.log`)).then(
          (log) => response.end(log),
          () => response.writeHead(404).end(),
        );
      },
    );
    const sockets = new WebSocketServer({ server, handleProtocols: () => 'v4.channel.k8s.io' });
    sockets.on('connection', (socket, request) => {
      const { pathname, searchParams } = new URL(request.url!, 'https://node');
      forward(socket, this.#named(pathname.split('/')[3])?.ip, Number(searchParams.get('port')));
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    this.#lifetime.add(() => {
      for (const socket of sockets.clients) socket.terminate();
      server.close().closeAllConnections();
    });
    return (server.address() as AddressInfo).port;
  }
}

/** As the kubelet: both channels are greeted with the port, before it is known whether anything listens there. */
function forward(socket: WebSocket, ip: string | undefined, port: number): void {
  if (ip === undefined) return socket.close();
  for (const channel of [0, 1]) socket.send(Buffer.of(channel, port & 255, port >> 8));
  const far = connect({ host: ip, port, noDelay: true });
  far
    .on('data', (bytes: Buffer) => {
      far.pause();
      socket.send(Buffer.concat([Buffer.of(0), bytes]), () => far.resume());
    })
    .on('drain', () => socket.resume())
    .on('error', ({ message }) => socket.send(Buffer.from(`\u0001error forwarding port ${port} to pod: ${message}`)))
    .on('close', () => socket.close());
  socket
    .on('message', (message: Buffer) => far.write(message.subarray(1)) || socket.pause())
    .on('error', () => far.destroy())
    .on('close', () => far.destroy());
}

async function stop({ containers }: RunningPod, graceSeconds: number): Promise<void> {
  const signal = (name: NodeJS.Signals): void => containers.forEach(({ process }) => process?.kill(name));
  signal('SIGTERM');
  const late = setTimeout(signal, graceSeconds * 1000, 'SIGKILL');
  await Promise.all(containers.map(({ process }) => process?.exit));
  clearTimeout(late);
}

async function accepts(host: string, port: number | undefined): Promise<boolean> {
  if (port === undefined) return true;
  const socket = connect({ host, port });
  return once(socket, 'connect')
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}

function statusOf({ ip, containers }: RunningPod, hasEnded: boolean): object {
  const hasSucceeded = containers.every(({ exitCode }) => exitCode === 0);
  return {
    phase: hasEnded ? (hasSucceeded ? 'Succeeded' : 'Failed') : 'Running',
    podIP: ip,
    podIPs: [{ ip }],
    conditions: [{ type: 'Ready', status: containers.every(({ isReady }) => isReady) ? 'True' : 'False' }],
    containerStatuses: containers.map(({ spec: { name, image }, exitCode, starts, isReady }) => ({
      name,
      image,
      imageID: '',
      ready: isReady,
      restartCount: Math.max(0, starts - 1),
      state: exitCode === undefined ? { running: {} } : { terminated: { exitCode } },
    })),
  };
}
