// Data management: whether the data can be brought back. Redis and MongoDB are judged apart, because a backup may hold only one of them.

import { advise } from '../../../../../shared/advice/advice.ts';
import { stat } from 'node:fs/promises';
import { describeBackupInconsistency, describeBackupShrink } from '../../../../../shared/backups/annotation-words.ts';
import {
  findBackupInconsistency,
  isUnavoidableInconsistency,
  type DatabaseKind,
} from '../../../../../shared/backups/annotations.ts';
import { isRpoLate } from '../../../../../shared/backups/rpo.ts';
import { unacceptedBackupShrinks } from '../../../../../shared/backups/shrink.ts';
import { discardAs } from '../../../../../shared/errors/discard.ts';
import {
  hasCompleteMongoData,
  sortBackupsNewestFirst,
  type BackupSet,
  type BackupStoreState,
} from '../../../../../shared/model/backup.ts';
import type { ScorecardRemedy, ScorecardVerdict } from '../../../../../shared/model/readiness/scorecard.ts';
import { restorability, restorableFacts } from '../../../../../shared/backups/restorable.ts';
import { MAX_UPCOMING_DUE_TIMES } from '../../../../../shared/model/schedule.ts';
import { wordingsOf, type Wording } from '../../../../../shared/text.ts';
import {
  combineVerdicts,
  DAY_MS,
  pointEarned,
  HOUR_MS,
  SCORECARD_DATABASE_KINDS,
  pointMissing,
  pointUnknown,
  type ScorecardPoint,
  type ScorecardContext,
} from '../point.ts';
import ar from './data.ar.json' with { type: 'json' };
import en from './data.en.json' with { type: 'json' };
import { countsFor } from '../../../../../shared/backups/stores/own-sets.ts';

const w = wordingsOf(en, ar);

/** A daily backup may take two hours longer than the day before. */
const DAILY_MS = 26 * HOUR_MS;
const TAKE: ScorecardRemedy = advise('backup.take');

interface Kept {
  readonly side: DatabaseKind;
  /** `Redis` or `MongoDB` */
  readonly kind: string;
  /** Whole, and not known to be bad. */
  readonly sets: readonly BackupSet[];
  readonly newest: BackupSet;
  /** Also the bad ones. */
  readonly all: readonly BackupSet[];
  readonly stores: Readonly<Record<string, BackupStoreState>>;
}

const readStores = ({ session }: ScorecardContext) => session.backups.read();

/** Judges the backups of each kind of server. A store that cannot be read may hold what seems to be missing. */
const ofBackups =
  (judge: (kept: Kept, context: ScorecardContext) => ScorecardVerdict | Promise<ScorecardVerdict>) =>
  async (context: ScorecardContext): Promise<ScorecardVerdict> => {
    const { profile, session, nowMs, engine } = context;
    if (profile.stores.length === 0 && SCORECARD_DATABASE_KINDS.some(({ id }) => session[id] !== null))
      return { ...pointMissing(w('no-store')), remedy: { place: '#/backups', says: w('add-store') }, effort: 'hour' };
    const { stores, sets: found } = await context.once(readStores);
    // Staging may write into the same store: its backups bring nothing back here.
    const own = sortBackupsNewestFirst(Object.values(found)).filter(
      (set) => countsFor(set, profile.id) && set.ownership === 'own',
    );
    const { proofDays } = engine.settings.get();
    const verdicts = SCORECARD_DATABASE_KINDS.filter(({ id }) => session[id] !== null).map(
      async ({ id, name: kind }) => {
        const all = own.filter((set) => set[id] !== null && (id === 'redis' || hasCompleteMongoData(set)));
        const sets = all.filter((set) => restorability(restorableFacts(set), nowMs, proofDays) !== 'failed');
        const [newest] = sets;
        if (newest === undefined)
          return { ...pointMissing(w(all.length > 0 ? 'all-bad' : 'none', { kind })), remedy: TAKE };
        return judge({ side: id, kind, sets, newest, all, stores }, context);
      },
    );
    const verdict = combineVerdicts(await Promise.all(verdicts));
    const unread = Object.values(stores).flatMap(({ place, trouble }) =>
      trouble === null ? [] : [w('unread-store', { place, trouble })],
    );
    return verdict.state === 'missing' && unread.length > 0 ? pointUnknown(...unread) : verdict;
  };

/** Empty if that side of the set is consistent. */
function inconsistencyEvidence(set: BackupSet, { side, kind }: Kept): readonly Wording[] {
  const reason = findBackupInconsistency(set, side);
  if (reason === undefined) return [];
  return [w('inconsistent', { kind, atMs: restorableFacts(set).momentMs, why: describeBackupInconsistency(reason) })];
}

