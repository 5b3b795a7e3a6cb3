// The consoles that share the history of a deployment through its backup stores.

import type { ErrorData } from '../errors.ts';

/** All processes that use one data folder are one console. */
export interface TeamConsole {
  /** The fingerprint of the key that signs its files. */
  readonly id: string;
  /** The console states these two names itself. */
  readonly operator: string;
  readonly machine: string;
  /** True if it has proved that it knows the backup key, or if an operator here has confirmed it. Only then can its runs be taken over. */
  readonly isTrusted: boolean;
}

export interface KnownConsole extends TeamConsole {
  /** By this machine's clock. */
  readonly firstSeenMs: number;
  /** The time of its newest file, by its own clock. */
  readonly lastWrittenMs: number;
}

export interface ConnectionHistory {
  readonly profileId: string;
  /** Null until this console has written to the history. */
  readonly ownId: string | null;
  /** True if the servers have to say which consoles are theirs, and their passwords are not known. */
  readonly needsPasswords: boolean;
  /** The other consoles. */
  readonly consoles: readonly KnownConsole[];
  /** The stores that could not be read or written at the last try. */
  readonly behind: readonly { readonly storeId: string; readonly error: ErrorData }[];
  /** Files that are damaged, of a newer version, or encrypted with a key that this console lacks. */
  readonly skipped: readonly { readonly file: string; readonly error: ErrorData }[];
}

/** It has a row for each connection whose history this process has opened. */
export interface TeamState {
  readonly connections: Readonly<Record<string, ConnectionHistory>>;
}

export const TEAM_TABLES = ['connections'] as const;

export interface ChainFault {
  /** `unread`: the console's files could not be checked, so they are neither intact nor changed. */
  readonly kind: 'changed' | 'gap' | 'unread';
  readonly error: ErrorData;
}

/** What the stores hold of one console's chain of files. */
export interface ChainVerdict {
  readonly profileId: string;
  readonly console: TeamConsole;
  readonly isOwn: boolean;
  readonly lastWrittenMs: number;
  /** True if it stopped writing in the middle of a run, or has written nothing for a week. That is no fault of the chain. */
  readonly isSilent: boolean;
  readonly faults: readonly ChainFault[];
}

export interface TeamVerdict {
  readonly chains: readonly ChainVerdict[];
  /** The faults that belong to no known console, such as a store that cannot be read. */
  readonly faults: readonly ChainFault[];
}
