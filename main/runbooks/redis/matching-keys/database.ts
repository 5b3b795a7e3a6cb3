// The parameter `database` of runbooks about keys. Left out, it is the connection's.

import { z } from 'zod';
import { RedisDatabase } from '../../../../shared/model/profile.ts';
import { field } from '../../parts.ts';

export const databaseField = field('database', 'number');

/** Digits only: `Number` would read an empty value as database 0. */
export const Database = z.coerce
  .string()
  .regex(/^\d+$/, 'schema.redis-database')
  .transform(Number)
  .pipe(RedisDatabase)
  .optional();

/**
 * Plan data of a runbook that works in one database. Runs that older versions journalled have none, which means 0. Their plans still
 * use the titles without a database, so those stay in the catalogues.
 */
export interface InDatabase {
  readonly database?: number;
}
