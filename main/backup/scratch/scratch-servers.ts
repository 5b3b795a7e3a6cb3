// The empty servers that the library needs for replays, previews and drills. main/lab/scratch starts them.

import { AppError } from '../../../shared/errors.ts';
import { Profile } from '../../../shared/model/profile.ts';
import type { MongoAccess } from '../../servers/mongo/mongo-access.ts';
import type { RedisAccess } from '../../servers/redis/redis-access.ts';

export interface ScratchServerKinds {
  readonly redis: boolean;
  readonly mongo: boolean;
  /** A mongod of this version's release series is preferred, if one is installed and the user has named none. */
  readonly mongoVersion?: string | undefined;
}

export interface ScratchCapacity {
  readonly diskBytes: number;
  readonly memoryBytes: number;
}

/** Nobody else knows these servers, so everything may be written to them. */
export interface ScratchTarget {
  readonly redis: RedisAccess | null;
  readonly mongo: MongoAccess | null;
  /** The error to report for work that failed, before `close`. If a server has exited, the work's own would blame "the primary". */
  causeOf(error: unknown): unknown;
  /** Ends the servers and removes their folder. A second call does nothing. */
  close(): Promise<void>;
}

export interface OpenScratchOptions extends ScratchServerKinds {
  /** Redis accepts DEBUG, by which it loads an AOF. */
  readonly allowsDebug?: boolean;
  /** Default: the one that labs run. */
  readonly redisProgram?: RedisProgram | undefined;
  readonly signal: AbortSignal;
  /** Called if another console of this machine has its servers running, and this one has to wait. */
  readonly onWaiting: () => void;
  /** The servers of one run share a turn, because one of its steps may hold its server while it waits for another. */
  readonly runId?: string | undefined;
  /** For background work: the servers run at low priority, and this is called when somebody else waits for the turn. */
  readonly onWanted?: () => void;
  /** Called before the servers are ready, with a private folder that goes with them, even if this console is killed. */
  readonly onFolder?: (folder: string) => void;
}

export interface ScratchTargets {
  /** Versions of the installed programs; null for a kind that is not asked for. Throws `not_found` and says what to install. */
  versions(kinds: ScratchServerKinds): Promise<{ readonly redis: string | null; readonly mongo: string | null }>;
  /** The mongod that Marsad can fetch for a backup that its present one is too old for. After `fetch`, `open` starts that one. */
  newerMongod(version: string): Promise<{ readonly version: string; fetch(): Promise<unknown> } | null>;
  /** The memory and disk that this machine has left for them. */
  room(): Promise<ScratchCapacity>;
  /** Waits for its turn. Rejects if the servers do not start, and with `cancelled`. */
  open(options: OpenScratchOptions): Promise<ScratchTarget>;
  /** The installed program that best replays what such a server wrote. Throws `not_found`. */
  programFor(
    wanted: RedisRelease,
    options?: { readonly modules?: readonly string[]; readonly mayFetch?: boolean },
  ): Promise<RedisProgram>;
  /** A place on the servers' disk for files that outlast them. Its user removes it, or else `sweep` does after a day. */
  workFolder(name: string): string;
  /** Removes what a console left that ended together with its supervisor. Does nothing while another console uses its servers. */
  sweep(): Promise<void>;
}

export interface RedisRelease {
  readonly server: 'Redis' | 'Valkey';
  readonly version: string;
}

export interface RedisProgram extends RedisRelease {
  readonly path: string;
  /** The user has named it. */
  readonly isNamed: boolean;
  /** The files of the modules that it is to load. */
  readonly moduleFiles?: readonly string[];
  /** The modules that were asked for, and that this machine lacks. */
  readonly lacks?: readonly string[];
}

export interface ConnectionAccess {
  readonly profile: Profile;
  readonly redis: RedisAccess | null;
  readonly mongo: MongoAccess | null;
}

/** The way to the servers of another saved connection, which a user may name in place of scratch servers. */
export interface OtherConnections {
  /** The result only reads. */
  read(profileId: string, signal: AbortSignal): Promise<ConnectionAccess & { readonly isReadOnly: boolean }>;
  /** Takes the leases that a restore takes. The result may write until it is closed. */
  hold(request: {
    readonly profileId: string;
    readonly areas: readonly ('redis' | 'mongo')[];
    readonly operator: string;
    readonly runId: string;
    readonly runbookId: string;
    readonly signal: AbortSignal;
    onLost(error: AppError): void;
  }): Promise<{ readonly context: ConnectionAccess; close(): Promise<void> }>;
}
