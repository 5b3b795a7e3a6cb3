// What MongoDB members say of themselves and of each other, and where Marsad's board says something else.

import type { Document } from 'mongodb';
import type { Board } from '../marsad.ts';

export interface MemberSays {
  readonly port: number;
  /** Null: it does not answer. */
  readonly hello: Document | null;
}

/** `config` and `status`: replSetGetConfig and replSetGetStatus of a member that answers; null outside a set. */
export function mongoDifferences(
  said: readonly MemberSays[],
  { config, status }: { readonly config: Document | null; readonly status: Document | null },
  board: Board,
  isPartial: boolean,
): string[] {
  const { mongo } = board.fleet;
  if (mongo === null) return ['no MongoDB on the board'];
  const differing: string[] = [];
  const compare = (what: string, shown: unknown, is: unknown): void => {
    const isUnknown = isPartial && (shown === null || shown === undefined);
    if (!isUnknown && shown !== is) differing.push(`${what} is shown as ${String(shown)} and is ${String(is)}`);
  };
  for (const { port, hello } of said) {
    const row = mongo.members.find((member) => member.port === port);
    const member = (config?.['members'] as Document[] | undefined)?.find(({ host }) => portOf(host) === port);
    const told = (status?.['members'] as Document[] | undefined)?.find(({ name }) => portOf(name) === port);
    if (row === undefined) {
      // A server lists no hidden member to those who may not read the configuration.
      if (!(isPartial && member?.['hidden'] === true)) differing.push(`${port} is not shown`);
      continue;
    }
    if (hello === null) {
      if (row.presence === 'live') differing.push(`${port} does not answer and is shown as live`);
    } else if (told) compare(`state of ${port}`, row.state, told['stateStr']);
    if (member === undefined) continue;
    compare(`priority of ${port}`, row.priority, member['priority']);
    compare(`votes of ${port}`, row.votes, member['votes']);
    compare(`whether ${port} is hidden`, row.hidden, member['hidden']);
    compare(`whether ${port} is an arbiter`, row.arbiter, member['arbiterOnly']);
  }
  if (config === null || status === null) return differing;
  const voters = (config['members'] as Document[]).filter(({ votes }) => votes > 0);
  compare('number of voters', mongo.voters, voters.length);
  const primary = (status['members'] as Document[]).find(({ stateStr }) => stateStr === 'PRIMARY');
  const shown = mongo.members.find(({ key }) => key === mongo.primary);
  if (portOf(primary?.['name']) !== shown?.port)
    differing.push(`the primary is shown as ${shown?.port} and is ${String(primary?.['name'])}`);
  return differing;
}

function portOf(host: unknown): number | undefined {
  return typeof host === 'string' ? Number(host.split(':').at(-1)) : undefined;
}
