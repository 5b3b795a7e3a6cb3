import type { Cell } from './cell.ts';
import { CLUSTER_CELLS } from './cluster-cells.ts';
import { REPLICATION_CELLS } from './replication-cells.ts';
import { SERVER_CELLS } from './server-cells.ts';

export const CELLS: readonly Cell[] = [...CLUSTER_CELLS, ...REPLICATION_CELLS, ...SERVER_CELLS];
