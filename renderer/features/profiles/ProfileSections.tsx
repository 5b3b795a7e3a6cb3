// The parts of the profile editor: who it is, Redis, MongoDB.

import { Label, Radio, RadioGroup } from 'react-aria-components';
import { ApprovalRule, Environment, type PasswordName } from '../../../shared/model/profile.ts';
import { CheckboxField, FORM_FIELD_CLASSES, FormSection, SelectField, TextField } from '../../components/Field.tsx';
import { type FormDraftBinding, useFormFieldProps } from '../../components/use-fields.ts';
import { useWords } from '../../words/words.ts';
import { BACKUP_ENCRYPTION_MODES, PROFILE_COLOURS, type ProfileSectionProps } from './profile-form.ts';
import type { TlsDraft } from './sign-in/tls-form.ts';
import { BackupKeyPicker } from './BackupKeyPicker.tsx';
import { SignInFields } from './sign-in/SignInFields.tsx';
import en from './en.json';
import shellEn from '../shell/en.json';
import approvalEn from '../approval/en.json';

/** A colour the profile came with stays to choose. */
export function ColourChoice({ draft, change }: Pick<ProfileSectionProps, 'draft' | 'change'>) {
  const t = useWords(en);
  return (
    <RadioGroup
      className="row gap-8"
      orientation="horizontal"
      value={draft.colour}
      onChange={(colour) => change({ colour })}
    >
      <Label className="small">{t('editor.colour')}</Label>
      {[...new Set([...PROFILE_COLOURS, draft.colour])].map((colour) => (
        <Radio
          key={colour}
          value={colour}
          aria-label={colour}
          className="size-24 border-2 border-transparent rounded-small cursor-pointer data-selected:border-text"
          style={{ background: colour }}
        />
      ))}
    </RadioGroup>
  );
}

export function ProfileIdentitySection(form: ProfileSectionProps) {
  const { text, choice } = useFormFieldProps(en, 'editor', form);
  const shell = useWords(shellEn);
  return (
    <div className={FORM_FIELD_CLASSES.grid}>
      <TextField {...text('name')} />
      <SelectField {...choice('environment', Environment.options, (value) => shell(`environment.${value}`))} />
    </div>
  );
}

export function ProfileRedisSection(form: ProfileSectionProps) {
  const { draft, change } = form;
  const { text, check } = useFormFieldProps(en, 'editor', form);
  const hasPassword = draft.redisSignIn.method === 'password';
  return (
    <>
      <CheckboxField {...check('hasRedis')} />
      {draft.hasRedis && (
        <>
          <TextField {...text('redisSeeds')} placeholder="redis-1.example:7000" code />
          <SignInFields {...form} part="redis" />
          <Credentials {...form} username="redisUsername" password="redisPassword" hasPassword={hasPassword} />
          {hasPassword && draft.redisAsksPassword && draft.redisUsername.trim() === '' && (
            <CheckboxField {...check('redisAsksPassword')} />
          )}
          {hasPassword && draft.redisUsername.trim() !== '' && <CheckboxField {...check('redisNoPassword')} />}
          <TextField {...text('redisDatabase')} placeholder="0" code />
          <TextField {...text('sentinelMaster')} placeholder="mymaster" code />
          {draft.sentinelMaster.trim() !== '' && (
            <>
              <Credentials {...form} username="sentinelUsername" password="sentinelPassword" of="sentinel" />
              {draft.sentinelAsksPassword && draft.sentinelUsername.trim() === '' && (
                <CheckboxField {...check('sentinelAsksPassword')} />
              )}
            </>
          )}
          <TlsFields draft={draft.redisTls} change={(part) => change({ redisTls: { ...draft.redisTls, ...part } })} />
          <TextField {...text('addressMap')} rows={2} code />
        </>
      )}
    </>
  );
}

const INDEXES = `shop.orders:
  - keys: { user: 1, created: -1 }`;

export function ProfileMongoSection(form: ProfileSectionProps) {
  const { draft, change } = form;
  const { text, check } = useFormFieldProps(en, 'editor', form);
  return (
    <>
      <CheckboxField {...check('hasMongo')} />
      {draft.hasMongo && (
        <>
          <TextField {...text('mongoSeeds')} placeholder="db-1.example:27017" code />
          <div className={FORM_FIELD_CLASSES.grid}>
            <TextField {...text('replicaSet')} code />
            <TextField {...text('authSource')} placeholder="admin" code />
          </div>
          <SignInFields {...form} part="mongo" />
          {draft.mongoSignIn.method !== 'aws' && (
            <Credentials
              {...form}
              username="mongoUsername"
              password="mongoPassword"
              hasPassword={draft.mongoSignIn.method === 'password'}
            />
          )}
          <TlsFields draft={draft.mongoTls} change={(part) => change({ mongoTls: { ...draft.mongoTls, ...part } })} />
          <TextField {...text('mongoAddressMap', 'editor.addressMap')} rows={2} code />
          <TextField {...text('mongoIndexes')} rows={3} placeholder={INDEXES} code />
        </>
      )}
    </>
  );
}

