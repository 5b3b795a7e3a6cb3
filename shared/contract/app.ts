import { z } from 'zod';
import { defineRpcCall, EmptyInput, defineRpcStream } from './define.ts';
import { Settings } from '../model/settings.ts';
import type { HelpTask } from '../manual/tasks.ts';
import type { Wording } from '../text.ts';

/** Why the keystore of the system cannot be used: `keystore.<gap>` of shared/texts says it. */
export type KeystoreUnavailableReason = 'desktop-only' | 'old-runtime' | 'no-keyring' | 'locked';

export interface AppInfo {
  readonly version: string;
  /** Its SPDX name. */
  /** Null where the build does not know it. */
  readonly commit: string | null;
  readonly licence: string;
  readonly face: 'desktop' | 'browser' | 'command-line';
  readonly platform: string;
  /** Of whoever runs this console; no setting changes it. */
  readonly login: string;
  /** Where secrets are kept. `available: false` says why they are asked for in each session instead. */
  readonly secretStorage: {
    readonly available: boolean;
    readonly backend: string;
    readonly reason: KeystoreUnavailableReason | null;
  };
  readonly paths: { readonly settings: string; readonly data: string; readonly cache: string };
}

export interface SettingsState {
  readonly settings: Settings;
}

/** A file of the settings that could not be understood: it counts for nothing until it is corrected. */
export interface DamagedSettingsFile {
  /** Its name, without the folder. */
  readonly file: string;
  /** What is wrong, with the path of the field; never a value of the file. */
  readonly fault: Wording;
  /** Its path. Marsad does not change or move it. */
  readonly keptAs: string;
}

export interface DamagedFilesState {
  readonly files: Readonly<Record<string, DamagedSettingsFile>>;
}
export const DAMAGED_FILES_TABLES = ['files'] as const satisfies readonly (keyof DamagedFilesState)[];

/** The lab as its supervisor reports it; `running: false` where there is none. */
export interface LabState {
  readonly lab: {
    readonly running: boolean;
    /** Its servers start, or are given their data. */
    readonly isStarting?: true;
    readonly folder: string;
    readonly profileId: string | null;
    readonly load: 'on' | 'off';
    /** A primary with replicas and Sentinels runs beside the rest, with a connection of its own. */
    readonly hasSentinels: boolean;
    /** The same for servers that ask for a login and speak TLS only. */
    readonly hasSecure: boolean;
    /** The same for empty servers, to which the shop can be moved. */
    readonly hasNew: boolean;
    readonly servers: readonly {
      readonly name: string;
      readonly kind: 'redis' | 'mongod';
      readonly port: number;
      readonly pid: number;
      /** False: its process is gone; `marsad lab restart <port>` starts it again. */
      readonly running: boolean;
    }[];
  };
}

export const appContract = {
  'app.info': defineRpcCall<AppInfo>()('read', EmptyInput),
  'settings.watch': defineRpcStream<SettingsState>()(EmptyInput, []),
  'settings.save': defineRpcCall<Settings>()('write', Settings.partial()),
  'settings.damage': defineRpcStream<DamagedFilesState>()(EmptyInput, DAMAGED_FILES_TABLES),
  'lab.watch': defineRpcStream<LabState>()(EmptyInput, []),
  /** Answers when it is ready. It ends with this console, unless another one uses it. */
  'lab.start': defineRpcCall<null>()('write', EmptyInput),
  'lab.startServer': defineRpcCall<null>()('write', z.strictObject({ port: z.int() })),
  'lab.startSentinel': defineRpcCall<null>()('write', EmptyInput),
  'lab.startSecure': defineRpcCall<null>()('write', EmptyInput),
  'lab.startNew': defineRpcCall<null>()('write', EmptyInput),
  'lab.setLoad': defineRpcCall<null>()('write', z.strictObject({ load: z.enum(['on', 'off']) })),
};

/** Asked for when somebody opens the help, so that none of it weighs on the first load of the page. */
export const manualContract = {
  'manual.tasks': defineRpcCall<readonly HelpTask[]>()('read', EmptyInput),
};
