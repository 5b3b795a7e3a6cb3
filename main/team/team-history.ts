// What the rest of Marsad sees of the history that consoles share.

import type { Progress } from '../../shared/model/runs/progress.ts';
import type { ConnectionHistory, TeamConsole, TeamState, TeamVerdict } from '../../shared/model/team.ts';
import type { Live } from '../kit/live.ts';

/** Stands in an unencrypted history for the hash of a password. */
export const WITHHELD = '(hash withheld)';

/** Files of this machine that only grow. The history sends their new lines by itself. An audit log is named by its chain. */
export type FileLogKind = 'run' | 'incident' | 'audit';
/** Logs that exist only in the history. */
export type PostedLogKind = 'approval' | 'schedules';
export type LogKind = FileLogKind | PostedLogKind;

/** What one other console has added to a log. Anybody who can write to the store can make one, so its lines are untrusted input. */
export interface SharedLog {
  /** The connection of this console through which it came. The lines have the other console's id for it. */
  readonly profileId: string;
  /** Absent once that connection has been removed. */
  readonly profileName?: string | undefined;
  readonly console: TeamConsole;
  readonly name: string;
  /** JSON texts, in the order in which they were written. */
  readonly lines: readonly string[];
  /** The index of the first line that comes after missing ones. Null if none is missing. */
  readonly gapAt: number | null;
}

/** Reads this machine's copy, and never waits for a store. */
export interface SharedLogs {
  /** The logs to which other consoles have added, each with a number that grows with it. */
  names(kind: LogKind): ReadonlyMap<string, number>;
  /** One for each console that has added to it, ordered by their ids. */
  logs(kind: LogKind, name: string): readonly SharedLog[];
  /** Tells of the logs that have changed. Returns the function that stops it. */
  onChange(listener: (kind: LogKind, names: readonly string[]) => void): () => void;
}

export interface TeamHistory extends SharedLogs {
  readonly state: Live<TeamState>;
  /** False for a lab, and for a connection without a store that another machine could reach. */
  isShared(profileId: string): boolean;
  /** Adds a line to a log, unless it equals this console's last line there. It is sent in the background. */
  post(kind: PostedLogKind, profileId: string, name: string, line: string): Promise<void>;
  /**
   * Sends what is new here and reads what is new in the stores. A store that fails or stalls is listed as `behind`. A console that stays open
   * does this by itself for its connected profiles. Null unless `isShared`.
   */
  sync(profileId: string, isPatient?: boolean): Promise<ConnectionHistory | null>;
  /** Sends what is new here for every connection whose history is open. */
  flush(): Promise<readonly ConnectionHistory[]>;
  /** Reads every file of every connection whose history is open, and checks all chains. */
  verify(): Promise<TeamVerdict>;
  /** Throws `not_found`. */
  setTrusted(consoleId: string, isTrusted: boolean): Promise<void>;
}

/** A run that a process is executing. */
export interface RunBeat {
  readonly runId: string;
  /** By step. */
  readonly progress: Readonly<Record<string, Progress>>;
}

/** The last time that another console said it was executing a run. */
export interface SignOfLife extends RunBeat {
  readonly consoleId: string;
  /** Of the batch that said so. */
  readonly number: number;
  /** By this machine's clock. */
  readonly heardMs: number;
  /** By that console's clock. */
  readonly writtenMs: number;
  readonly isGone: boolean;
}

/** What the history asks of the runbook engine. */
export interface RunWatcher {
  beats(profileId: string): readonly RunBeat[];
  /** True while another console's run makes progress that somebody may be following. */
  isBusyElsewhere(profileId: string): boolean;
  /** The runs of other consoles that nobody seems to execute any more. */
  findAbandoned(profileId: string): Promise<readonly SignOfLife[]>;
  /** Resolves when the list of runs shows what has arrived. */
  refresh(): Promise<void>;
}

/** What the runbook engine asks of the history. */
export interface SharedRuns extends SharedLogs, Pick<TeamHistory, 'sync'> {
  watchRuns(watcher: RunWatcher): void;
  hasOtherConsoles(profileId: string): boolean;
  /** True if there are other consoles, and a store cannot be reached. */
  mayLackNews(profileId: string): boolean;
  signOfLife(consoleId: string, runId: string): SignOfLife | undefined;
  /** The run's journal has grown. It is sent within a second. */
  noteGrowth(profileId: string, runId: string): void;
  /** Sends at once, and waits for that only while the stores are quick. Never rejects. */
  sendAhead(profileId: string): Promise<void>;
}
