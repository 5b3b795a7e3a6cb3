// What a mirror needs from one kind of database: the names in its log, and a way to copy by name.

import type { AppError } from '../../../shared/errors.ts';
import { SYSTEM_LABELS, type MovedSystem, type MoveProgress } from '../../../shared/model/move.ts';
import type { Wording } from '../../../shared/text.ts';
import { appError } from '../../kit/app-error.ts';
import type { CopyContext, Side } from '../side.ts';
import type { Names } from './names.ts';

/** The mirror's list of what has to be copied. */
export interface Changes {
  /** The log has named it. */
  changed(space: string, name: string): void;
  /** The copy that is about to be read has all that the log has said of it. */
  covered(space: string, name: string): void;
  /** A comparison has found it different, so its copy is read back. */
  differs(space: string, name: string): void;
  /** Null unless so many names wait that whoever adds them has to. */
  untilRoom(): Promise<void> | null;
  /** Resolves when all names so far are copied, and no earlier copy is under way. */
  untilCopied(): Promise<void>;
}

export interface ChannelOptions<State> {
  readonly source: Side;
  /** Its signal ends the channel. */
  readonly target: Side & CopyContext;
  readonly changes: Changes;
  /** Of the last checkpoint. */
  readonly saved: State | undefined;
  /** The operator has agreed that whatever only the target has is lost. */
  readonly isResync: boolean;
  /** False where a server withholds its log. */
  readonly hasLog: Readonly<Record<'source' | 'target', boolean>>;
}

export interface NameRefusal {
  readonly space: string;
  readonly name: string;
  readonly reason: Wording;
}

export interface Channel<State = unknown> extends AsyncDisposable {
  /** The log's position, and what has yet to be copied or compared in full. It holds once the names so far are copied. */
  state(): State;
  /** The state from which the opposite direction begins. Nothing may be written to the target meanwhile. */
  reversed(): Promise<State>;
  progress(): Pick<MoveProgress, 'phase' | 'done' | 'obstacles' | 'crossSlot'>;
  /** The log has given every write from before this time of the monotonic clock. */
  readonly readUpToMs: number;
  /** Counts the writes in the log that cannot be an expiry. */
  readonly clientWrites: number;
  /** How long the work takes that has to wait for the pause. */
  readonly finalWorkMs: number;

  /** Reads the log until the signal aborts. Throws when the channel has to be opened again. */
  follow(): Promise<void>;
  /** Waits for every write that the source has acknowledged. `isFinal`: the source is fenced, so the work of the pause becomes due. */
  readToEnd(isFinal: boolean): Promise<void>;

  /** True while `upkeep` has work: the first copy, definitions, or a comparison. */
  readonly needsUpkeep: boolean;
  upkeep(): Promise<void>;
  /** Somebody else may have written to the target, so everything is compared again. */
  doubt(): void;

  /** True if it has writes of its own for the next `copy`. */
  readonly hasPendingWrites: boolean;
  /** Copies `changed` and `doubted` as the source has them now, and reads the copies of `doubted` back. */
  copy(changed: Names, doubted: Names): Promise<readonly NameRefusal[]>;
  /** True if the target's replicas have all copies. Throws if some may be lost. */
  confirm(): Promise<boolean>;
  /** The last check before a commit. Throws if the sides differ. */
  requireEqual(): Promise<void>;
}

export type OpenChannel<State> = (options: ChannelOptions<State>) => Promise<Channel<State>>;

export function sourceWentBack({ source, target }: ChannelOptions<unknown>, system: MovedSystem): AppError {
  const values = { system: SYSTEM_LABELS[system], source: source.profile.name, target: target.profile.name };
  return appError('conflict', 'move.went-back', values, { retryable: false });
}
