// The part of a plan that leads MongoDB from a backup to a point in time.

import { clusterTimeToMs, formatClusterTimeUtc, type ClusterTime } from '../../../../shared/backups/moment.ts';
import { splitCommaList } from '../../../../shared/name-patterns.ts';
import { appError } from '../../../kit/app-error.ts';
import { withOplogRolloverCheck } from '../../recovery/read-coverage.ts';
import type { Manifest, MongodumpManifest } from '../../set/manifest.ts';
import type { RecoveryContext } from '../../context.ts';
import { planMongoPitr } from '../../recovery/planner.ts';
import type { CollectionPatterns, RestorePlanData } from './choice.ts';
import type { MongoTime } from './request.ts';
import { ownershipOfManifest } from '../../stores/planned-copy.ts';
import { countsFor } from '../../../../shared/backups/stores/own-sets.ts';

export type PlannedOplogReplay = NonNullable<NonNullable<RestorePlanData['mongo']>['replay']>;

/** Every entry of a dump counts, because nobody knows which of them its collections held already. */
const BEFORE_ALL: ClusterTime = '0.0';

const WHOLE_DATABASES = /^(?:[^.]+\.)?\*$/;

/** Throws `bad_request` where the moment cannot be reached from that set, with the nearest that can. */
export async function planOplogReplay(
  { backups, profile, clock, mongo: servers }: RecoveryContext,
  manifest: Manifest,
  source: string,
  { moment, branch }: MongoTime,
  { databases, collections }: CollectionPatterns,
): Promise<PlannedOplogReplay> {
  const { id, mongo } = manifest;
  const ofDump = mongo?.dump?.oplog;
  if (ofDump && !splitCommaList(collections ?? '').every((pattern) => WHOLE_DATABASES.test(pattern)))
    throw appError('bad_request', 'backup.with-oplog-dump-whole-databases', {}, { details: { field: 'collections' } });
  if (ofDump) return replayOfDump(ofDump, moment, databases === undefined && collections === undefined);
  const verdict = await ownershipOfManifest(backups, manifest);
  if (!countsFor(verdict, source))
    throw appError(
      'bad_request',
      'backup.set-taken-from-another-profile',
      { profileId: verdict.profileId },
      { details: { field: 'from' } },
    );
  const point = await planMongoPitr(backups, source, {
    moment,
    set: id,
    branch,
    ...(source === profile.id && { explain: (coverage) => withOplogRolloverCheck(coverage, servers, clock) }),
  });
  return {
    upTo: moment,
    after: point.set.moment,
    slices: point.slices.map(({ id: slice, link, after, upTo }) => ({
      id: slice,
      link,
      after,
      upTo,
      branch: point.branch,
    })),
    ...(source !== profile.id && { source }),
    everyDatabase: databases === undefined && collections === undefined,
    asked: collections ? splitCommaList(collections) : splitCommaList(databases ?? '').map((name) => `${name}.*`),
  };
}

/**
 * Collections of a dump were read while clients wrote. With all that was written meanwhile they are as they were at its end, and at no
 * moment before or after it. To the second, as moments are typed.
 */
function replayOfDump(
  { upTo }: NonNullable<MongodumpManifest['oplog']>,
  typed: ClusterTime,
  everyDatabase: boolean,
): PlannedOplogReplay {
  if (clusterTimeToMs(typed) !== clusterTimeToMs(upTo)) {
    throw appError(
      'bad_request',
      'backup.dump-set-made-whole-at',
      { momentText: formatClusterTimeUtc(upTo), upTo },
      { details: { field: 'until' } },
    );
  }
  return { upTo, after: BEFORE_ALL, slices: [], isOfDump: true, everyDatabase };
}
