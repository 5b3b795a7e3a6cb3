// The process of the demo's lab, and of the labs for drills and rehearsals: it starts the servers and runs the load.
//
//     node main/lab/lab-process.ts <lab folder>

import { setTimeout as delay } from 'node:timers/promises';
import { AppError } from '../../shared/errors.ts';
import { discardAs } from '../../shared/errors/discard.ts';
import { appError } from '../kit/app-error.ts';
import { processIdentityOf, ownProcessIdentity } from '../kit/process/process-identity.ts';
import { writeLabRecord, type LabProgress, type LabRecord, type ReportLabProgress } from './lab-folder.ts';
import { labProfile, startLabSentinels, startLabServers, type LabServers } from './lab-servers.ts';
import type { SupervisorOptions } from './lab-shape.ts';
import { labWords } from './lab-words.ts';
import { createLabLoadSwitch, type LabLoadSwitch } from './load/load-switch.ts';
import type { ServerHandle } from './servers/server-process.ts';
import {
  labFolderFromArgv,
  runLabSupervisor,
  type SupervisedLab,
  type SupervisorCallbacks,
} from './supervisor/supervise.ts';

/** After this long, a server that was asked to shut down is killed. */
const SHUTDOWN_MS = 20_000;

type Load = LabRecord['load'];

interface Started {
  readonly servers: LabServers;
  readonly load: LabLoadSwitch | null;
}

function createLab(folder: string, supervision: SupervisorCallbacks): SupervisedLab {
  const spawned = new Map<string, ServerHandle>();
  const progress: LabProgress[] = [];
  const keeper = ownProcessIdentity();
  let record: LabRecord = { status: 'starting', keeper, load: 'off', keep: false, profile: null, servers: [] };
  let writing: Promise<unknown> = Promise.resolve();
  let options: SupervisorOptions | undefined;
  let started: Promise<Started> | undefined;
  let newServers: Promise<void> | undefined;
  let sentinels: Promise<void> | undefined;
  let secure: Promise<void> | undefined;

  function update(change: Partial<LabRecord>): Promise<void> {
    record = { ...record, ...change };
    const written = writing.then(() => writeLabRecord(folder, record));
    writing = written.catch(supervision.report);
    return written;
  }

  const report: ReportLabProgress = (part, state, detail) => {
    progress.push({ part, state, detail, elapsedMs: Math.round(performance.now()) });
    if (state === 'fail') supervision.report(detail.en);
    supervision.onChange();
  };

  function onSpawn(server: ServerHandle): void {
    spawned.set(server.name, server);
    supervision.onSpawn(server.pid);
    if (record.status === 'stopping') void server.kill();
    const identity = processIdentityOf(server.pid);
    if (!identity) return;
    const row = { ...identity, kind: server.kind, name: server.name, port: server.port };
    void update({
      servers: [...record.servers.filter(({ name }) => name !== row.name), row].sort((a, b) => a.port - b.port),
    });
  }

  async function start(wanted: SupervisorOptions, load: Load): Promise<Started> {
    const servers = await startLabServers({ folder, options: wanted, report, onSpawn, nowMs: Date.now() });
    const theLoad = wanted.scratch ? null : createLabLoadSwitch(servers, wanted.size, supervision.report);
    await theLoad?.set(load);
    report('load', 'done', labWords(load === 'on' ? 'loadOn' : 'loadOff'));
    if (record.status === 'starting') await update({ status: 'ready', profile: labProfile(folder, servers), load });
    return { servers, load: theLoad };
  }

  async function ready() {
    if (!started || !options) throw appError('not_found', 'lab.no-lab-running');
    return { ...(await started), context: { folder, options, report, onSpawn } };
  }

  const methods = {
    /** The first console decides what the lab is like. True for those that come later. */
    async enter(wanted: SupervisorOptions, load: Load, keep: boolean): Promise<boolean> {
      const joined = started !== undefined;
      options ??= wanted;
      started ??= start(wanted, load);
      started.catch(discardAs('reported', () => void update({ status: 'failed' }))); // the consoles get the error from `ready`
      await update({ keep: record.keep || keep });
      return joined;
    },
    ready: () => ready().then(() => record.profile),
    async setLoad(load: Load): Promise<void> {
      await (await ready()).load?.set(load);
      await update({ load });
    },
    async startSentinels(): Promise<void> {
      const { context } = await ready();
      sentinels ??= startLabSentinels(context).then(async (sentinelProfile) => {
        if (!sentinelProfile) throw appError('unreachable', 'lab.no-sentinels', { folder }, { retryable: false });
        await update({ sentinelProfile });
      });
      await sentinels;
    },
    async startSecure(): Promise<void> {
      const { context } = await ready();
      const { startSecureLab } = await import('./secure-servers.ts');
      secure ??= startSecureLab(context).then(async (servers) => {
        if (servers) return update({ secure: servers });
        secure = undefined;
        throw appError('unreachable', 'lab.no-login-servers', { folder }, { retryable: false });
      });
      await secure;
    },
    async startNew(): Promise<void> {
      const { servers: old, load, context } = await ready();
      const { startNewLabServers } = await import('./new-servers.ts');
      const startedMs = Date.now();
      newServers ??= startNewLabServers({ ...context, nowMs: startedMs }, old).then(({ servers, profile }) => {
        load?.addSide(servers);
        return update({ newServers: { profile, startedMs } });
      });
      await newServers;
    },
    /** Starts the server on that port if it is down. `stopsFirst`: stops one that runs, as an operator does. */
    async restart(port: number, stopsFirst: boolean): Promise<void> {
      const server = [...spawned.values()].find((each) => each.port === port);
      if (!server) throw appError('not_found', 'lab.lab-no-server-port', { port });
      if (stopsFirst) await Promise.race([server.kill('SIGTERM'), delay(SHUTDOWN_MS)]);
      if (stopsFirst || !server.running) await server.restart();
      await writing;
    },
  };

  return {
    told: () => ({ state: progress }),
    methodsOf: async () => methods,
    isKept: () => record.keep && record.status !== 'failed',
    toError: (thrown) =>
      thrown instanceof AppError
        ? thrown
        : new AppError('internal', thrown instanceof Error ? thrown.message : String(thrown)),
    async end() {
      void update({ status: 'stopping' });
      await Promise.all([...spawned.values()].map((server) => server.stop()));
      await writing;
    },
  };
}

const folder = labFolderFromArgv();
await runLabSupervisor(folder, (supervision) => createLab(folder, supervision));
