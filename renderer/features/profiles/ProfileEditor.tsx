// Makes or changes a connection profile: test before save, passwords to the keystore or for the session only.

import { useEffect, useRef, useState } from 'react';
import type { ProfileTest } from '../../../shared/contract/fleet.ts';
import type { AppError } from '../../../shared/errors.ts';
import type { PasswordName, Profile, Secrets, StoreKeys } from '../../../shared/model/profile.ts';
import { Button } from '../../components/Button.tsx';
import { Dialog } from '../../components/Dialog.tsx';
import { ErrorNote } from '../../components/States.tsx';
import { CheckboxField, FormSections } from '../../components/Field.tsx';
import { showErrorToast, showToast } from '../../components/toasts.ts';
import { useAppInfo } from '../../stores/use-app-info.ts';
import { sayText, useWords } from '../../words/words.ts';
import { call, toAppError } from '../../rpc/connection.ts';
import { useStream } from '../../stores/use-stream.ts';
import { closeEditor, chooseProfile } from './use-chosen-profile.ts';
import {
  ApprovalSection,
  EncryptionSection,
  IdentitySection,
  MongoSection,
  RedisSection,
  SshSection,
} from './ProfileSections.tsx';
import { AddressField, useAddress } from './AddressField.tsx';
import { AppsSection } from './AppsSection.tsx';
import { KubernetesSection } from './kubernetes/KubernetesSection.tsx';
import { LooseningSection, NO_CONSENT } from './LooseningSection.tsx';
import { RestartsSection } from './restarts/RestartsSection.tsx';
import { completeSecrets } from './s3-form.ts';
import { SiteSection } from './SiteSection.tsx';
import { StoresSection } from './StoresSection.tsx';
import { draftOf, type DraftProblems, profileOf, withAddress } from './profile-form.ts';
import { TestResult } from './TestResult.tsx';
import en from './en.json';
import commonEn from '../../words/en.json';

const NO_PROBLEMS: DraftProblems = {};

