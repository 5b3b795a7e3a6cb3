// The running shape, as the parts inside the supervisor see it. Every build and every restore makes a new one, with new parts.

import type { Redis } from 'ioredis';
import type { MongoClient } from 'mongodb';
import type { Lifetime } from '../../../shared/lifetime.ts';
import type { Profile, Secrets } from '../../../shared/model/profile.ts';
import type { ClassLabState, ClassLabServer, ClassLabServerKind } from '../../../shared/model/school/class-lab.ts';
import type { ServerTlsFiles } from '../../lab/servers/redis-process.ts';
import type { ServerLaunchOptions, LaunchChange } from '../../lab/servers/server-process.ts';
import type { SimulatedNetwork } from './network/impairment.ts';
import type { ClassLabTopology } from './shapes.ts';

/** Where a server lives. All ports are on 127.0.0.1. */
export interface LabServerLocation {
  readonly name: string;
  readonly kind: ClassLabServerKind;
  /** `127.0.0.1:port`: the relay before it. Everybody is told this one, and faults of the network hit it. */
  readonly address: string;
  readonly port: number;
  /** Where the process itself listens: no fault of the network is in the way. */
  readonly directPort: number;
  readonly folder: string;
}

/** Its fields are always those of this moment. */
export interface LabServer extends LabServerLocation, ClassLabServer {
  /** Resolves when the process is gone. Default SIGKILL: a crash. */
  kill(signal?: 'SIGKILL' | 'SIGTERM'): Promise<void>;
  pause(): void;
  resume(): void;
  /** Starts one that is down, whoever ended it, and resumes one that is paused. Resolves when it answers. */
  start(change?: LaunchChange): Promise<void>;
}

/** A program of a part. It has to listen on the `directPort` of its place. */
export type LabServerLaunchOptions = Pick<
  ServerLaunchOptions,
  'program' | 'args' | 'env' | 'answers' | 'readyTimeoutMs' | 'hasWorkers'
>;

export type ServerRole = 'redis-primary' | 'redis-replica' | 'mongo-primary' | 'mongo-secondary';

export interface LabPlatform {
  readonly shape: ClassLabTopology;
  /** Emptied by every build. What a part writes here is in snapshots, and is there again after a restore. */
  readonly folder: string;
  /** Of the profile's backup store. A build empties it; a restore leaves it. */
  readonly backupsFolder: string;
  /** Ends after `beforeTeardown`, and before the servers do. */
  readonly lifetime: Lifetime;
  /** Aborts when the teardown begins. */
  readonly signal: AbortSignal;
  readonly profile: Profile;
  /** Empty unless the shape is `secure` or `single`. */
  readonly secrets: Secrets;
  /** Null unless the shape is `secure`. `ca.key` lies beside `caFile`. */
  readonly tls: ServerTlsFiles | null;
  readonly network: SimulatedNetwork;
  /** Those that were started, in the order of the shape. */
  servers(kind?: ClassLabServerKind): readonly LabServer[];
  /** Throws `not_found`. */
  server(name: string): LabServer;
  /** Also of `app-1` or `nginx` before they are launched. Throws `not_found`. */
  place(name: string): LabServerLocation;
  /** Starts `app-N` or `nginx` in its place; one that runs there is killed first. Resolves when it answers. */
  launch(name: string, launch: LabServerLaunchOptions): Promise<LabServer>;
  /** Direct and signed in, to a Redis or a Sentinel. It does not retry, and a command ends after 10 s. The caller disconnects it. */
  redis(name: string): Redis;
  /** Direct and signed in, to this one member. The caller closes it. */
  mongo(name: string): Promise<MongoClient>;
  /** The running servers that say so of themselves now. A primary of a cluster counts only with slots. */
  withRole(role: ServerRole): Promise<readonly LabServer[]>;
  /** Consoles get the changed profile, and connect anew. */
  changeProfile(change: (profile: Profile) => Profile): void;
  /** For trouble that nobody waits to hear of: it goes to `keeper.log`. */
  report(error: unknown): void;
}

/** JSON in, JSON out. An AppError reaches the console with its words. */
export type LabModuleMethods = Readonly<Record<string, (...input: never[]) => Promise<unknown>>>;

/** Something that lives in the supervisor beside the servers. Its line is in parts.ts. */
export interface ClassLabModule<Methods = LabModuleMethods> {
  /** What consoles may call: `classLab.call('faults', 'inject', order)`. */
  readonly methods: Methods;
  /** Its fields of the lab's state. Asked four times a second, and after every call. */
  state(): Partial<Pick<ClassLabState, 'faults' | 'undoneMs' | 'scenario' | 'shop' | 'load'>>;
  /** The data servers are ready, after a build or a restore. The lab is ready when this is done, part after part. */
  afterBuild?(): Promise<void>;
  /** Undo faults and stop load: the servers go on running afterwards. Last part first. */
  beforeSnapshot?(): Promise<void>;
  /** Stop what runs by itself. Nothing needs mending: all servers are killed next. Last part first. */
  beforeTeardown?(): Promise<void>;
}
