// Lists that every server is asked for at once: what hurts most comes first, and whoever did not answer is named.

import { terminalWords } from '../terminal/words.ts';
import type { RpcCallName, RpcOutputOf, RpcRequestOf } from '../../shared/contract/index.ts';
import type { MultiServerList } from '../../shared/contract/redis/insight.ts';
import { incompleteListNotes, NODE_READ_FAILURE_COLUMNS } from '../../shared/views/redis/load.ts';
import type { NamedColumn, ViewTextKey } from '../../shared/views/view.ts';
import { connectProfile } from '../terminal/choose-profile.ts';
import type { TerminalRenderer } from '../terminal/draw.ts';
import { jsonOutputFields, type JsonOutputShape } from '../terminal/json-shape.ts';
import type { AppSession } from '../terminal/session.ts';
import ar from '../terminal/ar.json' with { type: 'json' };
import en from '../terminal/en.json' with { type: 'json' };

const t = terminalWords(en, ar);

interface RankedListOptions<Row> {
  readonly atMs: number;
  readonly most: number;
  /** The work of Marsad, of other monitors and of replication comes after that of the applications. */
  readonly isOfTools?: (row: Row) => boolean;
}

/** `most`: no more rows than a screen can use. */
export function buildRankedList<Row>(
  { nodes, unread }: Pick<MultiServerList<Row>, 'nodes' | 'unread'>,
  rows: readonly Row[],
  hurts: (row: Row) => number,
  { atMs, most, isOfTools = () => false }: RankedListOptions<Row>,
): MultiServerList<Row> {
  const sorted = rows.toSorted((a, b) => Number(isOfTools(a)) - Number(isOfTools(b)) || hurts(b) - hurts(a));
  return { atMs, rows: sorted.slice(0, most), more: Math.max(0, rows.length - most), nodes, unread };
}

/** What `--json` writes beside the rows. */
export const rankedListJsonShape = (): Omit<JsonOutputShape<MultiServerList<never>>, 'rows'> => ({
  atMs: '',
  more: t('json.more'),
  nodes: t('json.nodes'),
  unread: [{ server: '', error: jsonOutputFields('code', 'message', 'hint') }],
});

type ListCall = {
  [Name in RpcCallName]: RpcOutputOf<Name> extends MultiServerList<unknown> ? Name : never;
}[RpcCallName];

/** How a command reads such a list. */
export async function fetchRankedList<Name extends ListCall>(
  session: AppSession,
  name: Name,
): Promise<RpcOutputOf<Name>> {
  const { profile } = await connectProfile(session);
  return session.app.call(name, { profileId: profile.id } as RpcRequestOf<Name>, { signal: session.signal });
}

/** `--json` prints the others, too. */
const LINES = 50;

export interface RankedListLayout<Row> {
  readonly title: ViewTextKey;
  readonly columns: readonly NamedColumn<Row>[];
  /** What an empty list means, where every server has answered. */
  readonly none?: ViewTextKey;
}

export function formatRankedList<Row>(
  list: MultiServerList<Row>,
  { title, columns, none }: RankedListLayout<Row>,
  draw: TerminalRenderer,
): readonly string[] {
  if (list.nodes === 0) return [draw.say('load.nobody')];
  if (none !== undefined && list.rows.length === 0 && list.unread.length === 0) return [draw.say(none)];
  const rows = list.rows.slice(0, LINES);
  return [
    ...incompleteListNotes({ ...list, rows, more: list.more + list.rows.length - rows.length }).map(draw.say),
    ...draw.section('load.unread', draw.table(NODE_READ_FAILURE_COLUMNS, list.unread)),
    ...draw.section(title, draw.table(columns, rows)),
  ];
}
