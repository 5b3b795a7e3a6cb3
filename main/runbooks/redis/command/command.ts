// Sends one command that an operator typed to one node, for what no other runbook does. Nobody can tell beforehand what it does to the data, so it
// asks for all that a destroying runbook asks for.

import { z } from 'zod';
import { formatAddress } from '../../../../shared/address.ts';
import { presentIn } from '../../../../shared/model/health.ts';
import { resolveRedisDatabase } from '../../../../shared/model/profile.ts';
import { textsOf } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import { redisOf, redisReading } from '../../../steps/shared-reading.ts';
import { requireDatabase } from '../../../servers/redis/keys/databases.ts';
import { redisCommandName } from '../../../servers/redis/guard.ts';
import type { RedisCommand } from '../../../servers/redis/redis-access.ts';
import {
  formatRedisCommandLine,
  routeCommandToNode,
  parseRedisCommandLine,
  carriesSecret,
  parseTypedRedisCommand,
} from '../../../servers/redis/typed/typed-command.ts';
import { formatRedisReply, redactRedisReply } from '../../../servers/redis/typed/reply-text.ts';
import { requireExactScores } from '../../../servers/redis/values/exact-number.ts';
import type { RunbookContext, Step } from '../../engine/runbook.ts';
import { defineRunbook, concludeWith, wordsIn } from '../../parts.ts';
import { serversBlockedByScript } from '../kill-script/busy-servers.ts';
import { RedisDatabaseParameter, type WithRedisDatabase } from '../matching-keys/database.ts';
import type { ServerName } from '../nodes/meeting.ts';
import { commandDatabaseScope, keysChangedBy, keysToSave } from './scope.ts';
import type en from './en.json';
import { namingApplications, changingKeys } from '../../applications/affected-runbook.ts';
import { largestOfKeys, sendChange } from '../edit-key/one-key.ts';

const text = textsOf<typeof en>();

interface CommandData extends WithRedisDatabase {
  readonly node: ServerName;
  /** The command exactly as the operator typed it. */
  readonly command: string;
  /** It is about the whole server, such as FLUSHALL or CONFIG. */
  readonly isServerWide?: boolean;
}

const KILLING = ['SCRIPT KILL', 'FUNCTION KILL'];
/** These are needed when Redis may be unable to keep a lease. */
const HEALING = [...KILLING, 'CLUSTER MEET', 'CLIENT UNPAUSE'];
const SHOWN_CHARACTERS = 500;
const ANSWER_TIMEOUT_MS = 60_000;

const runbook = defineRunbook({
  id: 'redis.command',
  area: 'redis',
  effect: 'destroy',
  needs: {
    ofPlan: ({ command }: CommandData) => ({
      redisOptionalPermissions: [redisCommandName(parseRedisCommandLine(command))],
      healsRedis: HEALING.includes(redisCommandName(parseRedisCommandLine(command))),
    }),
  },
  undo: {
    saves: ({ command }: CommandData) => keysToSave(parseRedisCommandLine(command)).length > 0 && 'redis',
    largestKey: (context, { node, command, database }: CommandData) =>
      largestOfKeys(
        (asked) => redisOf(context).inDatabase(database).commandBuffer(node.id, asked),
        keysToSave(parseRedisCommandLine(command)),
      ),
  },
  touches: ({ database, isServerWide }: CommandData) => ({ database: isServerWide ? undefined : database }),
  intends: ({ command }: CommandData) => [
    'removes-keys',
    'changes-settings',
    // A primary that joins may have no replica.
    ...(/^\s*cluster\s+meet\b/i.test(command) ? (['reduces-redundancy'] as const) : []),
  ],
  texts: wordsIn(import.meta.dirname),
  parameters: z.strictObject({
    command: z.string().min(1).max(10_000),
    node: z.string().max(300).default(''),
    database: RedisDatabaseParameter,
  }),
  async plan(context, { node: wanted, command, database: chosen }) {
    const words = parseTypedRedisCommand(command);
    if (carriesSecret(words))
      throw appError(
        'bad_request',
        'redis.command-carries-secret',
        {},
        { advice: 'redis.command-carries-secret.hint' },
      );
    requireExactScores(words);
    const node = await receiverOf(context, wanted, words);
    const { label } = node;
    const {
      database,
      title,
      isServerWide = false,
    } = commandDatabaseScope(words, label, resolveRedisDatabase(context.profile, chosen));
    await requireDatabase(redisOf(context), node.id, database);
    return {
      title,
      outcome: { sentence: text('outcome', { command: formatRedisCommandLine(words), node: label }), figures: [] },
      changes: [{ where: label, now: text('change.now'), after: text('change.after') }],
      warnings: keysToSave(words).length > 0 ? [] : [text('warning.unknown')],
      wayBack: keysToSave(words).length > 0 ? null : text('wayBack'),
      data: { node, command, database, isServerWide } satisfies CommandData,
    };
  },
  steps: ({ node, command, database }: CommandData): readonly Step[] => [
    {
      kind: 'act',
      id: 'send',
      title: text('act.send'),
      commands: [
        ...(database === 0 ? [] : [`SELECT ${database}`]),
        formatRedisCommandLine(parseRedisCommandLine(command)),
      ].map((each) => ({
        where: node.label,
        command: each,
      })),
      cancellable: false,
      // Nobody can see in the servers whether an unknown command has run.
      observe: async (context) => (context.recorded('answered') === undefined ? 'unknown' : 'done'),
      async act(context) {
        const options = { timeoutMs: ANSWER_TIMEOUT_MS };
        const words = parseRedisCommandLine(command);
        const [redis, keys] = [redisOf(context).inDatabase(database), keysToSave(words)];
        const [answer = null] =
          keys.length === 0
            ? [await redis.commandBuffer(node.id, words, options)]
            : await sendChange(context, database, (all) => redis.pipeline(node.id, all, options), {
                command: words,
                keys,
              });
        if (answer instanceof Error) throw answer;
        const reply = formatRedisReply(redactRedisReply(words, answer));
        await context.record('answered', true);
        return text('send.answer', { reply: reply.text.slice(0, SHOWN_CHARACTERS) });
      },
    },
  ],
  conclude: concludeWith('servers'),
});

export const redisCommandRunbook = namingApplications(
  runbook,
  changingKeys('send', ({ command, database }: CommandData) => keysChangedBy(parseRedisCommandLine(command), database)),
);

async function receiverOf(context: RunbookContext, wanted: string, command: RedisCommand): Promise<ServerName> {
  const busy = KILLING.includes(redisCommandName(command)) ? await serversBlockedByScript(context, wanted) : [];
  if (busy.length === 1) return busy[0]!;
  const nodes = presentIn((await redisReading(context)).nodes);
  const node = await routeCommandToNode(redisOf(context), nodes, { wanted, command, needsKey: true });
  return { id: node.id, label: formatAddress(node) };
}
