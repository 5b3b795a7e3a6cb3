// Draws a case for MongoDB.

import { drawLines, type Case, type Draw } from '../case.ts';
import { faultsOf } from './faults.ts';
import { drawNeighbours } from './neighbours.ts';
import { runsOf } from './runs.ts';
import { MongoSite, type Shape } from './site.ts';
import { traitsOf } from './traits.ts';

export function drawMongoCase(draw: Draw, hasCondaForge: boolean): Case<MongoSite> {
  const version = draw.of(['mongo-6.0', 'mongo-7.0', 'mongo-8.0', 'mongo-8.3']);
  const isShard = draw.chance(0.08) && version.startsWith('mongo-8') && hasCondaForge;
  const topology = draw.of(['P', 'P', 'P', 'PSS', 'PSS', 'PSS', 'PSA']);
  const shape: Shape = {
    topology: isShard ? 'shard' : topology,
    version: hasCondaForge ? version : 'mongo-7.0',
    hasLogin: draw.chance(topology === 'P' ? 0.4 : 0.65) && !isShard,
  };
  const lines = drawLines(draw, { traits: traitsOf(shape), faults: faultsOf(shape), runs: runsOf(shape) });
  return {
    area: 'mongo',
    label: `${shape.version} ${shape.topology}${shape.hasLogin ? ', with logins' : ''}`,
    lines: [...drawNeighbours(draw), ...lines],
    start: (lifetime) => MongoSite.start(lifetime, shape),
  };
}
