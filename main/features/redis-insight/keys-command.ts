// `marsad keys`: what Redis is filled with. `marsad key`: one key and a part of its value.

import { Option, type Command } from 'commander';
import type { KeyDetails, KeyScanState } from '../../../shared/contract/redis/insight.ts';
import {
  keyElementColumns,
  KEY_FAMILY_COLUMNS,
  redisKeyFacts,
  keyScanFacts,
  keyScanSummary,
  keyScanView,
  LARGE_KEY_COLUMNS,
  SCANNED_SHARD_COLUMNS,
  hotKeysView,
} from '../../../shared/views/redis/keys.ts';
import { redisDatabaseNotes, otherRedisDatabases } from '../../../shared/views/redis/databases.ts';
import { someOf } from '../../../shared/text.ts';
import { TTL_BUCKET_NAMES } from '../../../shared/readings/expiry-outlook.ts';
import { viewText } from '../../../shared/views/view.ts';
import { streamIdValue } from '../../../shared/input/stream-id.ts';
import { requireStreamBound } from '../../servers/redis/values/streams.ts';
import { appError } from '../../kit/app-error.ts';
import { connectProfile } from '../../terminal/choose-profile.ts';
import {
  parseDatabaseOption,
  databaseOption,
  readFromOption,
  type DatabaseOption,
  type ReadFromOption,
} from '../../terminal/redis/database-option.ts';
import { jsonOutputFields } from '../../terminal/json-shape.ts';
import { addView, type ViewCommandOptions } from '../../terminal/view-command.ts';
import { terminalWords } from '../../terminal/words.ts';
import { AppError } from '../../../shared/errors.ts';
import type { AppSession } from '../../terminal/session.ts';
import { parsePercent } from '../../../shared/input/numbers.ts';
import { askForTypedKey } from '../../terminal/redis/typed-key.ts';
import { FILL_IN, marsadCommand } from '../../../shared/writers/marsad-command.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

interface KeysOptions extends ViewCommandOptions, DatabaseOption {
  readonly share: string;
  readonly families: string;
}

const estimateShape = () => ({ value: '', margin: t('json.margin') });
const keyShape = () => ({ text: t('json.printable'), base64: t('json.name') });

export function registerKeys(program: Command): void {
  addView(program, {
    name: 'keys',
    description: t('help.keys'),
    help: t('help.keys.more'),
    servers: ['redis'],
    json: {
      status: 'done, stopped',
      databases: [jsonOutputFields('database', 'keys')],
      ...jsonOutputFields('database', 'startedMs', 'endedMs', 'seen', 'total'),
      share: t('json.keyShare'),
      bytes: estimateShape(),
      withoutExpiry: estimateShape(),
      use: t('json.use'),
      families: [
        {
          ...jsonOutputFields('pattern', 'seen', 'types'),
          keys: estimateShape(),
          bytes: estimateShape(),
          withoutExpiry: estimateShape(),
          expiries: `${t('json.expiries')} ${TTL_BUCKET_NAMES.join(', ')}, later`,
        },
      ],
      largest: [{ key: keyShape(), ...jsonOutputFields('type', 'bytes', 'isExact', 'ttlMs', 'server') }],
      hottest: [
        {
          key: keyShape(),
          frequency: t('json.frequency'),
          idleMs: t('json.idle'),
          ...jsonOutputFields('type', 'bytes', 'ttlMs', 'server'),
        },
      ],
      shards: [
        {
          ...jsonOutputFields('server', 'role', 'status', 'seen', 'total'),
          error: jsonOutputFields('code', 'message', 'hint'),
        },
      ],
    },
    read: async (session, options: KeysOptions) =>
      keyScanView(await scanKeys(session, shareOf(options.share), parseDatabaseOption(options))),
    lines: (view, draw) => {
      const failed = view.shards.filter(({ status }) => status === 'failed');
      const used = hotKeysView(view);
      return [
        ...[...keyScanSummary(view), ...redisDatabaseNotes(view)].map(draw.say),
        '',
        ...draw.facts(keyScanFacts(view)),
        '',
        ...draw.section('keys.families', draw.table(KEY_FAMILY_COLUMNS, view.families.slice(0, FAMILY_LINES))),
        ...draw.section('keys.largest', draw.table(LARGE_KEY_COLUMNS, view.largest.slice(0, KEY_LINES))),
        ...draw.section(used.title, draw.table(used.columns, used.rows.slice(0, KEY_LINES))),
        ...(used.note === null ? [] : [draw.say(used.note), '']),
        ...draw.section('load.unread', draw.table(SCANNED_SHARD_COLUMNS, failed)),
      ];
    },
  })
    .addOption(new Option('--share <percent>', t('help.keys.share')).default('100'))
    .addOption(databaseOption());
}

/** `--json` prints the others, too. */
const FAMILY_LINES = 40;
const KEY_LINES = 20;

function shareOf(percent: string): number {
  const share = (parsePercent(percent) ?? 0) / 100;
  if (share > 0 && share <= 1) return share;
  throw appError('bad_request', 'redis.share-of-keys', { percent });
}

