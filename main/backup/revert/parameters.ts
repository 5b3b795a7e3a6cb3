// What a revert can be asked for. `read-request.ts` says what it means.

import { z } from 'zod';
import { numberParameterSchema } from '../../../shared/input/number-parameter.ts';
import { parseDuration } from '../../../shared/input/numbers.ts';
import { WRITE_KINDS } from '../../../shared/model/revert.ts';
import { splitCommaList } from '../../../shared/name-patterns.ts';
import { runbookCommand } from '../../../shared/writers/marsad-command.ts';

export const LONGEST_AROUND_MS = 86_400_000;

const typed = (most: number) => z.string().min(1).max(most).optional();

const groupIds = (id: RegExp) =>
  z
    .string()
    .max(20_000)
    .transform((list) => [...splitCommaList(list)])
    .pipe(z.array(z.string().regex(id)))
    .optional();

export const RevertParameters = z.strictObject({
  from: typed(100),
  to: typed(100),
  /** Within the two times, only the write at this offset. See `RevertRule.offset`. */
  offset: numberParameterSchema(z.number().int().min(0).max(Number.MAX_SAFE_INTEGER)).optional(),
  /** Ids of marks of the timeline. With the two times, those are the bounds of the selected writes. */
  mark: typed(2000),
  /** How far the ledger reaches on each side, in milliseconds. */
  around: z
    .string()
    .transform((text) => parseDuration(text) ?? 0)
    .refine((ms) => ms >= 5000 && ms <= LONGEST_AROUND_MS, 'schema.around')
    .optional(),
  /** Ids of groups of the ledger that are taken back or kept, whatever it says. `take=unsure` takes all that are unsure. */
  take: groupIds(/^(?:[0-9a-f]{8}|unsure)$/),
  keep: groupIds(/^[0-9a-f]{8}$/),
  /** The id of an earlier revert's run, in place of everything that selects writes. */
  undo: z
    .string()
    .regex(/^[\w-]{1,100}$/)
    .optional(),
  /** `usual`: the databases that the other parameters speak of, or else all whose writes are saved. */
  what: z.enum(['usual', 'all', 'mongo', 'redis']).default('usual'),
  collections: typed(10_000),
  redisKeys: typed(20_000),
  redisDatabase: numberParameterSchema(z.number().int().min(0).max(1_000_000)).optional(),
  kinds: z
    .string()
    .transform((list) => [...splitCommaList(list)])
    .pipe(z.array(z.enum(WRITE_KINDS)).min(1))
    .optional(),
  fields: typed(10_000),
  filter: typed(10_000),
  id: typed(4000),
  conflict: z.enum(['newer', 'old']).default('newer'),
  /** `merge`: also a queue whose jobs may then be lost or run twice. */
  queues: z.enum(['together', 'merge']).default('together'),
  /** Documents or keys per second. */
  rate: numberParameterSchema(z.number().int().positive().max(10_000_000)).optional(),
});

export type RevertRequest = z.output<typeof RevertParameters>;

export function revertCommand({ what, conflict, queues, ...asked }: RevertRequest, profileId: string): string {
  const given = {
    ...asked,
    around: asked.around && `${asked.around / 1000}s`,
    ...(what !== 'usual' && { what }),
    ...(conflict !== 'newer' && { conflict }),
    ...(queues === 'merge' && { queues }),
  };
  const written = Object.entries(given).map(([name, value]) => [name, value?.toString()]);
  return runbookCommand('run', 'backup.revert', Object.fromEntries(written), profileId);
}