/** A set that is not consistent earns a point only where these servers can give no better one. */
function isBestPossible(set: BackupSet, { side }: Kept, { fleet }: ScorecardContext): boolean {
  const reason = findBackupInconsistency(set, side);
  if (reason === undefined || (side === 'mongo' && fleet.mongo?.mode === 'standalone')) return true;
  return isUnavoidableInconsistency(reason) && (reason !== 'standalone' || fleet.mongo === null);
}

/** Null unless continuous backup is on and has saved something. */
function rpoIn({ fleet }: ScorecardContext, side: DatabaseKind): number | null {
  return fleet.backups?.continuous?.find((each) => each.side === side)?.rpoMs ?? null;
}

function rpoEvidence(context: ScorecardContext, side: DatabaseKind, kind: string): readonly Wording[] {
  const rpoMs = rpoIn(context, side);
  if (rpoMs === null) return [];
  return [w(isRpoLate(rpoMs) ? 'continuous.behind' : 'continuous.current', { kind })];
}

const recentBackup: ScorecardPoint = {
  id: 'data.recent-backup',
  worth: 3,
  title: w('recent-backup'),
  risk: w('recent-backup.risk'),
  effort: 'minutes',
  remedy: TAKE,
  freshMs: DAY_MS,
  holdsMs: DAILY_MS,
  read: ofBackups((kept, context) => {
    const { side, kind, sets, newest } = kept;
    const [shrink] = unacceptedBackupShrinks(newest, side);
    // A backup of servers that never held anything lacks nothing.
    if (shrink !== undefined && shrink.of !== 'empty') {
      const shrunk = w('recent-backup.shrunk', {
        kind,
        atMs: restorableFacts(newest).momentMs,
        what: describeBackupShrink(shrink),
      });
      return { ...pointMissing(shrunk), remedy: advise('backup.accept-size', { set: newest.id }) };
    }
    const marked = inconsistencyEvidence(newest, kept);
    const usable = sets.find((set) => isBestPossible(set, kept, context));
    if (usable === undefined) return pointMissing(...marked);
    const atMs = restorableFacts(usable).momentMs;
    return {
      ...pointEarned(w('recent-backup.taken', { kind, atMs }), ...marked, ...rpoEvidence(context, side, kind)),
      happenedAtMs: atMs,
    };
  }),
};

const proven: ScorecardPoint = {
  id: 'data.proven',
  worth: 3,
  title: w('proven'),
  risk: w('proven.risk'),
  effort: 'minutes',
  remedy: advise('backup.drill', { set: 'newest' }),
  freshMs: DAY_MS,
  read: ofBackups((kept, context) => {
    const { kind, sets, all, newest } = kept;
    const remedy = advise('backup.drill', { set: newest.id });
    const tested = sets.filter((set) => set.proven !== null).toSorted((a, b) => b.proven!.atMs - a.proven!.atMs);
    const best = tested.find((set) => isBestPossible(set, kept, context));
    const last = best?.proven ?? undefined;
    const failedMs = Math.max(0, ...all.map(({ drill }) => (drill?.ok === false ? drill.endedMs : 0)));
    if (failedMs > (last?.atMs ?? 0)) return { ...pointMissing(w('proven.failed', { kind, atMs: failedMs })), remedy };
    if (tested[0] === undefined) return { ...pointMissing(w('proven.never', { kind })), remedy };
    const marked = inconsistencyEvidence(best ?? tested[0], kept);
    if (last === undefined)
      return { ...pointMissing(...marked), remedy: isBestPossible(newest, kept, context) ? remedy : TAKE };
    const { atMs, tookMs } = last;
    const holdsMs = context.engine.settings.get().proofDays * DAY_MS;
    return { ...pointEarned(w('proven.done', { kind, atMs, tookMs }), ...marked), happenedAtMs: atMs, holdsMs, remedy };
  }),
};