interface StreamRangeOptions {
  readonly newestFirst?: true | undefined;
  readonly since?: string | undefined;
  readonly until?: string | undefined;
}

interface KeyOptions extends StreamRangeOptions, ViewCommandOptions, DatabaseOption, ReadFromOption {
  readonly match?: string;
  readonly base64?: true;
  readonly from?: string;
}

export function registerKey(program: Command): void {
  addView<KeyDetails & { readonly range?: StreamRangeOptions }, KeyOptions>(program, {
    name: 'key <name>',
    description: t('help.key'),
    servers: ['redis'],
    json: {
      key: keyShape(),
      ...jsonOutputFields('database', 'pattern', 'slot', 'server', 'type', 'encoding', 'ttlMs', 'bytes', 'length'),
      name: '',
      version: t('json.version'),
      elements: [
        {
          ...jsonOutputFields('name', 'element', 'value', 'isCut', 'ttlMs'),
          decoded: jsonOutputFields('encoding', 'text'),
        },
      ],
      next: 'for --from',
      hidden: t('json.hidden'),
      fieldTtls: 'read, unsupported, denied',
    },
    async read(session, { base64, from = '', match, readFrom, newestFirst, ...options }, [name = '']) {
      const range = { newestFirst, ...streamRangeOf(options) };
      const wanted = parseDatabaseOption(options);
      const { profile } = await connectProfile(session);
      const { app, signal } = session;
      const profileId = profile.id;
      const database = wanted ?? profile.redis?.database ?? 0;
      const details = await askForTypedKey(name, base64, (key) =>
        app.call('redis.key', { profileId, database, key, from, match, readFrom, ...range }, { signal }),
      );
      if (newestFirst && details && details.type !== 'stream')
        throw appError('bad_request', 'redis.not-a-stream', { type: details.type });
      if (details !== null) return { ...details, range };
      const databases = await app.call('redis.databases', { profileId }, { signal });
      const others = otherRedisDatabases({ database, databases }).map((each) => each.database);
      if (others.length === 0) throw appError('not_found', 'redis.no-such-key', { name });
      throw appError('not_found', 'redis.no-such-key-in-database', { name, database, others: someOf(others) });
    },
    lines: (view, draw) => [
      draw.cell({ value: view.key.text }),
      ...draw.facts(redisKeyFacts(view)),
      '',
      ...draw.section(
        'keys.content',
        view.hidden === null
          ? draw.table(keyElementColumns(view), view.elements)
          : [draw.say(viewText(`keys.hidden.${view.hidden}`))],
      ),
      ...(view.fieldTtls === 'denied' ? [draw.say(viewText('keys.fieldTtls.denied'))] : []),
      ...(view.next === null
        ? []
        : [
            draw.command(
              marsadCommand('key', [FILL_IN], {
                from: view.next,
                'newest-first': view.range?.newestFirst,
                since: view.range?.since,
                until: view.range?.until,
              }),
            ),
          ]),
    ],
  })
    .option('--base64', t('help.key.base64'))
    .option('--from <position>', t('help.key.from'))
    .option('--match <pattern>', t('help.key.match'))
    .option('--newest-first', t('help.key.newestFirst'))
    .option('--since <time>', t('help.key.since'))
    .option('--until <time>', t('help.key.until'))
    .addOption(readFromOption('primary'))
    .addOption(databaseOption());
}

function streamRangeOf(typed: StreamRangeOptions): StreamRangeOptions {
  const [since, until] = [
    typed.since === undefined ? undefined : requireStreamBound(typed.since, 'start'),
    typed.until === undefined ? undefined : requireStreamBound(typed.until, 'end'),
  ];
  if (since && until && streamIdValue(since)! > streamIdValue(until)!)
    throw appError('bad_request', 'redis.range-reversed');
  return { since, until };
}

// A scan of the keys for a command, which waits for its end.

/** Ctrl-C ends the scan, not the command: what was seen is an answer, too. */
export async function scanKeys(session: AppSession, share: number, database?: number): Promise<KeyScanState> {
  const { app, signal } = session;
  const { profile } = await connectProfile(session);
  const scanned = { profileId: profile.id, database };
  await app.call('redis.startKeyScan', { ...scanned, share }, { signal });
  const { promise, resolve, reject } = Promise.withResolvers<KeyScanState>();
  const stop = (): void => void app.call('redis.stopKeyScan', scanned).catch(reject);
  signal.addEventListener('abort', stop, { once: true });
  const unwatch = app.watch('redis.keyScan', scanned, {
    onState: (state) => state.scan.endedMs !== null && resolve(state),
    onEnd: (error) => reject(error ?? appError('cancelled', 'redis.reading-cancelled')),
  });
  try {
    const state = await promise;
    if (state.scan.error !== null) throw AppError.from(state.scan.error);
    return state;
  } finally {
    signal.removeEventListener('abort', stop);
    unwatch();
  }
}
