// The slow logs of all nodes as one list, the applications' slowest command first.

import type { MultiServerList, SlowCommand } from '../../../shared/contract/redis/insight.ts';
import type { Session } from '../../fleet/session.ts';
import { printableBytes } from '../../servers/redis/keys/key-name.ts';
import { queryEachRedisNode } from './each-node.ts';
import { buildRankedList } from '../server-lists.ts';
import { parseSlowLog } from '../../servers/redis/traffic/slow-log.ts';
import { isMarsadClientName } from '../../servers/redis/wire/work-mark.ts';

const MAX_PER_NODE = 500;
const MAX_ROWS = 500;
const SHOWN_BYTES = 500;
/** How the server ends an argument of more than 128 bytes. */
const CUT_OFF = /\.\.\. \(\d+ more bytes\)$/;

export async function readSlowLog(
  session: Session,
  atMs: number,
  signal: AbortSignal,
): Promise<MultiServerList<SlowCommand>> {
  const asked = await queryEachRedisNode(session, [['SLOWLOG', 'GET', String(MAX_PER_NODE)]], signal);
  const rows = asked.answered.flatMap(({ node, server, replies: [log] }) =>
    parseSlowLog(log).map(({ id, words, client, clientName, ...times }): SlowCommand => {
      const sent = { command: wordsOf(words), clientName: textOf(clientName) };
      return {
        id: `${node.id} ${id}`,
        server,
        ...times,
        ...sent,
        firstArgument: textOf(words[1]).replace(CUT_OFF, ''),
        client: textOf(client),
        isOfTools: isOfTools(sent),
      };
    }),
  );
  return buildRankedList(asked, rows, ({ tookMs }) => tookMs, { atMs, most: MAX_ROWS, isOfTools });
}

const isOfTools = ({ clientName, command }: Pick<SlowCommand, 'clientName' | 'command'>): boolean =>
  isMarsadClientName(clientName) || /^(?:P?SYNC|REPLCONF)\b/i.test(command);

function wordsOf(command: readonly Buffer[]): string {
  const words = command.map(textOf).join(' ');
  return words.length > SHOWN_BYTES ? `${words.slice(0, SHOWN_BYTES)}…` : words;
}

function textOf(word: Buffer | undefined): string {
  return word ? printableBytes(word, SHOWN_BYTES) : '';
}