export function ProfileEditor({ profile }: { readonly profile: Profile | null }) {
  const t = useWords(en);
  const common = useWords(commonEn);
  const takenIds = useStream('profiles.watch', {}, ({ data }) => Object.keys(data?.profiles ?? {}));
  const [draft, setDraft] = useState(() => draftOf(profile));
  const [secrets, setSecrets] = useState<Secrets>({});
  const [keepSecrets, setKeepSecrets] = useState(true);
  const storage = useAppInfo()?.secretStorage;
  const [problems, setProblems] = useState(NO_PROBLEMS);
  const [test, setTest] = useState<ProfileTest | 'running'>();
  const [error, setError] = useState<AppError>();
  const [isChanged, setChanged] = useState(false);
  const [consent, setConsent] = useState(NO_CONSENT);

  // The form is longer than most screens: what it answers, and the field it complains about, come into sight.
  const sections = useRef<HTMLDivElement>(null);
  const answer = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (test === undefined && error === undefined && problems === NO_PROBLEMS) return;
    const reported = sections.current?.querySelector('[data-invalid]') ?? answer.current?.firstElementChild;
    reported?.scrollIntoView({ block: 'nearest' });
  }, [test, error, problems]);

  const change = (part: Partial<typeof draft>): void => {
    setDraft((now) => ({ ...now, ...part }));
    setChanged(true);
    setProblems(NO_PROBLEMS);
    setTest(undefined);
  };
  const changeSecret = (name: PasswordName, value: string): void => {
    setSecrets(({ [name]: _replaced, ...others }) => (value === '' ? others : { ...others, [name]: value }));
    setChanged(true);
    setTest(undefined);
  };
  const changeKeys = (storeId: string, keys: StoreKeys): void => {
    setSecrets({ ...secrets, stores: { ...secrets.stores, [storeId]: keys } });
    setChanged(true);
    setTest(undefined);
  };
  const address = useAddress(({ redis, mongo, password, sentinelPassword = '' }) => {
    change({});
    setDraft((now) => withAddress(now, { redis, mongo }));
    // A password that belonged to another address must not stay.
    const given = mongo ? { mongoPassword: password ?? '' } : { redisPassword: password ?? '', sentinelPassword };
    setSecrets((now) => ({ ...now, ...given }));
  });
  const wanted = profileOf(draft, takenIds);
  const checked = (): Profile | undefined => {
    const result = profileOf(draft, takenIds);
    if ('problems' in result) setProblems(result.problems);
    return 'profile' in result ? result.profile : undefined;
  };
  const runTest = (): void => {
    const candidate = checked();
    if (!candidate) return;
    setTest('running');
    setError(undefined);
    call('profiles.test', { profile: candidate, secrets: completeSecrets(secrets) }).then(
      setTest,
      (failure: unknown) => {
        setTest(undefined);
        setError(toAppError(failure));
      },
    );
  };
  const save = (): void => {
    const candidate = checked();
    if (!candidate) return;
    call('profiles.save', {
      profile: candidate,
      secrets: completeSecrets(secrets),
      keepSecrets: keepSecrets && (storage?.available ?? false),
      consent,
      madeFrom: profile,
    }).then(
      (saved) => {
        showToast({ health: 'healthy', text: t('editor.saved', { name: saved.name }) });
        chooseProfile(saved.id);
        closeEditor();
      },
      (failure: unknown) => setError(toAppError(failure)),
    );
  };

  const section = { draft, change, problems, secrets, changeSecret, isNew: profile === null };
  return (
    <Dialog
      title={profile ? t('editor.edit', { name: profile.name }) : t('editor.create')}
      isOpen
      onClose={closeEditor}
      keepOpen={isChanged}
      size="large"
      footer={
        <>
          {profile && <RemoveProfile profile={profile} onRemoved={closeEditor} />}
          <span className="flex-1" />
          <Button kind="quiet" onPress={closeEditor}>
            {isChanged ? t('editor.discard') : common('cancel')}
          </Button>
          <Button onPress={runTest} isPending={test === 'running'}>
            {test === 'running' ? t('editor.testing') : t('editor.test')}
          </Button>
          <Button kind="primary" onPress={save}>
            {t('editor.save')}
          </Button>
        </>
      }
    >
      <FormSections ref={sections} onPaste={address.onPaste}>
        <AddressField {...address} />
        <IdentitySection {...section} />
        <KubernetesSection {...section} />
        <RedisSection {...section} />
        <MongoSection {...section} />
        <AppsSection {...section} />
        <SiteSection {...section} />
        <SshSection {...section} />
        <RestartsSection {...section} />
        <StoresSection {...section} changeKeys={changeKeys} storedIds={profile?.stores.map(({ id }) => id) ?? []} />
        <EncryptionSection {...section} />
        <ApprovalSection {...section} />
        <LooseningSection
          before={profile}
          after={'profile' in wanted ? wanted.profile : undefined}
          consent={consent}
          onChange={setConsent}
        />
        {storage?.available === true && (
          <CheckboxField
            label={t('editor.keep', { backend: storage.backend })}
            isSelected={keepSecrets}
            onChange={setKeepSecrets}
          />
        )}
        {storage?.available === false && (
          <p className="small">{t('editor.keepNot', { reason: sayText({ key: `keystore.${storage.reason}` }) })}</p>
        )}
        <div ref={answer} className="empty:hidden">
          {test !== undefined && test !== 'running' && (
            <TestResult
              test={test}
              onTrust={(hostKey) => change({ ssh: { ...draft.ssh, hostKey } })}
              onShard={({ name, seeds }) => change({ mongoSeeds: seeds.join(' '), replicaSet: name })}
            />
          )}
          {problems.nothing && <ErrorNote error={{ message: t('editor.problem.nothing') }} />}
          {error && <ErrorNote error={error} />}
        </div>
      </FormSections>
    </Dialog>
  );
}

/** Removes a profile after asking once. Servers and backup sets are not touched. */
function RemoveProfile({ profile, onRemoved }: { readonly profile: Profile; readonly onRemoved: () => void }) {
  const t = useWords(en);
  const common = useWords(commonEn);
  const [isAsking, setAsking] = useState(false);
  const [consent, setConsent] = useState(NO_CONSENT);
  const remove = (): void => {
    call('profiles.remove', { id: profile.id, consent }).then(onRemoved, showErrorToast);
  };
  return (
    <>
      <Button kind="danger" onPress={() => setAsking(true)}>
        {t('editor.remove')}
      </Button>
      <Dialog
        title={t('editor.removeTitle', { name: profile.name })}
        isOpen={isAsking}
        onClose={() => setAsking(false)}
        size="small"
        role="alertdialog"
        footer={
          <>
            <Button kind="quiet" onPress={() => setAsking(false)}>
              {common('cancel')}
            </Button>
            <Button kind="danger" onPress={remove}>
              {t('editor.removeDo')}
            </Button>
          </>
        }
      >
        {t('editor.removeText')}
        <LooseningSection before={profile} after={null} consent={consent} onChange={setConsent} />
      </Dialog>
    </>
  );
}
