// The only parser of INFO commandstats: `cmdstat_get:calls=1,usec=9,usec_per_call=9.00,rejected_calls=0,failed_calls=0`.

import { infoFieldsWithPrefix, type RedisInfo } from '../reading/parse-info.ts';

const PREFIX = 'cmdstat_';

export interface CommandStat {
  /** In lower case, such as `client|list`. */
  readonly name: string;
  readonly calls: number;
  readonly micros: number;
  /** Both are null before Redis 6.2. */
  readonly rejected: number | null;
  readonly failed: number | null;
}

/** Of the commands whose names begin so. Every server has served some command, so without any it has withheld the section. */
export function parseCommandStats(info: RedisInfo, start = ''): readonly CommandStat[] {
  return infoFieldsWithPrefix(info, PREFIX + start).map(([field, value]) =>
    parseStat(field.slice(PREFIX.length), value),
  );
}

/** A command that has never been sent has no line. */
export function callsIn(info: RedisInfo, name: string): number {
  return parseStat(name, info.get(PREFIX + name) ?? '').calls;
}

function parseStat(name: string, value: string): CommandStat {
  const figure = (label: string): number | null => {
    const start = value.indexOf(label);
    return start < 0 ? null : Number.parseInt(value.slice(start + label.length), 10) || 0;
  };
  return {
    name,
    calls: figure('calls=') ?? 0,
    micros: figure('usec=') ?? 0,
    rejected: figure('rejected_calls='),
    failed: figure('failed_calls='),
  };
}
