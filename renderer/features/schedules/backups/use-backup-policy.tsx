// What a backup's schedule needs to become a policy: the retention of each store, and a weekly restore drill.

import { needsUsersChoice, usersAndRolesScope } from '../../../../shared/backups/users/mongo-accounts.ts';
import { type ReactNode, useState } from 'react';
import { companionChanges } from '../../../../shared/backups/stores/policy.ts';
import { ScheduleDraft } from '../../../../shared/model/schedule.ts';
import { useWords } from '../../../words/words.ts';
import { EditConnectionButton } from '../../profiles/first-store/FirstStore.tsx';
import en from '../en.json';
import { useSelectedProfileRow } from '../../../stores/profile-store.ts';
import { PolicyObstacles } from './PolicyObstacles.tsx';
import { usePolicyEncryption } from './use-policy-encryption.tsx';
import { useBackupSchedules } from './use-backup-schedules.ts';
import { EMPTY_LOOSENING_CONSENT, LoosenRulesConsent } from '../../profiles/LoosenRulesConsent.tsx';
import { retentionToDraft, parseRetentionDraft } from '../../profiles/s3-form.ts';
import { Profile } from '../../../../shared/model/profile.ts';
import { TextField, CheckboxField } from '../../../components/Field.tsx';
import { isJsonEqual } from '../../../../shared/wire/same.ts';
import { call } from '../../../rpc/connection.ts';
import { showToast } from '../../../components/toasts.ts';

export interface BackupPolicy {
  readonly fields: ReactNode;
  readonly isValid: boolean;
  /** Saving adds or switches the schedule that deletes expired backups. */
  readonly changesRetention: boolean;
  /** Resolves with false if the person did not confirm the new key. Nothing is saved then. */
  save(confirmation: string): Promise<boolean>;
}

export function useBackupPolicy(
  draft: ScheduleDraft,
  isNew: boolean,
  change: (part: Partial<ScheduleDraft>) => void,
): BackupPolicy {
  const t = useWords(en);
  const row = useSelectedProfileRow();
  const retentions = useBackupSchedules(draft.profileId, 'backup.retain').map(({ schedule }) => schedule);
  const drills = useBackupSchedules(draft.profileId, 'backup.drill').map(({ schedule }) => schedule);
  const [isTicked, setTicked] = useState<boolean>();
  const [typed, setTyped] = useState<Readonly<Record<string, string>>>({});
  const [consent, setConsent] = useState(EMPTY_LOOSENING_CONSENT);
  const encryption = usePolicyEncryption(row, isNew);
  if (!row || row.fromLab || draft.runbookId !== 'backup.take')
    return { fields: null, isValid: true, changesRetention: false, save: async () => true };

  const { profile } = row;
  const rules = profile.stores.map(({ keep, ...store }) => {
    const { isOn: _isOn, days: stored, ...others } = retentionToDraft(keep, '');
    const days = typed[store.id] ?? stored;
    const hasOthers = Object.values(others).some(Boolean);
    return {
      store,
      days,
      hasOthers,
      parsed: parseRetentionDraft({ ...others, days, isOn: hasOthers || days.trim() !== '' }),
    };
  });
  const changed: Profile = { ...profile, stores: rules.map(({ store, parsed }) => ({ ...store, ...parsed })) };
  const hasRetention = changed.stores.some(({ keep }) => keep !== undefined);
  const hasMongo = profile.mongo !== undefined && draft.parameters['what'] !== 'redis';
  const hasDrill = isTicked ?? (isNew || drills.some(({ enabled }) => enabled));
  // Whoever has switched retention off, and edits only the time of the backup, must not find it deleting again.
  const retention =
    retentions.length > 0 && isJsonEqual(changed, profile)
      ? []
      : companionChanges(draft, retentions, {
          runbookId: 'backup.retain',
          name: t('keep.name'),
          enabled: hasRetention,
        });
  const drill = companionChanges(draft, drills, {
    runbookId: 'backup.drill',
    name: t('drill.name'),
    enabled: hasDrill,
  });
  return {
    changesRetention: retention.length > 0,
    isValid: rules.every(({ parsed }) => parsed !== null),
    fields: (
      <>
        <div className="grid grid-cols-[repeat(auto-fit,minmax(190px,1fr))] items-start gap-x-16 gap-y-12">
          {rules.map(({ store, days, hasOthers, parsed }) => (
            <TextField
              key={store.id}
              type="number"
              label={t(rules.length > 1 ? 'keep.in' : 'keep.days', { store: store.id })}
              help={t(hasOthers ? 'keep.others' : parsed?.keep ? 'keep.deletes' : 'keep.all')}
              error={parsed === null ? t('keep.wrong') : undefined}
              value={days}
              onChange={(value) => setTyped({ ...typed, [store.id]: value })}
            />
          ))}
          {hasMongo && (
            <TextField
              code
              label={t('exclude')}
              help={t('exclude.help')}
              value={draft.parameters['exclude'] ?? ''}
              onChange={(exclude) => change({ parameters: { ...draft.parameters, exclude } })}
            />
          )}
        </div>
        <div className="row flex-wrap justify-between gap-12 col-span-full">
          <div className="row flex-wrap gap-x-20 gap-y-12">
            <CheckboxField
              label={t(drills.length > 0 ? 'drill.scheduled' : 'drill.weekly')}
              isSelected={hasDrill}
              onChange={setTicked}
            />
            {encryption.field}
            {hasMongo && (
              <CheckboxField
                label={t(encryption.isOn ? 'mongoUsers' : 'plainUsers')}
                isSelected={usersAndRolesScope(draft.parameters['mongoAccounts'], encryption.isOn) === 'all'}
                onChange={(isOn) => {
                  const mustChoose = needsUsersChoice(profile, { store: draft.parameters['store'] }, encryption.isOn);
                  const mongoAccounts = isOn === encryption.isOn && !mustChoose ? 'auto' : isOn ? 'all' : 'none';
                  change({ parameters: { ...draft.parameters, mongoAccounts } });
                }}
              />
            )}
          </div>
          <EditConnectionButton opens="stores" />
        </div>
        <PolicyObstacles
          profile={profile}
          parameters={draft.parameters}
          isEncrypted={encryption.isOn}
          drillsHere={hasDrill && !drills.some(({ parameters }) => parameters['into'])}
        />
        <LoosenRulesConsent before={profile} after={changed} consent={consent} onChange={setConsent} />
      </>
    ),
    async save(confirmation) {
      const encrypted = await encryption.prepare();
      if (encrypted === null) return false;
      const saved = { ...changed, ...encrypted };
      if (!isJsonEqual(saved, profile))
        await call('profiles.save', { profile: saved, secrets: {}, keepSecrets: false, consent, madeFrom: profile });
      const { runbooks } = await call('schedules.choices', { profileId: profile.id });
      const mayDelete = runbooks.some(({ id, refusal }) => id === 'backup.retain' && refusal === null);
      if (retention.length > 0 && !mayDelete) showToast({ health: 'attention', text: t('keep.byHand') });
      for (const companion of [...(mayDelete ? retention : []), ...drill])
        await call('schedules.save', { ...companion, confirmation, allowDuplicate: true });
      return true;
    },
  };
}
