// Gives encrypted sets the key the profile encrypts by now: the data key of each is wrapped anew, in every store, and nothing else
// of a set is touched. Each manifest is replaced whole, so that a set opens by the old key or by the new one, never by none.

import { z } from 'zod';
import { AppError } from '../../../../shared/errors.ts';
import { encryptsBackups } from '../../../../shared/model/profile.ts';
import { text, type Text } from '../../../../shared/text.ts';
import type { BackupCatalogue, BackupSetCatalogue } from '../../../backup/catalogue.ts';
import type { StoredWrappedKey } from '../../../backup/keys/wrapped-key.ts';
import { readUndoLogWrappedKey, listUndoLogs } from '../../../backup/revert/undo-log.ts';
import { requireEncryptedManifest, manifestWithRewrappedKey } from '../../../backup/set/sealed-manifest.ts';
import {
  defineRunbook,
  type ActStep,
  type CheckStep,
  type RunbookContext,
  type Step,
  type VerifyStep,
} from '../../../runbook/runbook.ts';
import { check, wordsIn } from '../../parts.ts';
import { appError } from '../../../kit/app-error.ts';

/** One copy of a set, of a slice of the oplog or of Redis' replication stream, or of a revert's undo log. */
interface Copy {
  readonly kind: 'set' | 'slice' | 'stream' | 'undo';
  readonly store: string;
  readonly id: string;
}

interface RotateData {
  readonly copies: readonly Copy[];
}

export const backupRotateKeyRunbook = defineRunbook({
  id: 'backup.rotate-key',
  area: 'backup',
  effect: 'read',
  texts: wordsIn(import.meta.dirname),
  fields: [],
  parameters: z.strictObject({}),
  async plan({ backups, profile }) {
    if (!encryptsBackups(profile)) throw notEncrypting();
    const copies = await copiesToRotate(backups, profile);
    const key = await backups.keys.keyName();
    const after = key === null ? text('change.passphrase') : text('change.key', { key });
    return {
      title: text('plan.title'),
      changes: profile.stores.map(({ id }) => ({
        where: id,
        now: text('change.now', { copies: copies.filter(({ store }) => store === id).length }),
        after,
      })),
      warnings: [text('warning.old'), ...(hasBucket(profile.stores) ? [text('warning.versions')] : [])],
      wayBack: text('wayBack'),
      data: { copies },
    };
  },
  steps: (data: RotateData): readonly Step[] => [openCheck(data), rewrap(data), verifyRotated(data)],
});

function notEncrypting(): AppError {
  return appError('bad_request', 'backup.profile-does-not-encrypt-sets-no');
}

function hasBucket(stores: RunbookContext['profile']['stores']): boolean {
  return stores.some(({ kind }) => kind === 's3');
}

async function copiesToRotate(backups: BackupCatalogue, profile: RunbookContext['profile']): Promise<readonly Copy[]> {
  const all: Copy[] = [];
  for (const kind of ['set', 'slice', 'stream'] as const)
    for (const { id, copies, isEncrypted } of await catalogueOf(backups, kind).list())
      if (isEncrypted) all.push(...copies.map(({ store }) => ({ kind, store, id })));
  // A revert writes its log to the first store, and an undo looks only there.
  const first = await backups.find();
  for (const id of await listUndoLogs(first.objects, profile.id)) all.push({ kind: 'undo', store: first.id, id });
  const copies: Copy[] = [];
  for (const copy of all) {
    const sealed = await sealedOf(backups, copy);
    if (sealed && !backups.keys.isCurrent(sealed.key)) copies.push(copy);
  }
  return copies;
}

function catalogueOf(backups: BackupCatalogue, kind: Copy['kind']): BackupSetCatalogue {
  return { set: backups, undo: backups, slice: backups.oplog, stream: backups.stream }[kind];
}

/** Null for a slice that was merged into another meanwhile. */
async function sealedOf(
  backups: BackupCatalogue,
  { kind, store: storeId, id }: Copy,
): Promise<StoredWrappedKey | null> {
  const store = await catalogueOf(backups, kind).find(storeId);
  if (kind === 'undo') return readUndoLogWrappedKey(store.objects, id);
  if (kind !== 'set' && !(await store.has(id))) return null;
  const sealed = requireEncryptedManifest(await store.document(id));
  return (
    sealed && {
      id: sealed.id,
      key: sealed.key,
      replace: (key) => store.replaceManifest(id, manifestWithRewrappedKey(sealed, key)),
    }
  );
}

/** A key that is missing is said before the first set gets another. */
const openCheck = ({ copies }: RotateData): CheckStep =>
  check('open', async ({ backups }) => {
    await backups.keys.create('canary');
    for (const copy of copies) {
      const sealed = await sealedOf(backups, copy);
      if (sealed) await backups.keys.open(sealed.id, sealed.key);
    }
    return { ok: true, text: text('open.ok', { copies: copies.length }) };
  });

const rewrap = ({ copies }: RotateData): ActStep => ({
  kind: 'act',
  id: 'rewrap',
  title: text('act.rewrap'),
  cancellable: true,
  observe: async ({ backups }) => ((await firstOld(backups, copies)) === null ? 'done' : 'not-done'),
  async act({ backups, signal, progress, untilContinued }) {
    for (const [index, copy] of copies.entries()) {
      signal.throwIfAborted();
      await untilContinued();
      progress({ done: index, total: copies.length, unit: 'files', detail: textOf(copy) });
      const sealed = await sealedOf(backups, copy);
      if (sealed === null || backups.keys.isCurrent(sealed.key)) continue;
      await sealed.replace(await backups.keys.rewrap(sealed.id, sealed.key));
    }
    backups.expire();
    backups.oplog.expire();
    backups.stream.expire();
    return text('rewrap.done', { copies: copies.length });
  },
});

function textOf({ id, store }: Copy): Text {
  return text('rewrap.at', { id, store });
}

/** The first copy that is not wrapped as it shall be, and opens so. */
async function firstOld(backups: BackupCatalogue, copies: readonly Copy[]): Promise<Copy | null> {
  for (const copy of copies) {
    const sealed = await sealedOf(backups, copy);
    if (sealed === null) continue;
    if (!backups.keys.isCurrent(sealed.key)) return copy;
    await backups.keys.open(sealed.id, sealed.key);
  }
  return null;
}

const verifyRotated = ({ copies }: RotateData): VerifyStep => ({
  kind: 'verify',
  id: 'rotated',
  title: text('verify.rotated'),
  timeoutMs: 10_000,
  pollMs: 1000,
  async read({ backups }) {
    const old = await firstOld(backups, copies);
    if (old !== null) return { ok: false, text: text('rotated.not', { id: old.id, store: old.store }) };
    return { ok: true, text: text('rotated.ok', { copies: copies.length }) };
  },
});