interface CredentialsProps extends ProfileSectionProps {
  readonly username: 'redisUsername' | 'sentinelUsername' | 'mongoUsername';
  /** The words are those of a server, unless this says otherwise. */
  readonly of?: 'sentinel';
  readonly password: PasswordName;
  readonly hasPassword?: boolean;
}

function Credentials({ username, password, of, hasPassword = true, ...form }: CredentialsProps) {
  const t = useWords(en);
  const { text } = useFormFieldProps(en, 'editor', form);
  return (
    <div className={FORM_FIELD_CLASSES.grid}>
      <TextField {...text(username, of === undefined ? 'editor.username' : 'editor.sentinelUsername')} code />
      {hasPassword && (
        <TextField
          type="password"
          label={t(of === undefined ? 'editor.password' : 'editor.sentinelPassword')}
          help={form.isNew ? undefined : t('editor.passwordKept')}
          value={form.secrets[password] ?? ''}
          onChange={(value) => form.changeSecret(password, value)}
        />
      )}
    </div>
  );
}

function TlsFields(form: FormDraftBinding<TlsDraft>) {
  const t = useWords(en);
  const { text, check } = useFormFieldProps(en, 'editor', form);
  return (
    <>
      <CheckboxField {...check('isOn', 'editor.tls')} />
      {form.draft.isOn && (
        <>
          <p className="small">{t('editor.tlsHelp')}</p>
          <div className={FORM_FIELD_CLASSES.grid}>
            <TextField {...text('caFile')} code />
            <TextField {...text('serverName')} code />
            <TextField {...text('certFile')} code />
            <TextField {...text('keyFile')} code />
          </div>
        </>
      )}
    </>
  );
}

/** The part of the profile editor that names an SSH host on the way to the servers. */
export function SshSection({ draft, change, problems, secrets, changeSecret, isNew }: ProfileSectionProps) {
  const t = useWords(en);
  const { ssh } = draft;
  const { text, check } = useFormFieldProps(en, 'editor.ssh', {
    draft: ssh,
    change: (part) => change({ ssh: { ...ssh, ...part } }),
    problems: { host: problems.sshHost, username: problems.sshUser, hostKey: problems.sshHostKey },
  });
  if (draft.kubernetes && !ssh.isOn) return null; // pods are reached through the API server
  return (
    <FormSection title={t('editor.ssh.title')}>
      <CheckboxField {...check('isOn')} />
      {ssh.isOn && (
        <>
          <p className="small">{t('editor.ssh.help')}</p>
          <div className={FORM_FIELD_CLASSES.grid}>
            <TextField {...text('host')} placeholder="jump.example:22" code />
            <TextField {...text('username', 'editor.username')} help={undefined} code />
            <TextField {...text('keyFile')} code />
            <TextField
              type="password"
              label={t(ssh.keyFile.trim() === '' ? 'editor.password' : 'editor.ssh.passphrase')}
              help={isNew ? undefined : t('editor.passwordKept')}
              value={secrets.sshPassword ?? ''}
              onChange={(value) => changeSecret('sshPassword', value)}
            />
          </div>
          {ssh.asksPassword && <CheckboxField {...check('asksPassword')} />}
          <TextField {...text('hostKey')} placeholder="SHA256:…" code />
        </>
      )}
    </FormSection>
  );
}

/** The part of the profile editor that says what backup sets are encrypted by: a passphrase, or a named key. */
export function EncryptionSection(props: ProfileSectionProps) {
  const { draft, secrets, changeSecret, isNew } = props;
  const t = useWords(en);
  const { choice } = useFormFieldProps(en, 'editor', props);
  return (
    <FormSection title={t('editor.encryption')}>
      <SelectField
        {...choice(
          'encryption',
          BACKUP_ENCRYPTION_MODES,
          (value) => t(`editor.encryptsBy.${value}`),
          'editor.encrypts',
        )}
        help={undefined}
      />
      {draft.encryption === 'passphrase' && (
        <>
          <p className="small">{t('editor.encryptsHelp')}</p>
          <TextField
            type="password"
            label={t('editor.passphrase')}
            help={isNew ? undefined : t('editor.passwordKept')}
            value={secrets.backupPassphrase ?? ''}
            onChange={(value) => changeSecret('backupPassphrase', value)}
          />
        </>
      )}
      {draft.encryption === 'key' && <BackupKeyPicker {...props} />}
    </FormSection>
  );
}

const CHOICES = ApprovalRule.shape.asks.options;

/** Which runs on this profile need a second person, and who that can be. */
export function ApprovalSection({ draft: { approval }, change, problems }: ProfileSectionProps) {
  const t = useWords(approvalEn);
  const profiles = useWords(en);
  const { text, choice } = useFormFieldProps(approvalEn, 'rule', {
    draft: approval,
    change: (part) => change({ approval: { ...approval, ...part } }),
  });
  const isForNobody = approval.asks !== 'never' && approval.approvers.trim() === '';
  return (
    <FormSection title={t('rule.title')}>
      <SelectField {...choice('asks', CHOICES, (value) => t(`rule.${value}`))} />
      <TextField
        {...text('approvers')}
        {...(isForNobody && { help: t('rule.nobody') })}
        error={problems.approvers && profiles(`editor.problem.${problems.approvers}`)}
        rows={3}
        code
      />
    </FormSection>
  );
}
