// Noisy but innocent users of the same MongoDB. Nothing that they do may be held against a run, or raise an alarm on the board.

import { setup, type Draw, type Line } from '../case.ts';
import { keepRepeating } from '../keep-writing.ts';
import { DATABASE } from './application.ts';
import type { MongoSite } from './site.ts';

/** They must not wait for members that a case takes away. */
const AT_ONCE = { writeConcern: { w: 1 } } as const;

const lines = (count: number, length: number) => Array.from({ length: count }, () => ({ line: 'x'.repeat(length) }));

function cappedLog(database: string, everyMs: number): Line<MongoSite> {
  return setup(
    `in ${database}, a capped log of many short lines turns into few long ones every ${everyMs} ms`,
    async (site) => {
      const log = await site.keeper.db(database).createCollection('lines', { capped: true, size: 100_000, ...AT_ONCE });
      keepRepeating(site.lifetime, everyMs, (round) =>
        log.insertMany(round % 2 === 0 ? lines(1500, 30) : lines(30, 3000), AT_ONCE),
      );
    },
  );
}

function batchJob(database: string, everyMs: number): Line<MongoSite> {
  return setup(`a job fills ${database}.scratch, and drops it after ${everyMs} ms`, async (site) => {
    const scratch = site.keeper.db(database).collection('scratch');
    keepRepeating(site.lifetime, everyMs, (round) =>
      round % 2 === 0 ? scratch.insertMany(lines(1000, 30), AT_ONCE) : scratch.drop(AT_ONCE),
    );
  });
}

export function drawNeighbours(draw: Draw): Line<MongoSite>[] {
  return [cappedLog, batchJob].flatMap((neighbour) =>
    draw.chance(0.5) ? [neighbour(draw.of([DATABASE, 'neighbour']), draw.of([2000, 4000]))] : [],
  );
}
