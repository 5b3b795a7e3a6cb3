// Records a person's answer to whose some backups are, where the evidence does not tell. Nothing is deleted or changed in a backup.

import { z } from 'zod';
import { formatUtcTime } from '../../../../shared/backups/moment.ts';
import { evaluateRetention, isBackupExpired } from '../../../../shared/backups/retention.ts';
import type { BackupSet } from '../../../../shared/model/backup.ts';
import { someOf, textsOf, type Text } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import { journalledAct } from '../../../steps/make-steps.ts';
import type { JobContext } from '../../context.ts';
import { type Step, defineJob } from '../job.ts';
import type { ClaimWords } from '../word-keys.ts';
import { parameter } from '../../../../shared/input/parameter-form.ts';

const text = textsOf<ClaimWords>();

export const CLAIM_OWNERS = ['this', 'other'] as const;

interface ClaimData {
  readonly set: string;
  readonly isOwn: boolean;
  /** The ids of deployments, and of backups that name none. */
  readonly keys: readonly string[];
}

export const claimBackupsJob = defineJob({
  parameters: z.strictObject({
    set: parameter(z.string().min(1), { kind: 'backup-set' }),
    owner: z.enum(CLAIM_OWNERS),
  }),
  async plan(context, { set: setId, owner }) {
    const { backups } = context;
    backups.expire();
    const { id: ownId } = await (await backups.deployment()).recentIdentity();
    const all = await backups.list();
    const named = all.find(({ id }) => id === setId);
    if (named === undefined) throw appError('not_found', 'backup.no-backup-set', { setId });
    const isOwn = owner === 'this';
    const isSettled = (set: BackupSet): boolean => set.deployment?.id === ownId && (set.ownership === 'own' || !isOwn);
    if (isSettled(named))
      throw appError('bad_request', 'backup.owner-known', { set: setId }, { details: { field: 'set' } });
    const sets = all.filter((set) => set.owner === named.owner && !isSettled(set));
    const servers = [...new Set(sets.flatMap(({ sources = [] }) => sources))];
    const period = { from: formatUtcTime(sets.at(-1)!.startedMs), to: formatUtcTime(sets[0]!.startedMs) };
    return {
      title: text(`plan.${owner}`, { backups: sets.length }),
      outcome: { sentence: text(`outcome.${owner}`, period), figures: [] },
      changes: sets.map(({ id, ownership }) => ({
        where: id,
        now: text(`now.${ownership}`),
        after: text(isOwn ? 'now.own' : 'now.other'),
      })),
      warnings: [
        ...(servers.length > 0 ? [text('warning.servers', { servers: someOf(servers) })] : []),
        ...(isOwn && named.ownership === 'other' ? [text('warning.other')] : []),
        ...(isOwn ? expiryWarnings(context, all, sets) : []),
      ],
      wayBack: text('wayBack'),
      data: { set: setId, isOwn, keys: [...new Set(sets.map(({ id, deployment }) => deployment?.id ?? id))] },
    };
  },
  holds: () => [],
  about: ({ isOwn, keys }: ClaimData) => ({ isOwn, keys }),
  steps: ({ set, isOwn, keys }: ClaimData): readonly Step[] => [
    journalledAct('claimed', {
      id: 'claim',
      title: text('act.claim'),
      cancellable: false,
      async act({ backups }: JobContext) {
        const untold = await (await backups.deployment()).claim(keys, isOwn);
        return untold.length === 0 ? undefined : text('claim.untold', { stores: someOf(untold) });
      },
    }),
    {
      kind: 'verify',
      id: 'claimed',
      title: text('verify.claimed'),
      timeoutMs: 5000,
      pollMs: 500,
      async read({ backups }) {
        const { ownership = 'unclear' } = (await backups.list()).find(({ id }) => id === set) ?? {};
        return { ok: ownership === (isOwn ? 'own' : 'other'), text: text(`now.${ownership}`) };
      },
    },
  ],
});

function expiryWarnings(
  { profile, clock }: JobContext,
  all: readonly BackupSet[],
  claimed: readonly BackupSet[],
): readonly Text[] {
  const ids = new Set(claimed.map(({ id }) => id));
  const after = all.map((set): BackupSet =>
    ids.has(set.id) ? { ...set, ownership: 'own', profileId: set.profileId.split('@')[0]! } : set,
  );
  const fates = evaluateRetention(profile, after, [], clock.now()).flatMap((store) => store.fates);
  const expired = new Set(
    fates.filter((fate) => isBackupExpired(fate) && ids.has(fate.set.id)).map(({ set }) => set.id),
  );
  return expired.size > 0 ? [text('warning.expires', { expired: expired.size })] : [];
}
