import type { Cell } from './cell.ts';
import { CLUSTER_CELLS } from './cluster-cells.ts';
import { MONGO_ADVICE_CELLS } from './mongo-advice-cells.ts';
import { MONGO_SET_CELLS } from './mongo-set-cells.ts';
import { MONGO_WORK_CELLS } from './mongo-work-cells.ts';
import { REDIS_ADVICE_CELLS } from './redis-advice-cells.ts';
import { REPLICATION_CELLS } from './replication-cells.ts';
import { SERVER_CELLS } from './server-cells.ts';

export const CELLS: readonly Cell[] = [
  ...CLUSTER_CELLS,
  ...REPLICATION_CELLS,
  ...SERVER_CELLS,
  ...MONGO_SET_CELLS,
  ...MONGO_WORK_CELLS,
  ...REDIS_ADVICE_CELLS,
  ...MONGO_ADVICE_CELLS,
];
