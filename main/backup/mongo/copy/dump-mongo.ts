// Copies every user collection into a set, all as they were at one moment, several at a time. Changes nothing on the servers.

import type { Between } from '../../../../shared/model/backup.ts';
import { errorWording } from '../../../kit/app-error.ts';
import { atOnce } from '../../../kit/at-once.ts';
import type { MongoApart, MongoCollectionInSet, MongoMissing, SetFile } from '../../set/manifest.ts';
import { FREE_PACE } from '../../workers/pace.ts';
import { findAccounts } from '../collections/accounts.ts';
import type { FoundCollection } from '../collections/list-collections.ts';
import { MONGO_FOLDER, namespaceOf } from '../collections/names.ts';
import { isUnauthorized, toMongoError } from '../../../mongo/errors.ts';
import { isRefusal, reasonOf, repeatWhenBrokenOff } from '../server-errors.ts';
import {
  dumpCollection,
  type DumpedCollection,
  type DumpMongoOptions,
  type DumpUnderWay,
  type FoundMoment,
} from './dump-collection.ts';
import { chooseMoment, listAll, MomentLost, timeText } from './moment.ts';

export interface DumpedMongo {
  readonly databases: readonly string[];
  /** The moment of all collections except those in `apart`. Null if the server keeps no history. */
  readonly clusterTime: string | null;
  /** By the clock of this machine: between these two times everything was as it is in the set. Null if nobody can tell. */
  readonly asOf: Between | null;
  readonly apart: readonly MongoApart[];
  /** Collections that could not be read. */
  readonly missing: readonly MongoMissing[];
  /** True for a replica set without a majority: after an election it may take back some of what was read. */
  readonly isUnconfirmed: boolean;
  /** Users and roles were wanted, but this user may not read them. */
  readonly lacksAccounts: boolean;
  readonly collections: readonly MongoCollectionInSet[];
  readonly files: readonly SetFile[];
}

const COLLECTIONS_AT_ONCE = 2;
/** To read by _id costs a server twice as much as in storage order. It pays where reading everything again after a cut would take long. */
const RANGE_BYTES = 256 * 1024 * 1024;
const MOST_ATTEMPTS = 3;

export async function dumpMongo(options: DumpMongoOptions): Promise<DumpedMongo> {
  const { level, format, pace = FREE_PACE, rangeBytes = RANGE_BYTES, kept: earlier, ...rest } = options;
  for (let kept = earlier, attempt = 1; ; attempt += 1) {
    const moment = kept?.found ?? (await findMoment(options));
    const at = level === 'snapshot' ? moment.clusterTime : null;
    try {
      return await dumpAt(moment, {
        ...rest,
        ...(kept && { kept }),
        ...{ format, pace, rangeBytes, at, isLastAttempt: attempt === MOST_ATTEMPTS },
        // Without a majority, a snapshot would show the last moment that had one.
        level: at === null ? 'local' : level,
        isUnconfirmed: at === null && level === 'snapshot',
      });
    } catch (error) {
      if (!(error instanceof MomentLost)) throw error;
      kept = undefined;
      options.onRestart?.(error.namespace, error.reason);
      await format.files.remove(MONGO_FOLDER);
    }
  }
}

/** Chooses a new moment and tells it before anything is read. */
async function findMoment(options: DumpMongoOptions): Promise<FoundMoment> {
  const { source, databases: only, without, level, clock, signal, onMoment } = options;
  const look = async (): Promise<FoundMoment> => {
    const fromMs = clock.now();
    const client = source.client();
    const found =
      level === 'snapshot'
        ? await chooseMoment({ client, primary: source.primary?.(), only, without, clock, signal })
        : {
            ...(await listAll({ client, only, without })),
            ...{ clusterTime: null, asOf: { fromMs, toMs: fromMs }, unsettled: new Set<string>() },
          };
    return { ...found, accounts: await findAccounts(client, found.databases, options.accounts ?? 'none') };
  };
  const found = await repeatWhenBrokenOff(look, source, signal);
  const { clusterTime } = found;
  if (clusterTime !== null) await onMoment?.({ ...found, clusterTime });
  return found;
}

async function dumpAt(moment: FoundMoment, options: DumpUnderWay): Promise<DumpedMongo> {
  const { databases, unsettled, accounts, asOf } = moment;
  const { source, at, kept, isGentle, clock } = options;
  const all = [...(accounts ?? []), ...moment.collections].filter((each) => !kept?.done.has(namespaceOf(each)));
  let firstRefusal: unknown;
  const dump = async (found: FoundCollection, signal: AbortSignal): Promise<DumpedCollection> => {
    const namespace = namespaceOf(found);
    const own = unsettled.has(namespace) ? { at: null, apart: 'changed' as const } : {};
    const dumped = await repeatWhenBrokenOff(
      () => dumpCollection(found, { ...options, ...own, signal }),
      source,
      signal,
    ).catch((error: unknown): DumpedCollection => {
      if (!isRefusal(error) && !isUnauthorized(error)) throw error;
      firstRefusal ??= error;
      return { missing: missingFor(namespace, error) };
    });
    if (at !== null && dumped.missing === undefined) await options.onCollection?.(namespace, dumped);
    options.onEnd?.(namespace);
    return dumped;
  };
  const dumped = await atOnce(all, isGentle ? 1 : COLLECTIONS_AT_ONCE, dump, options.signal);
  const missing = dumped.flatMap((each) => each.missing ?? []);
  if (missing.length > 0 && missing.length === all.length && !kept?.done.size) throw firstRefusal;
  const done = [...(kept?.done.values() ?? []), ...dumped];
  const written = done
    .flatMap((each) => each.written ?? [])
    .sort((a, b) => (a.collection.metadataFile < b.collection.metadataFile ? -1 : 1));
  const apart = done.flatMap((each) => each.apart ?? []);
  const isOneMoment = at !== null && apart.length === 0;
  return {
    databases,
    clusterTime: at && timeText(at),
    asOf: asOf && { fromMs: asOf.fromMs, toMs: isOneMoment ? asOf.toMs : clock.now() },
    isUnconfirmed: options.isUnconfirmed,
    lacksAccounts: accounts === null,
    apart,
    missing,
    collections: written.map(({ collection }) => collection),
    files: written.flatMap(({ files }) => files),
  };
}

/** A missing right is said together with the role that grants it. */
export function missingFor(namespace: string, error: unknown): MongoMissing {
  const reason = isRefusal(error) ? reasonOf(error) : errorWording(toMongoError(error, namespace));
  return { namespace, reason: typeof reason === 'string' ? { en: reason, ar: reason } : { ...reason } };
}
