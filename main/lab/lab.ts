// The lab as consoles see it: start or join it, ask how it is, switch its load, stop it. The servers belong to the
// supervisor (lab-process.ts), never to a console.

import { fileURLToPath } from 'node:url';
import type { LabState } from '../../shared/contract/app.ts';
import { discardAs } from '../../shared/errors/discard.ts';
import type { Profile, Secrets } from '../../shared/model/profile.ts';
import type { HostPaths } from '../kit/host.ts';
import { appError } from '../kit/app-error.ts';
import { isProcessAlive } from '../kit/process/process-identity.ts';
import { labFolder, readLabRecord, type LabProgress, type LabRecord } from './lab-folder.ts';
import type { LabTopology, SupervisorOptions } from './lab-shape.ts';
import { DEFAULT_SAMPLE_DATA_SIZE, type SampleDataSize } from './sample/sample-shape.ts';
import { LAB_CONVERGE_TIMEOUT_MS } from './servers/until.ts';
import {
  connectToSupervisor,
  stopSupervisor,
  ensureSupervisor,
  supervisorFailure,
  waitForSupervisorExit,
  type SupervisorConnection,
} from './supervisor/connection.ts';
import { readSupervisorRecord } from './supervisor/record.ts';

const MAX_TRIES = 3;
const REDIS_PORTS = [7000, 7001, 7002, 7003, 7004, 7005];
const MONGO_PORTS = [27_017, 27_018, 27_019];
/** Making the sample data leaves much garbage; small generations keep the supervisor small. */
const PROCESS = [
  '--max-semi-space-size=4',
  '--max-old-space-size=256',
  fileURLToPath(new URL('lab-process.ts', import.meta.url)),
];

export type LabStatus = LabState['lab'];
type LabPaths = Pick<HostPaths, 'cache'>;

/** A lab that runs already stays as it is, except that `keep` makes it stay. */
export interface StartLabOptions {
  /** Go on when the last console is gone. Default false. */
  readonly keep?: boolean;
  /** Default on. */
  readonly load?: 'on' | 'off';
  /** Other free ports are taken, and reported, when one of these is not free. An empty list: a lab without that part. */
  readonly redisPorts?: readonly number[];
  readonly mongoPorts?: readonly number[];
  readonly size?: Partial<SampleDataSize>;
  /** Another shape than the demo's, on free ports. */
  readonly shape?: LabTopology;
  /**
   * Empty servers, to restore into: nothing expires in MongoDB, Redis evicts nothing and writes nothing to disk, and takes no more
   * memory than this.
   */
  readonly scratch?: SupervisorOptions['scratch'];
  readonly paths: LabPaths;
  /** Another folder than the demo's: a lab of its own, which nobody else joins. */
  readonly folder?: string;
  readonly onProgress?: (progress: LabProgress) => void;
  /** The folder exists from then on, and what is put there is removed with the lab. */
  readonly onFolder?: (folder: string) => void;
  /** Gives up waiting: a lab this call started is stopped again, a joined one is left. */
  readonly signal?: AbortSignal;
}

/** A running lab that this process uses. */
export interface Lab {
  readonly profile: Profile;
  readonly folder: string;
  /** False when this call started it. */
  readonly joined: boolean;
  /** This process no longer uses it: the last one to leave ends it, unless it was asked to stay. Resolves when that is done. */
  leave(): Promise<void>;
  /** Ends the server on that port and starts it again. Resolves when its process runs. Throws `not_found`. */
  restart(port: number): Promise<void>;
  /** Ends it for everybody. */
  stop(): Promise<void>;
}

/** Starts the lab, or joins the one that runs. Resolves when its servers are ready and filled. */
export async function startLab(options: StartLabOptions): Promise<Lab> {
  const { folder = labFolder(options.paths), load = 'on', keep = false } = options;
  for (let tries = 1; ; tries += 1) {
    await ensureSupervisor(folder, [...PROCESS, folder]);
    if (tries === 1) options.onFolder?.(folder);
    const connection = await connectTo(folder, options.onProgress);
    try {
      const joined = await connection?.ask('lab', 'enter', [serversOf(options), load, keep]);
      if (connection) return whenReady(folder, connection, joined === true, options.signal);
    } catch (error) {
      const hasRefused = connection?.isOpen;
      connection?.close();
      if (hasRefused) throw error;
    }
    // A supervisor that is ending takes no more requests. The next turn starts a new one.
    const ending = await readSupervisorRecord(folder);
    if (ending) await waitForSupervisorExit(ending.keeper);
    if (tries === MAX_TRIES) throw await supervisorFailure(folder);
  }
}

function serversOf(options: StartLabOptions): SupervisorOptions {
  const { size, shape = null, scratch = null, redisPorts = REDIS_PORTS, mongoPorts = MONGO_PORTS } = options;
  return {
    // The well-known ports are the demo's: a lab of another shape leaves them to it.
    redisPorts: shape === null ? [...redisPorts] : [],
    mongoPorts: shape === null ? [...mongoPorts] : [],
    size: { ...DEFAULT_SAMPLE_DATA_SIZE, ...size },
    shape,
    scratch,
  };
}

/** The profiles of the running lab, the main one first; none where no lab is ready. */
export async function labProfilesOf(paths: LabPaths): Promise<readonly Profile[]> {
  const record = await readLiveRecord(labFolder(paths));
  return record?.status === 'ready'
    ? [record.profile, record.sentinelProfile, record.secure?.profile, record.newServers?.profile].filter(
        (one) => one != null,
      )
    : [];
}

