// What runbooks know of the machines: which service a server is, and the commands that restart it.

import type { Argv } from '../connect/programs.ts';

/** What a running server says of itself. It is compared with what the machines say, and never becomes part of a command. */
export interface ServerProcessInfo {
  /** `host:port`. */
  readonly label: string;
  /** Every start of a server has its own. */
  readonly process: string;
  /** As the server sees it: in a container it is usually 1. */
  readonly pid: number;
  /** By the clock of this machine. */
  readonly startedMs: number;
  /** The port that it listens on, before any mapping. */
  readonly port: number;
  /** Only MongoDB tells it. */
  readonly hostname: string | null;
  /** The address at which connections arrive. Only Redis tells it. */
  readonly ip: string | null;
}

/** `folder` is the server's data directory. `aside` names the directory inside it that takes the old files. */
export type MachineRestartJob = (
  | { readonly kind: 'restart' | 'upgrade'; readonly folder: string | null }
  | { readonly kind: 'resync'; readonly folder: string; readonly aside: string }
) & {
  /** The others find the server again if it comes back at another IP. */
  readonly mayMove?: boolean;
};

/** A unit, a container or a pod. It is JSON, and goes into the journal. */
export interface MachineService {
  /** The `placeName` of the connection's setting that it was found by. */
  readonly place: string;
  /** For people: where its commands run. */
  readonly where: string;
  readonly name: string;
  /** Of a pod, whose successor has the same name. */
  readonly uid?: string;
}

export interface ServiceCommand {
  /** For a pod, a request to the API server: method, path and precondition. */
  readonly argv: Argv;
  /** It touches the server's files, so it is only sent while the service is stopped. */
  readonly needsStop?: true;
  /** It is a test, which fails by printing something. */
  readonly printsNothing?: true;
  /** It gives up a claim, whose files stay on this PersistentVolume. The server keeps running, and it is safe to repeat. */
  readonly leavesVolume?: string;
}

export interface ServiceState {
  readonly status: 'running' | 'stopped' | 'changing';
  /** Differs after every start. */
  readonly instance: string;
}

export interface MachineControl {
  /**
   * The service of each `wanted` server, in their order. Throws `blocked` unless each is exactly one service, which none of the
   * `others` could be.
   */
  identify(
    wanted: readonly ServerProcessInfo[],
    others: readonly ServerProcessInfo[],
  ): Promise<readonly MachineService[]>;
  /** Only reads. Throws `blocked` if the job is not safe there. The last command starts the server. */
  commandsFor(
    service: MachineService,
    server: ServerProcessInfo,
    job: MachineRestartJob,
  ): Promise<readonly ServiceCommand[]>;
  stateOf(service: MachineService): Promise<ServiceState>;
  /** The words that start the service, or an empty text where they are unknown. They may hold passwords. */
  startCommandOf(service: MachineService): Promise<string>;
  /** False: not yet, because of a PodDisruptionBudget. Throws `blocked` if somebody else manages its restarts by now. */
  allowsStop(service: MachineService): Promise<boolean>;
  /** Throws unless the command succeeds. The caller has made sure that the run may change servers. */
  run(service: MachineService, command: ServiceCommand): Promise<void>;
}

/** What systemd and Docker each do on one host, and Kubernetes in one namespace. */
export interface ServiceManager {
  /** The services that run now, or at least those that may be one of `servers`. */
  list(servers: readonly ServerProcessInfo[]): Promise<readonly ServiceCandidate[]>;
  commandsFor(name: string, server: ServerProcessInfo, job: MachineRestartJob): Promise<readonly ServiceCommand[]>;
  stateOf(name: string): Promise<ServiceState>;
  startCommandOf(name: string): Promise<string>;
  /** Absent: always. */
  allowsStop?(name: string): Promise<boolean>;
  /** Absent: the command is a program on the host. */
  run?(name: string, command: ServiceCommand): Promise<void>;
}

export interface ServiceCandidate {
  readonly name: string;
  readonly uid?: string;
  is(server: ServerProcessInfo): boolean;
}

/** Runs a program that only reads, and throws unless it succeeds. */
export type RunReadOnlyProgram = (argv: Argv) => Promise<{ readonly stdout: string; readonly stderr: string }>;

/** Uptimes are whole seconds, and a slow answer makes a start seem later. */
export const START_TIME_TOLERANCE_MS = 20_000;
