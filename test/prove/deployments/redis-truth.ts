// What Redis servers say of themselves (INFO, CLUSTER INFO, CLUSTER NODES), and where Marsad's board says something else.

import type { Board } from './marsad.ts';

const SLOTS = 16_384;

export interface NodeSays {
  readonly port: number;
  /** What it was called at the beginning; null outside a cluster. */
  readonly firstId: string | null;
  /** Null: it does not answer. */
  readonly answer: string | null;
}

export function redisDifferences(said: readonly NodeSays[], board: Board, isPartial: boolean): string[] {
  const { redis } = board.fleet;
  if (redis === null) return ['no Redis on the board'];
  const answers = said.flatMap(({ answer }) => (answer === null ? [] : [answer]));
  const isCluster = answers.some((answer) => answer.includes('cluster_enabled:1'));
  // Among several, a node that was reset is a cluster of its own until it is met again.
  const isOutside = (answer: string): boolean => said.length > 1 && nodeLines(answer).length === 1;
  const differing: string[] = [];
  for (const { port, firstId, answer } of said) {
    const id = (answer === null ? undefined : nodeLines(answer).find(isMyself)?.[0]) ?? firstId;
    if (isCluster && said.length > 1 && !answers.some((other) => other !== answer && other.includes(id!))) continue;
    const row = redis.nodes.find((node) => (isCluster ? node.id === id : node.port === port));
    if (row === undefined) differing.push(`${port} is not shown`);
    else if (answer !== null) differing.push(...nodeDifferences(port, answer, row, board, isPartial));
    else if (row.presence === 'live') differing.push(`${port} does not answer and is shown as live`);
  }
  if (isCluster)
    differing.push(
      ...clusterDifferences(
        answers.filter((answer) => !isOutside(answer)),
        board,
      ),
    );
  return differing;
}

type NodeRow = NonNullable<Board['fleet']['redis']>['nodes'][number];

function nodeDifferences(
  port: number,
  answer: string,
  row: NodeRow,
  { fleet, lag }: Board,
  isPartial: boolean,
): string[] {
  const mayMiss = isPartial || row.presence !== 'live';
  const differing: string[] = [];
  const compare = (what: string, shown: unknown, real: unknown): void => {
    const isUnknown = mayMiss && (shown === null || shown === '');
    if (!isUnknown && shown !== real)
      differing.push(`${what} of ${port} is shown as ${String(shown)} and is ${String(real)}`);
  };
  const role = field(answer, 'role') === 'master' ? 'primary' : 'replica';
  compare('the role', row.role, role);
  compare('the version', row.version, field(answer, 'valkey_version') ?? field(answer, 'redis_version'));
  if (field(answer, 'loading') !== '1') compare('the number of keys', row.figures.keys, keysOf(answer));
  else if (row.health === 'healthy') differing.push(`${port} is loading and shown as healthy`);
  if (role === 'primary') return differing;
  const told = lag.redis.find(({ nodeId }) => nodeId === row.id);
  // The lag is counted against what the primary says.
  const isPrimaryRead = fleet.redis!.nodes.some(({ id, presence }) => id === row.primaryId && presence === 'live');
  const isUp = field(answer, 'master_link_status') === 'up';
  if (told === undefined) differing.push(`the lag of replica ${port} is not told`);
  else if (isUp && (told.lagMs ?? told.leastLagMs) === null && !mayMiss && isPrimaryRead)
    differing.push(`no lag is told of ${port}, whose link is up: ${told.noFigure}`);
  else if (!isUp && told.lagMs !== null)
    differing.push(`a lag of ${told.lagMs} ms is told of ${port}, whose link is down`);
  return differing;
}

function clusterDifferences(answers: readonly string[], { fleet, slots }: Board): string[] {
  const differing: string[] = [];
  const anyOf = (name: string): string[] => [...new Set(answers.map((answer) => field(answer, name) ?? ''))];
  if (!anyOf('cluster_state').includes(fleet.redis!.state))
    differing.push(`the cluster's state is shown as ${fleet.redis!.state} and is ${anyOf('cluster_state').join()}`);
  if (!anyOf('cluster_slots_ok').includes(String(fleet.redis!.slotsCovered)))
    differing.push(`${fleet.redis!.slotsCovered} slots are shown as covered, ${anyOf('cluster_slots_ok').join()} are`);
  const shown: (string | undefined)[] = Array.from({ length: SLOTS });
  for (const { ranges, primary } of slots!.shards)
    for (const { from, to } of ranges) shown.fill(primary.id, from, to + 1);
  const owners = ownersOf(answers);
  const wrong = owners.findIndex((id, slot) => id !== shown[slot]);
  if (wrong >= 0) differing.push(`slot ${wrong} is shown on ${shown[wrong]} and is on ${owners[wrong]}`);
  const open = answers.flatMap(openSlotsOf).sort().join();
  const moving = slots!.moving
    .map(({ slot, kind, nodeId }) => `${slot} ${kind} ${nodeId}`)
    .sort()
    .join();
  if (open !== moving) differing.push(`open slots are shown as [${moving}] and are [${open}]`);
  return differing;
}

/** By the word of each owner itself; by that of the others where it does not answer. */
function ownersOf(answers: readonly string[]): readonly (string | undefined)[] {
  const owners: (string | undefined)[] = Array.from({ length: SLOTS });
  const lines = answers.flatMap(nodeLines);
  for (const line of [...lines.filter((each) => !isMyself(each)), ...lines.filter(isMyself)]) {
    for (const range of line.slice(8).filter((word) => !word.startsWith('['))) {
      const [from, to = from] = range.split('-').map(Number);
      owners.fill(line[0], from, to! + 1);
    }
  }
  return owners;
}

/** `200 importing <id of the node that says so>`; a node tells open slots only about itself. */
function openSlotsOf(answer: string): string[] {
  return nodeLines(answer)
    .filter(isMyself)
    .flatMap((line) =>
      line.flatMap((word) => {
        const [, slot, way] = /^\[(\d+)-([<>])-/.exec(word) ?? [];
        return slot === undefined ? [] : [`${slot} ${way === '>' ? 'migrating' : 'importing'} ${line[0]}`];
      }),
    );
}

function nodeLines(answer: string): string[][] {
  return answer
    .split('\n')
    .filter((line) => /^[0-9a-f]{40} /.test(line))
    .map((line) => line.trim().split(' '));
}

function isMyself(line: readonly string[]): boolean {
  return line[2]!.includes('myself');
}

function keysOf(answer: string): number {
  return [...answer.matchAll(/^db\d+:keys=(\d+)/gm)].reduce((sum, [, keys]) => sum + Number(keys), 0);
}

export function field(answer: string, name: string): string | undefined {
  return new RegExp(`^${name}:(.*?)\\r?$`, 'm').exec(answer)?.[1];
}
