// The provisioning kit: the answers it is made from, its files, what the programs say of them, and how the running servers differ.

import type { Wording } from '../../text.ts';

/**
 * Every answer as it is typed, with its usual value: the limits are those of the course. An empty one follows from the others, and an empty
 * list of servers gives names such as `redis-1:6379`.
 */
export const DEFAULT_PROVISIONING_INPUTS = {
  name: 'shop',
  platform: 'both',
  tls: 'yes',
  monitoring: 'yes',
  network: '172.28.0',
  logMb: '100',
  logFiles: '5',

  redis: 'sentinel',
  redisServers: '',
  sentinels: '',
  master: 'mymaster',
  redisCpus: '0.5',
  redisMemoryMb: '1024',
  maxMemoryMb: '',
  eviction: 'noeviction',
  appendOnly: 'yes',
  redisImage: 'redis:8.2',

  mongo: 'replica-set',
  mongoServers: '',
  arbiter: '',
  replicaSet: 'rs0',
  database: 'shop',
  mongoCpus: '2',
  mongoMemoryMb: '4096',
  cacheMb: '',
  oplogMb: '2048',
  mongoImage: 'mongo:8.0',

  nginx: 'yes',
  site: 'shop.example',
  appServers: '',
  healthPath: '/health',
  rateLimit: '10',
  appCpus: '1',
  appMemoryMb: '2048',
  appImage: 'shop-server:1.0.0',
};
export type ProvisioningInputName = keyof typeof DEFAULT_PROVISIONING_INPUTS;
export type ProvisioningInputs = Readonly<Record<ProvisioningInputName, string>>;

const YES_NO = ['yes', 'no'] as const;

export const PROVISIONING_INPUT_CHOICES = {
  platform: ['both', 'machines', 'compose'],
  tls: YES_NO,
  monitoring: YES_NO,
  redis: ['sentinel', 'cluster', 'standalone', 'none'],
  eviction: [
    ...['allkeys-lru', 'allkeys-lfu', 'allkeys-random'],
    ...['volatile-lru', 'volatile-lfu', 'volatile-random', 'volatile-ttl', 'noeviction'],
  ],
  appendOnly: YES_NO,
  mongo: ['replica-set', 'standalone', 'none'],
  nginx: YES_NO,
} as const;

export interface SuggestedProvisioningInputs {
  readonly answers: ProvisioningInputs;
  /** What could not be taken from the connection, and why. */
  readonly notes: readonly Wording[];
}

export interface ProvisioningFile {
  /** Inside the kit, with `/`. */
  readonly path: string;
  readonly content: string;
  readonly isScript?: true;
}

export interface ProvisioningPreview {
  /** Empty while an answer is wrong. */
  readonly files: readonly ProvisioningFile[];
  /** What the answers allow, and what is still weak in production. */
  readonly warnings: readonly Wording[];
  readonly problems: Readonly<Partial<Record<ProvisioningInputName, Wording>>>;
}

export interface ProvisioningFileCheck {
  readonly file: string;
  readonly program: string;
  /** `unchecked`: the program is not on this machine. */
  readonly state: 'accepted' | 'refused' | 'unchecked';
  /** What the program said; for `unchecked`, what to run instead. */
  readonly said: Wording;
}

export interface ConfigDriftRemedy {
  /** Null: no runbook can do it. */
  readonly runbookId: string | null;
  readonly parameters: Readonly<Record<string, string>>;
  /** What a person does: instead of a runbook, or when the runbook asks. */
  readonly byHand: Wording | null;
}

export interface ComparedConfigSetting {
  readonly setting: string;
  readonly wanted: string;
  /** In the unit of `wanted`. Null: not known. */
  readonly running: string | null;
  readonly state: 'same' | 'differs' | 'unknown';
  /** Why it is not known. */
  readonly why: Wording | null;
  readonly remedy: ConfigDriftRemedy | null;
}

export interface ServerConfigComparison {
  /** `limits`: what the machines or containers allow their programs. */
  readonly kind: 'redis' | 'sentinel' | 'mongod' | 'nginx' | 'limits';
  /** `host:port`; empty where the lines are about all servers of that kind. */
  readonly server: string;
  /** Of the kit. */
  readonly file: string;
  readonly lines: readonly ComparedConfigSetting[];
}

export interface ProvisioningComparison {
  readonly atMs: number;
  readonly servers: readonly ServerConfigComparison[];
}

export function countComparedSettings(
  servers: readonly ServerConfigComparison[],
): Readonly<Record<ComparedConfigSetting['state'], number>> {
  const count = (wanted: ComparedConfigSetting['state']): number =>
    servers.flatMap(({ lines }) => lines).filter(({ state }) => state === wanted).length;
  return { same: count('same'), differs: count('differs'), unknown: count('unknown') };
}
