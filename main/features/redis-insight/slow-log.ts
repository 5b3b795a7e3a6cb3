// The slow logs of all nodes as one list, the applications' slowest command first.

import type { MultiServerList, SlowCommand } from '../../../shared/contract/redis/insight.ts';
import type { Session } from '../../fleet/session.ts';
import { printableBytes } from '../../servers/redis/keys/key-name.ts';
import { queryEachRedisNode, type NodeReply } from './each-node.ts';
import { buildRankedList } from '../server-lists.ts';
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
    entriesOf(log).map((entry): SlowCommand => {
      const [id, at, micros, command, client, clientName] = entry;
      const sent = { command: wordsOf(command), clientName: textOf(clientName) };
      return {
        id: `${node.id} ${String(id)}`,
        server,
        atMs: Number(at) * 1000,
        tookMs: Number(micros) / 1000,
        ...sent,
        firstArgument: Array.isArray(command) ? textOf(command[1]).replace(CUT_OFF, '') : '',
        client: textOf(client),
        isOfTools: isOfTools(sent),
      };
    }),
  );
  return buildRankedList(asked, rows, ({ tookMs }) => tookMs, { atMs, most: MAX_ROWS, isOfTools });
}

const isOfTools = ({ clientName, command }: Pick<SlowCommand, 'clientName' | 'command'>): boolean =>
  isMarsadClientName(clientName) || /^(?:P?SYNC|REPLCONF)\b/i.test(command);

function entriesOf(log: NodeReply | undefined): readonly (readonly NodeReply[])[] {
  return Array.isArray(log) ? log.filter((entry) => Array.isArray(entry)) : [];
}

function wordsOf(command: NodeReply | undefined): string {
  const words = Array.isArray(command) ? command.map(textOf).join(' ') : '';
  return words.length > SHOWN_BYTES ? `${words.slice(0, SHOWN_BYTES)}…` : words;
}

function textOf(word: NodeReply | undefined): string {
  return Buffer.isBuffer(word) ? printableBytes(word, SHOWN_BYTES) : '';
}
