import { z } from 'zod';
import { defineRpcCall, EmptyInput, defineRpcStream } from './define.ts';
import {
  ScheduleDraft,
  SCHEDULES_TABLES,
  type Schedule,
  type ScheduleOutcome,
  type SchedulesState,
  type UnschedulableReason,
} from '../model/schedule.ts';
import type { SharedSchedule } from '../model/places/shared-schedule.ts';
import type { Language, Wording } from '../text.ts';

const OnSchedule = z.strictObject({ id: z.string().max(100) });

/** What an expression means: the words, and the next due times; or what is wrong with it. */
export interface CronPreview {
  readonly problem: string | null;
  readonly inWords: Readonly<Record<Language, string>>;
  readonly nextMs: readonly number[];
}

export interface SchedulePreset {
  readonly id: string;
  readonly runbookId: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly cron: string;
  readonly missed: Schedule['missed'];
}

export interface ScheduleChoices {
  readonly runbooks: readonly {
    readonly id: string;
    readonly refusal: UnschedulableReason | null;
    /** The profile's name must be typed when it is saved. */
    readonly asksName: boolean;
  }[];
  /** Only those whose runbook is there and can be scheduled on this profile. */
  readonly presets: readonly SchedulePreset[];
  /** Where this machine is. */
  readonly timeZone: string;
}

/** What this machine lacks to run a connection's schedules unattended. */
export interface ScheduleObstacles {
  /** Why a restore drill cannot start its temporary servers. */
  readonly drill: readonly Wording[];
  /** A restart loses a password or key that is in use. */
  readonly hasTypedSecrets: boolean;
  /** The connection's user may not read MongoDB's users. It is false also while MongoDB cannot be asked. */
  readonly areUsersDenied: boolean;
}

export interface KeptBackupKey {
  readonly keyId: string;
  /** The path of `schedule.env`, or null if the key is in the keystore only. */
  readonly file: string | null;
}

/** The system's own schedulers; `tasks` is that of Windows. */
export const SYSTEM_SCHEDULER_KINDS = ['systemd', 'cron', 'tasks'] as const;
export type SystemSchedulerKind = (typeof SYSTEM_SCHEDULER_KINDS)[number];

/** Files for the system's own scheduler, as text: nothing is installed. */
export interface SystemSchedulerFiles {
  readonly files: readonly { readonly name: string; readonly content: string }[];
  /** Commands to type, in order. */
  readonly install: readonly string[];
  readonly notes: readonly ('regenerate' | 'linger' | 'logged-in' | 'secrets' | 'time-zones' | 'none')[];
}

export interface SystemSchedulerExport extends SystemSchedulerFiles {
  readonly kind: SystemSchedulerKind;
  /** What this system has, the one it uses first. */
  readonly kinds: readonly SystemSchedulerKind[];
}

export const schedulesContract = {
  'schedules.watch': defineRpcStream<SchedulesState>()(EmptyInput, SCHEDULES_TABLES),
  'schedules.preview': defineRpcCall<CronPreview>()(
    'read',
    z.strictObject({
      cron: z.string().max(200),
      timeZone: z.string().max(100),
      count: z.number().int().min(1).max(50).default(5),
    }),
  ),
  'schedules.choices': defineRpcCall<ScheduleChoices>()('read', z.strictObject({ profileId: z.string().max(100) })),
  'schedules.obstacles': defineRpcCall<ScheduleObstacles>()('read', z.strictObject({ profileId: z.string().max(100) })),
  /** Stores a backup key for the connection's unattended runs. It does not change the connection. */
  'schedules.keepBackupKey': defineRpcCall<KeptBackupKey>()(
    'write',
    z.strictObject({ profileId: z.string().max(100), recoveryText: z.string().max(200) }),
  ),
  /** The schedules of the other consoles, as far as this one has read their history. `profileId` null: of all connections. */
  'schedules.shared': defineRpcCall<readonly SharedSchedule[]>()(
    'read',
    z.strictObject({ profileId: z.string().max(100).nullable() }),
  ),
  /** `id` null: a new one. `confirmation`: the profile's name, where the runbook changes a production profile. */
  'schedules.save': defineRpcCall<Schedule>()(
    'write',
    z.strictObject({
      id: z.string().max(100).nullable(),
      schedule: ScheduleDraft,
      confirmation: z.string().max(200).default(''),
      /** Without it, a new schedule is refused while another console has one that does the same. */
      allowDuplicate: z.boolean().default(false),
    }),
  ),
  'schedules.remove': defineRpcCall<null>()('write', OnSchedule),
  'schedules.setEnabled': defineRpcCall<null>()('write', OnSchedule.extend({ enabled: z.boolean() })),
  /** Begins it now. Only runbooks that change no server: others show their plan first. Resolves when it has begun. */
  'schedules.runNow': defineRpcCall<ScheduleOutcome>()('write', OnSchedule),
  /** What `runDue` would run now, by profile: whoever runs it connects these first. */
  'schedules.due': defineRpcCall<
    readonly { readonly id: string; readonly profileId: string; readonly otherProfileIds: readonly string[] }[]
  >()('read', z.strictObject({ profileId: z.string().max(100).nullable() })),
  /** Runs what is due now, and resolves when all of it has ended. */
  'schedules.runDue': defineRpcCall<readonly ScheduleOutcome[]>()(
    'write',
    z.strictObject({ onProfile: z.string().max(100).nullable() }),
  ),
  /** `kind` null: the one this system uses. */
  'schedules.units': defineRpcCall<SystemSchedulerExport>()(
    'read',
    z.strictObject({ kind: z.enum(SYSTEM_SCHEDULER_KINDS).nullable() }),
  ),
};
