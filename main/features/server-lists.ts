// Lists that every server is asked for at once: what hurts most comes first, and whoever did not answer is named.

import { terminalWords } from '../terminal/words.ts';
import { formatAddress, type Address } from '../../shared/address.ts';
import type { RpcCallName, RpcOutputOf, RpcRequestOf } from '../../shared/contract/index.ts';
import type { MultiServerList, NodeReadFailure } from '../../shared/contract/redis/insight.ts';
import { AppError } from '../../shared/errors.ts';
import { incompleteListNotes, NODE_READ_FAILURE_COLUMNS } from '../../shared/views/redis/load.ts';
import type { NamedColumn, ViewTextKey } from '../../shared/views/view.ts';
import { errorWording } from '../kit/app-error.ts';
import { systemClock } from '../kit/system-clock.ts';
import { sendStaggeredRequests } from '../kit/few-at-a-time.ts';
import { withTimeout } from '../kit/within-time.ts';
import { connectProfile } from '../terminal/choose-profile.ts';
import type { TerminalRenderer } from '../terminal/draw.ts';
import { jsonOutputFields, type JsonOutputShape } from '../terminal/json-shape.ts';
import type { AppSession } from '../terminal/session.ts';
import ar from '../terminal/ar.json' with { type: 'json' };
import en from '../terminal/en.json' with { type: 'json' };

const t = terminalWords(en, ar);

export interface ServerFanOutResult<Server, Answer> {
  readonly answered: readonly { readonly of: Server; readonly server: string; readonly answer: Answer }[];
  readonly unread: readonly NodeReadFailure[];
  readonly nodes: number;
}

/** Long enough for a busy server. One that accepts the question and stays silent is named like one that is down. */
const ANSWER_MS = 10_000;

/** Asks all servers at once. One that is down, late or refuses is named, and holds up nobody. */
export async function queryEachServer<Server extends Address, Answer>(
  servers: readonly Server[],
  ask: (server: Server) => Promise<Answer>,
  { signal, timeoutMs = ANSWER_MS }: { readonly signal: AbortSignal; readonly timeoutMs?: number },
): Promise<ServerFanOutResult<Server, Answer>> {
  const answered: ServerFanOutResult<Server, Answer>['answered'][number][] = [];
  const unread: NodeReadFailure[] = [];
  await Promise.all(
    await sendStaggeredRequests(servers, async (of) => {
      const server = formatAddress(of);
      try {
        answered.push({ of, server, answer: await withTimeout(ask(of), { clock: systemClock, timeoutMs, signal }) });
      } catch (error) {
        if (!(error instanceof AppError) || error.code === 'internal' || signal.aborted) throw error;
        unread.push({ server, error: error.toData(), why: errorWording(error) });
      }
    }),
  );
  const byServer = (a: { server: string }, b: { server: string }): number => (a.server < b.server ? -1 : 1);
  return { answered: answered.toSorted(byServer), unread: unread.toSorted(byServer), nodes: servers.length };
}

/** `most`: no more rows than a screen can use. */
export function buildRankedList<Row>(
  { nodes, unread }: Pick<MultiServerList<Row>, 'nodes' | 'unread'>,
  rows: readonly Row[],
  hurts: (row: Row) => number,
  { atMs, most }: { readonly atMs: number; readonly most: number },
): MultiServerList<Row> {
  const sorted = rows.toSorted((a, b) => hurts(b) - hurts(a));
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
