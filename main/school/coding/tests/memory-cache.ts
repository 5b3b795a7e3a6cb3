// A cache in memory that drops what was used least recently. Two cases catch the usual faults: an overwrite that evicts, and a cached 0
// that counts as a miss.

import type { SeededRandom } from '../../../lab/sample/random.ts';
import {
  uniqueRandomKeys,
  codingTestCaseFromCalls,
  type CodingTestSuite,
  type CodingTestCall,
  type CodingTestCase,
} from '../code-test.ts';
import type { CodingTestTextKey } from '../coding-words.ts';

/** Writes down moves, and knows their right answers from a cache of its own. */
function script(random: SeededRandom, maxSize = random.integer(3, 6)) {
  const held = new Map<string, unknown>();
  const moves: CodingTestCall[] = [];
  const keep = (key: string, value: unknown): void => {
    held.delete(key);
    held.set(key, value);
    if (held.size > maxSize) held.delete(held.keys().next().value!);
  };
  const set = (key: string, value: unknown = random.integer(1, 9_999)): void => {
    keep(key, value);
    moves.push({ does: ['set', key, value] });
  };
  const keys = uniqueRandomKeys(random, maxSize * 2);
  return {
    keys,
    first: keys.slice(0, maxSize),
    later: keys.slice(maxSize),
    set,
    get(key: string, otherwise: CodingTestTextKey): void {
      if (held.has(key)) keep(key, held.get(key));
      moves.push({ does: ['get', key], wants: { call: `get("${key}")`, answer: held.get(key) ?? null, otherwise } });
    },
    delete(key: string): void {
      held.delete(key);
      moves.push({ does: ['delete', key] });
    },
    read(key: string, loaded: unknown, otherwise: CodingTestTextKey): void {
      const answer = held.has(key) ? { value: held.get(key), loads: 0 } : { value: loaded, loads: 1 };
      keep(key, answer.value);
      moves.push({ does: ['read', key, loaded], wants: { call: `read("${key}")`, answer, otherwise } });
    },
    trial: (): CodingTestCase => codingTestCaseFromCalls(moves, { maxSize }),
  };
}

/** A case that begins with a full cache. */
const whenFull =
  (write: (cache: ReturnType<typeof script>, random: SeededRandom) => void) =>
  (random: SeededRandom): CodingTestCase => {
    const cache = script(random);
    for (const key of cache.first) cache.set(key);
    write(cache, random);
    return cache.trial();
  };

export const lruCacheCodingTest: CodingTestSuite = {
  declares: 'MemoryCache',
  cases: [
    {
      id: 'stores',
      title: 'memory.stores',
      make: whenFull((cache, random) => {
        for (const key of cache.keys) cache.get(key, 'memory.stores.wrong');
        const gone = random.pick(cache.first);
        cache.delete(gone);
        cache.get(gone, 'memory.stores.delete');
      }),
    },
    {
      id: 'evicts',
      title: 'memory.evicts',
      make: whenFull((cache) => {
        for (const key of cache.later.slice(0, 2)) cache.set(key);
        for (const key of cache.keys) cache.get(key, 'memory.evicts.wrong');
      }),
    },
    {
      id: 'recency',
      title: 'memory.recency',
      make: whenFull((cache) => {
        cache.get(cache.first[0]!, 'memory.stores.wrong');
        cache.set(cache.later[0]!);
        for (const key of cache.keys) cache.get(key, 'memory.recency.wrong');
      }),
    },
    {
      id: 'overwrite',
      title: 'memory.overwrite',
      make: whenFull((cache, random) => {
        cache.set(random.pick(cache.first.slice(1)));
        for (const key of cache.first) cache.get(key, 'memory.overwrite.wrong');
        cache.set(cache.first[0]!);
        cache.set(cache.later[0]!);
        for (const key of cache.keys) cache.get(key, 'memory.overwrite.recency');
      }),
    },
    {
      id: 'zero',
      title: 'memory.zero',
      make(random) {
        const cache = script(random, 5);
        for (const [index, value] of [random.integer(1, 9_999), 0, '', false].entries()) {
          cache.read(cache.keys[index]!, value, 'memory.read.wrong');
          cache.read(cache.keys[index]!, random.integer(1, 9_999), value ? 'memory.read.wrong' : 'memory.zero.wrong');
        }
        return cache.trial();
      },
    },
    {
      id: 'mixed',
      title: 'memory.mixed',
      make: whenFull((cache, random) => {
        for (let count = 0; count < 200; count++) {
          const [key, dice] = [random.pick(cache.keys), random.next()];
          if (dice < 0.35) cache.set(key);
          else if (dice < 0.75) cache.get(key, 'memory.mixed.wrong');
          else if (dice < 0.92) cache.read(key, random.integer(0, 3), 'memory.mixed.wrong');
          else cache.delete(key);
        }
      }),
    },
  ],
};