/** Passwords of the lab's own servers, by the id of the profile. */
export async function labSecretsOf(paths: LabPaths): Promise<Readonly<Record<string, Secrets>>> {
  const secure = (await readLiveRecord(labFolder(paths)))?.secure;
  return secure === undefined ? {} : { [secure.profile.id]: secure.secrets };
}

/** Never waits and never starts anything. */
export async function labStatus(paths: LabPaths): Promise<LabStatus> {
  const folder = labFolder(paths);
  const record = await readLiveRecord(folder);
  if (!record || record.status !== 'ready') {
    const none = {
      folder,
      profileId: null,
      load: 'off',
      hasSentinels: false,
      hasSecure: false,
      hasNew: false,
      servers: [],
    } as const;
    return { running: false, ...(record?.status === 'starting' && { isStarting: true }), ...none };
  }
  return {
    running: true,
    folder,
    profileId: record.profile?.id ?? null,
    load: record.load,
    hasSentinels: record.sentinelProfile !== undefined,
    hasSecure: record.secure !== undefined,
    hasNew: record.newServers !== undefined,
    servers: record.servers.map((server) => {
      const { name, kind, port, pid } = server;
      return { name, kind, port, pid, running: isProcessAlive(server) };
    }),
  };
}

/** Resolves when the supervisor has done it. Throws `not_found` when no lab runs. */
export function setLabLoad(paths: LabPaths, load: 'on' | 'off'): Promise<void> {
  return askOnce(labFolder(paths), 'setLoad', load);
}

/** Adds a primary with replicas and Sentinels to the running lab. Resolves when they know each other. Throws `not_found` when no lab runs. */
export function startLabSentinel(paths: LabPaths): Promise<void> {
  return askOnce(labFolder(paths), 'startSentinels');
}

/** Adds servers that ask for a login and speak TLS only to the running lab. The same. */
export function addSecureLabServers(paths: LabPaths): Promise<void> {
  return askOnce(labFolder(paths), 'startSecure');
}

/** Adds empty servers of the same shape, to which the shop can be moved. The same. */
export function addNewLabServers(paths: LabPaths): Promise<void> {
  return askOnce(labFolder(paths), 'startNew');
}

/** Undefined where no running lab has them. */
export async function newLabServersStartedMs(paths: LabPaths): Promise<number | undefined> {
  return (await readLiveRecord(labFolder(paths)))?.newServers?.startedMs;
}

/** Starts a server of the lab again that was killed. Throws `not_found` when the lab has none on that port. */
export function restartLabServer(paths: LabPaths, port: number): Promise<void> {
  return askOnce(labFolder(paths), 'restart', port, false);
}

/**
 * Ends every process of the lab and removes its folder, with the backup sets in it. Also clears away what a killed supervisor
 * left. Resolves with false when there was nothing to stop.
 */
export function stopLab(paths: LabPaths): Promise<boolean> {
  return stopLabInFolder(labFolder(paths));
}

/** The same for a lab in a folder of its own. */
export async function stopLabInFolder(folder: string): Promise<boolean> {
  const wasThere = (await readSupervisorRecord(folder)) !== undefined;
  await stopSupervisor(folder);
  return wasThere;
}

/** Undefined where no supervisor answers. */
async function connectTo(
  folder: string,
  onProgress?: (progress: LabProgress) => void,
): Promise<SupervisorConnection | undefined> {
  const record = await readSupervisorRecord(folder);
  if (record && !record.socket && isProcessAlive(record.keeper)) throw appError('unsupported', 'lab.earlier-release');
  let shown = 0;
  return connectToSupervisor<{ readonly state: readonly LabProgress[] }>(folder, (reported) => {
    for (const line of reported?.state.slice(shown) ?? []) onProgress?.(line);
    shown = reported?.state.length ?? shown;
  });
}

async function askOnce(folder: string, method: string, ...input: readonly unknown[]): Promise<void> {
  const connection = await connectTo(folder);
  if (!connection) throw appError('not_found', 'lab.no-lab-running');
  await connection.ask('lab', method, input).finally(() => connection.close());
}

async function whenReady(
  folder: string,
  connection: SupervisorConnection,
  joined: boolean,
  signal?: AbortSignal,
): Promise<Lab> {
  async function leave(): Promise<void> {
    const isLast = await connection
      .ask('lab', 'leave', [], LAB_CONVERGE_TIMEOUT_MS)
      .catch(discardAs('wait-ended', false)); // it has ended already
    connection.close();
    if (isLast) await waitForSupervisorExit(connection.supervisor);
  }
  const stop = async (): Promise<void> => void (await stopLabInFolder(folder));

  const cancelled = Promise.withResolvers<void>();
  const cancel = (): void => cancelled.resolve();
  signal?.addEventListener('abort', cancel);
  try {
    signal?.throwIfAborted();
    const profile = (await Promise.race([connection.ask('lab', 'ready', []), cancelled.promise])) as Profile;
    signal?.throwIfAborted();
    return { profile, folder, joined, leave, stop, restart: (port) => askOnce(folder, 'restart', port, true) };
  } catch (cause) {
    const failure = connection.isOpen ? cause : await supervisorFailure(folder);
    await (signal?.aborted && !joined ? stop() : leave());
    throw signal?.aborted ? appError('cancelled', 'lab.lab-not-started', {}, { cause }) : failure;
  } finally {
    signal?.removeEventListener('abort', cancel);
  }
}

async function readLiveRecord(folder: string): Promise<LabRecord | undefined> {
  const record = await readLabRecord(folder);
  return record && isProcessAlive(record.keeper) ? record : undefined;
}