const scheduled: ScorecardPoint = {
  id: 'data.scheduled',
  worth: 2,
  title: w('scheduled'),
  risk: w('scheduled.risk'),
  effort: 'hour',
  remedy: { place: '#/schedules', says: w('scheduled.add') },
  freshMs: DAY_MS,
  holdsMs: DAILY_MS,
  async read(context) {
    const { state, profileId, session, nowMs } = context;
    const { schedules, outcomes } = await state('schedules.watch', {});
    const backups = Object.values(schedules)
      .map(({ schedule }) => schedule)
      .filter((each) => each.enabled && each.profileId === profileId && each.runbookId === 'backup.take');
    return combineVerdicts(
      SCORECARD_DATABASE_KINDS.filter(({ id }) => session[id] !== null).map(({ id, name: kind }) => {
        // Continuous backup takes a full backup every day by itself.
        if (!isRpoLate(rpoIn(context, id) ?? Infinity))
          return { ...pointEarned(w('continuous.current', { kind })), happenedAtMs: nowMs };
        const own = backups.filter(({ parameters }) => ['all', id].includes(parameters['what'] || 'all'));
        if (own.length === 0) return pointMissing(w('scheduled.none', { kind }));
        if (
          !isDaily(
            own.map((each) => schedules[each.id]!.nextMs),
            nowMs,
          )
        )
          return pointMissing(w('scheduled.seldom', { kind }));
        // "Run now" shows nothing of what happens while nobody is there.
        const [last] = Object.values(outcomes)
          .filter(({ scheduleId, kind: how }) => how !== 'by-hand' && own.some((each) => each.id === scheduleId))
          .filter(({ result }) => result === 'done')
          .toSorted((a, b) => b.claimedMs - a.claimedMs);
        const { name } = own.find((each) => each.id === last?.scheduleId) ?? own[0]!;
        const remedy = { place: '#/schedules', says: w('scheduled.look') };
        if (last === undefined) return { ...pointMissing(w('scheduled.never', { name, kind })), remedy };
        const atMs = last.claimedMs;
        return { ...pointEarned(w('scheduled.ran', { name, kind, atMs })), happenedAtMs: atMs, remedy };
      }),
    );
  },
};

/** `dueTimes`: of each schedule, for the next seven days. A list that was cut off is judged as far as it goes. */
function isDaily(dueTimes: readonly (readonly number[])[], nowMs: number): boolean {
  const endMs = Math.min(nowMs + 7 * DAY_MS, ...dueTimes.flatMap((times) => times[MAX_UPCOMING_DUE_TIMES - 1] ?? []));
  const times = [...dueTimes.flat().filter((atMs) => atMs < endMs), endMs].toSorted((a, b) => a - b);
  return times.every((atMs, index) => atMs - (times[index - 1] ?? nowMs) <= DAILY_MS);
}

/** Two folders of one disk are lost together. */
async function diskOf({ kind, place }: BackupStoreState): Promise<string> {
  if (kind !== 'local') return place;
  return stat(place).then(
    ({ dev }) => String(dev),
    discardAs('unknown', ''), // the store's own trouble says why
  );
}

const secondStore: ScorecardPoint = {
  id: 'data.second-store',
  worth: 1,
  title: w('second-store'),
  risk: w('second-store.risk'),
  effort: 'hour',
  remedy: { place: '#/backups', says: w('second-store.copy') },
  freshMs: DAY_MS,
  holdsMs: 7 * DAY_MS,
  read: ofBackups(async ({ kind, sets, newest, stores }) => {
    const disks = new Map<string, string>();
    for (const store of Object.values(stores)) disks.set(store.id, await diskOf(store));
    const goodCopies = ({ copies }: BackupSet) =>
      copies.filter(({ verified }) => verified?.ok !== false).map(({ store }) => store);
    const to = [...disks].find(([, disk]) => disk !== disks.get(newest.store))?.[0];
    if (to === undefined)
      return {
        ...pointMissing(w('second-store.one-disk')),
        remedy: { place: '#/backups', says: w('second-store.add') },
      };
    const help = {
      remedy: advise('backup.copy', { set: newest.id, to }),
      effort: 'minutes',
    } as const;
    const twice = sets.find((set) => new Set(goodCopies(set).map((store) => disks.get(store))).size > 1);
    if (twice === undefined) return { ...pointMissing(w('second-store.none', { kind })), ...help };
    const atMs = restorableFacts(twice).momentMs;
    const copied = w('second-store.copied', { kind, atMs, stores: goodCopies(twice).join(', ') });
    return { ...pointEarned(copied), happenedAtMs: atMs, ...help };
  }),
};

const encrypted: ScorecardPoint = {
  id: 'data.encrypted',
  worth: 1,
  title: w('encrypted'),
  risk: w('encrypted.risk'),
  effort: 'hour',
  remedy: { place: '#/backups', says: w('encrypted.choose') },
  freshMs: DAY_MS,
  read: ofBackups(({ kind, newest }, { profile }) => {
    if (newest.isEncrypted) return pointEarned(w('encrypted.yes', { kind }));
    const isChosen = (profile.backup?.encryption ?? 'none') !== 'none';
    return { ...pointMissing(w('encrypted.no', { kind })), ...(isChosen && { remedy: TAKE, effort: 'minutes' }) };
  }),
};

export const backupScorecardPoints: readonly ScorecardPoint[] = [
  recentBackup,
  proven,
  scheduled,
  secondStore,
  encrypted,
];
