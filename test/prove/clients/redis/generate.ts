// Draws a case for Redis.

import { drawLines, type Case, type Draw } from '../case.ts';
import { faultsOf } from './faults.ts';
import { drawNeighbours } from './neighbours.ts';
import { changeKeys, RUNS } from './runs.ts';
import { RedisSite, type Shape } from './site.ts';
import { traitsOf } from './traits.ts';

export function drawRedisCase(draw: Draw, hasCondaForge: boolean): Case<RedisSite> {
  const topology = draw.of([
    'single',
    'single',
    'replicated',
    'sentinel',
    'sentinel',
    'cluster',
    'cluster',
    'cluster',
    'cluster',
  ]);
  const drawn = draw.of(['redis-6.2', 'redis-7.0', 'redis-8.8', 'valkey-9.1']);
  const version = drawn === 'redis-8.8' && !hasCondaForge ? 'redis-7.0' : drawn;
  const hasDatabases = topology !== 'cluster' || version === 'valkey-9.1';
  const shape: Shape = {
    topology,
    version,
    replicas: topology === 'single' ? 0 : draw.int(0, 1) + (topology === 'cluster' ? 0 : 1),
    database: hasDatabases && draw.chance(0.35) ? draw.int(1, 15) : 0,
    hasLogin: draw.chance(0.5),
  };
  const { replicas, database, hasLogin } = shape;
  const runs = [...RUNS[topology], ...(database === 0 ? [] : [changeKeys, changeKeys])];
  const lines = drawLines(draw, { traits: traitsOf(shape), faults: faultsOf(shape), runs });
  return {
    area: 'redis',
    label: `${version} ${topology}, replicas ${replicas}, database ${database}${hasLogin ? ', with logins' : ''}`,
    lines: [...drawNeighbours(draw, shape), ...lines],
    start: (lifetime) => RedisSite.start(lifetime, shape),
  };
}
