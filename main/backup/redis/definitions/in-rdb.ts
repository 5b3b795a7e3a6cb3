// Finds the definitions in the records of an RDB. A layout that is not known never fails a backup: the record then counts as unread.

import { damaged } from '../../../kit/damage.ts';
import type { RdbCursor } from '../../../servers/redis/rdb/rdb-cursor.ts';
import { RedisDefinition } from './definition.ts';
import { peekModuleItems } from './module-items.ts';
import { readSearchDictionaries, readSearchIndexes } from './search-in-rdb.ts';
import { readTimeSeriesHead, TIME_SERIES_TYPE } from './time-series.ts';

const AUX_READERS = new Map([
  ['ft_index0', readSearchIndexes],
  ['scdtype00', readSearchDictionaries],
]);

export const holdsDefinitions = (moduleType: string): boolean =>
  moduleType === TIME_SERIES_TYPE || AUX_READERS.has(moduleType);

/** `from`: where the id of the module's data type begins. Returns null if the record cannot be read. */
export function definitionsInModuleAux(
  moduleType: string,
  cursor: RdbCursor,
  from: number,
): readonly RedisDefinition[] | null {
  const read = AUX_READERS.get(moduleType);
  if (read === undefined) return null;
  return peekModuleItems(cursor, from, (items) => {
    items.integer(); // whether it stands before the keys or behind them
    const definitions = read(items);
    items.end();
    return definitions;
  });
}

/** They stand before the samples, so the value need not be whole. A rule that cannot be read still travels inside the value. */
export function compactionRulesInValue(cursor: RdbCursor, from: number, database: number): readonly RedisDefinition[] {
  return peekModuleItems(cursor, from, (items) => readTimeSeriesHead(items, database).rules) ?? [];
}

/** A backup by SCAN writes each as JSON into an auxiliary field. Throws `damaged`. */
export function definitionInAuxField(json: string): RedisDefinition {
  try {
    return RedisDefinition.parse(JSON.parse(json));
  } catch {
    throw damaged('damage.string-has-unknown-form');
  }
}
