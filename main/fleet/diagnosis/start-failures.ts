// Why a server exits when it starts, from its log. No server can be asked for that over the network. Pure.

import type { KeyAfter } from '../../../shared/text.ts';
import { ENGLISH_ENGINE_TEXTS } from '../../../shared/texts/texts.ts';

type FailureName = KeyAfter<typeof ENGLISH_ENGINE_TEXTS, 'exit.'>;

/** What Redis and mongod log. The first row that matches counts, because a full disk also makes other things fail. */
export const START_FAILURES: Readonly<Record<FailureName, RegExp>> = {
  'disk-full': /No space left on device|Disk quota exceeded/,
  'open-files': /Too many open files/,
  'port-taken': /Address already in use/,
  'folder-locked': /DBPathInUse|is already used by a different \w+ Cluster node/,
  keyfile: /permissions on .* are too open|Unable to acquire security key|Read security file failed/,
  permissions: /Permission denied|Read-only file system|read-only directory/,
  'nodes-file': /corrupted cluster config file/,
  aof: /(?:Bad file format|Unexpected end of file) reading the append only file/,
  'rdb-version': /Can't handle RDB format version/,
  rdb: /Wrong RDB checksum|Short read or OOM loading DB|Wrong signature trying to load DB|Internal error in RDB reading/,
  version:
    /UPGRADE PROBLEM|Wrong mongod version|Invalid feature ?compatibility ?version|too recent to start up|Version incompatibility/i,
  storage: /WT_TRY_SALVAGE|WT_PANIC|read checksum error|metadata corruption/,
  certificate: /InvalidSSLConfiguration|SSL certificate is expired|Failed to configure TLS/,
  configuration: /FATAL CONFIG FILE ERROR|Unrecognized option|Error parsing (?:YAML|command line)/,
};

const STARTING = /is starting oO0|SERVER RESTARTED/;
/** Redis logs these and starts all the same. */
const HARMLESS =
  /Failed to write PID file|Unable to write oom_score_adj|Server can't set maximum open files|# WARNING\b/;
const MAX_LENGTH = 400;

export interface StartFailure {
  readonly name: FailureName;
  readonly line: string;
  readonly isRedis: boolean;
}

/** Only the last start counts. Null: its lines name no known cause. */
export function findStartFailure(log: string): StartFailure | null {
  const all = log.split('\n').filter((line) => !HARMLESS.test(line));
  const lines = all.slice(
    Math.max(
      0,
      all.findLastIndex((line) => STARTING.test(line)),
    ),
  );
  for (const [name, pattern] of Object.entries(START_FAILURES)) {
    const line = lines.findLast((each) => pattern.test(each));
    if (line !== undefined)
      return {
        name: name as FailureName,
        isRedis: lines.some((each) => /\b\d+:[CMS] \d\d |FATAL CONFIG FILE/.test(each)),
        line: line
          .slice(Math.max(0, line.search(pattern) - MAX_LENGTH / 2))
          .slice(0, MAX_LENGTH)
          .trim(),
      };
  }
  return null;
}
