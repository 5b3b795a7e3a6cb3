// Makes or changes a schedule. What it would mean stands beside it while it is typed; whether it may run is the engine's answer.

import { useState } from 'react';
import type { ScheduleChoices } from '../../../shared/contract/schedules.ts';
import { isRefusal, type AppError } from '../../../shared/errors.ts';
import type { RunbookInfo } from '../../../shared/model/run.ts';
import {
  type NotificationChannel,
  NOTIFICATION_CHANNELS,
  type MissingPrerequisite,
  MISSING_PREREQUISITES,
  type NotifyRule,
  type Schedule,
  type ScheduleDraft,
} from '../../../shared/model/schedule.ts';
import { Button } from '../../components/Button.tsx';
import { Dialog } from '../../components/Dialog.tsx';
import { ErrorNote, Notice, Skeleton } from '../../components/States.tsx';
import { CheckboxField, FormSections, SelectField, TextField } from '../../components/Field.tsx';
import { showToast } from '../../components/toasts.ts';
import { translateError, sayText, sayWording, useWords } from '../../words/words.ts';
import { call, toAppError } from '../../rpc/connection.ts';
import { useSelectedProfileRow } from '../../stores/profile-store.ts';
import { useRunbooks } from '../../stores/runbooks-store.ts';
import { findInvalidField, RunbookFieldList } from '../runbooks/form/RunbookFieldList.tsx';
import { useRunbookFieldChoices } from '../runbooks/form/use-offers.ts';
import { useStream } from '../../stores/use-stream.ts';
import { FailureRecipients } from './backups/FailureRecipients.tsx';
import { useBackupPolicy } from './backups/use-backup-policy.tsx';
import { schedulePresetName } from './format-due.ts';
import {
  isScheduleDraftComplete,
  newScheduleDraft,
  scheduleDraftToSubmit,
  applySchedulePreset,
  setScheduleRunbook,
} from './schedule-form.ts';
import { type ScheduleSectionProps, useCronPreview, ScheduleCronSection } from './ScheduleCronSection.tsx';
import { scheduleToDraft } from '../../../shared/backups/stores/policy.ts';
import { blockingChecks } from '../../../shared/model/runs/verdict.ts';
import { findDuplicateSchedule } from '../../../shared/model/places/shared-schedule.ts';
import { useSharedSchedules } from './team/use-shared-schedules.ts';
import en from './en.json';
import commonEn from '../../words/en.json';
import { FoldList, Fold } from '../../components/Screen.tsx';

export interface ScheduleEditorProps {
  readonly profileId: string;
  /** Null: a new one. */
  readonly schedule: Schedule | null;
  /** Of a new one: what it begins with. */
  readonly presetId: string | null;
  readonly choices: ScheduleChoices | undefined;
  readonly onClose: () => void;
  readonly onSaved: (schedule: Schedule) => void;
}

export function ScheduleEditor(props: ScheduleEditorProps) {
  const t = useWords(en);
  const { runbooks } = useRunbooks();
  if (props.choices === undefined || runbooks.length === 0) {
    return (
      <Dialog title={t('editor.create')} isOpen onClose={props.onClose} size="large">
        <Skeleton lines={6} height={24} />
      </Dialog>
    );
  }
  return <LoadedEditor {...props} choices={props.choices} runbooks={runbooks} />;
}

function LoadedEditor({
  profileId,
  schedule,
  presetId,
  choices,
  runbooks,
  onClose,
  onSaved,
}: ScheduleEditorProps & { readonly choices: ScheduleChoices; readonly runbooks: readonly RunbookInfo[] }) {
  const t = useWords(en);
  const common = useWords(commonEn);
  const row = useSelectedProfileRow();
  const offers = useRunbookFieldChoices(profileId);
  const [draft, setDraft] = useState<ScheduleDraft>(() => {
    if (schedule !== null) return scheduleToDraft(schedule);
    return presetDraft(newScheduleDraft(profileId, choices.timeZone), choices, runbooks, presetId ?? '');
  });
  const [confirmation, setConfirmation] = useState('');
  const [isChanged, setChanged] = useState(false);
  const [isSaving, setSaving] = useState(false);
  const [error, setError] = useState<AppError>();
  const preview = useCronPreview(draft.cron, draft.timeZone);
  const runbook = runbooks.find(({ id }) => id === draft.runbookId);
  const chosen = choices.runbooks.find(({ id }) => id === draft.runbookId);
  const change = (part: Partial<ScheduleDraft>): void => {
    setDraft((now) => ({ ...now, ...part }));
    setChanged(true);
    setError(undefined);
  };
  const policy = useBackupPolicy(draft, schedule === null, change);
  const asksName = choices.runbooks.some(
    (each) => each.asksName && (each === chosen || (policy.changesRetention && each.id === 'backup.retain')),
  );
  const profileName = row?.profile.name ?? '';
  const shared = useSharedSchedules(profileId);
  const duplicate =
    schedule === null && runbook && findDuplicateSchedule(scheduleDraftToSubmit(draft, runbook), shared);
  const [allowDuplicate, setAllowDuplicate] = useState(false);

  const canSave =
    isScheduleDraftComplete(draft, runbook) &&
    chosen?.refusal === null &&
    policy.isValid &&
    (!duplicate || allowDuplicate) &&
    !findInvalidField(runbook?.fields ?? [], draft.parameters, error) &&
    preview?.problem === null &&
    (!asksName || confirmation === profileName) &&
    !isSaving;
  const warnIfBlocked = async ({ runbookId, parameters }: Schedule, { texts }: RunbookInfo): Promise<void> => {
    try {
      const [first] = blockingChecks(await call('runbooks.plan', { profileId, runbookId, parameters, from: null }));
      const hint = first && `${sayText(first.title, texts)}: ${sayText(first.reason, texts)}`;
      if (first) showToast({ health: 'attention', text: t('today.blocked'), hint });
    } catch (failure) {
      const refusal = toAppError(failure);
      const text = t(isRefusal(refusal) ? 'today.blocked' : 'today.unknown');
      showToast({ health: 'attention', text, hint: translateError(refusal).message });
    }
  };
  const save = async (): Promise<void> => {
    if (!runbook || !canSave) return;
    setSaving(true);
    setError(undefined);
    try {
      if (!(await policy.save(confirmation))) return setSaving(false);
      const submitted = scheduleDraftToSubmit(draft, runbook);
      const saved = await call('schedules.save', {
        id: schedule?.id ?? null,
        schedule: submitted,
        confirmation,
        allowDuplicate,
      });
      showToast({ health: 'healthy', text: t('editor.saved', { name: saved.name }) });
      onSaved(saved);
      void warnIfBlocked(saved, runbook);
    } catch (failure) {
      setError(toAppError(failure));
      setSaving(false);
    }
  };

  return (
    <Dialog
      title={schedule === null ? t('editor.create') : t('editor.edit', { name: schedule.name })}
      isOpen
      onClose={onClose}
      keepOpen={isChanged}
      atTop
      size="large"
      footer={
        <>
          <Button kind="quiet" onPress={onClose}>
            {isChanged ? t('editor.discard') : common('cancel')}
          </Button>
          <Button kind="primary" isDisabled={!canSave} onPress={() => void save()}>
            {t('editor.save')}
          </Button>
        </>
      }
    >
      <FormSections>
        {duplicate && (
          <Notice
            health="attention"
            title={t('shared.duplicate')}
            action={
              <CheckboxField label={t('shared.allow')} isSelected={allowDuplicate} onChange={setAllowDuplicate} />
            }
          >
            {sayWording(duplicate.inWords)} <bdi>({duplicate.timeZone})</bdi>.{' '}
            {t('shared.by', { operator: duplicate.console.operator, machine: duplicate.console.machine })}
          </Notice>
        )}
        <ScheduleCronSection draft={draft} change={change} preview={preview}>
          {policy.fields}
        </ScheduleCronSection>
        <FoldList>
          <Fold
            title={t('editor.what')}
            aside={draft.name}
            opens={!isScheduleDraftComplete(draft, runbook) || chosen?.refusal !== null || error !== undefined}
          >
            <RunbookFields
              draft={draft}
              change={change}
              setDraft={setDraft}
              choices={choices}
              runbooks={runbooks}
              schedule={schedule}
            />
            {runbook !== undefined && (
              <RunbookFieldList
                key={runbook.id}
                runbook={runbook}
                values={draft.parameters}
                onChange={(name, value) => change({ parameters: { ...draft.parameters, [name]: value } })}
                offers={offers}
                error={error}
              />
            )}
          </Fold>
          <Fold title={t('editor.notify')} aside={t(`notify.${draft.notify.on}`)}>
            <NotifySection draft={draft} change={change} />
          </Fold>
        </FoldList>
        <FailureRecipients rule={draft.notify} />
        {asksName && (
          <TextField
            label={t('editor.confirm', { name: profileName })}
            help={t('editor.confirmHelp')}
            value={confirmation}
            onChange={setConfirmation}
            isRequired
          />
        )}
        {error && !findInvalidField(runbook?.fields ?? [], draft.parameters, error) && <ErrorNote error={error} />}
      </FormSections>
    </Dialog>
  );
}

interface RunbookFieldsProps {
  readonly draft: ScheduleDraft;
  readonly change: (part: Partial<ScheduleDraft>) => void;
  readonly setDraft: (draft: ScheduleDraft) => void;
  readonly choices: ScheduleChoices;
  readonly runbooks: readonly RunbookInfo[];
  readonly schedule: Schedule | null;
}

function RunbookFields({ draft, change, setDraft, choices, runbooks, schedule }: RunbookFieldsProps) {
  const t = useWords(en);
  const [presetId, setPresetId] = useState<string | null>(null);
  /** A name that somebody typed stays; any other follows the runbook. */
  const [isNamed, setNamed] = useState(() => schedule !== null && hasTypedName(schedule, choices, runbooks));
  const offered = choices.runbooks.filter(({ refusal, id }) => refusal === null || id === schedule?.runbookId);
  const isLacking = (refusal: string | null): refusal is MissingPrerequisite =>
    MISSING_PREREQUISITES.some((each) => each === refusal);
  const refused = choices.runbooks.filter(({ refusal }) => refusal !== null && !isLacking(refusal)).length;
  const lacking = MISSING_PREREQUISITES.filter((each) => choices.runbooks.some(({ refusal }) => refusal === each));
  const chosen = choices.runbooks.find(({ id }) => id === draft.runbookId);
  const titleOf = (id: string): string => {
    const runbook = runbooks.find((each) => each.id === id);
    return runbook === undefined ? id : sayText({ key: 'title' }, runbook.texts);
  };
  const chooseRunbook = (id: string): void => {
    const runbook = runbooks.find((each) => each.id === id);
    if (!runbook) return;
    setDraft(setScheduleRunbook(draft, runbook, isNamed ? draft.name : titleOf(id)));
  };
  return (
    <div className="grid grid-cols-[repeat(auto-fit,minmax(240px,1fr))] gap-x-20 gap-y-14 items-start">
      {schedule === null && (
        <SelectField
          label={t('editor.preset')}
          placeholder={t('editor.presetNone')}
          value={presetId}
          onChange={(id) => {
            setPresetId(id);
            const made = presetDraft(draft, choices, runbooks, id);
            setDraft(isNamed ? { ...made, name: draft.name } : made);
          }}
          choices={choices.presets.map((preset) => ({
            value: preset.id,
            label: schedulePresetName(preset, titleOf(preset.runbookId)),
          }))}
        />
      )}
      <SelectField
        label={t('editor.runbook')}
        help={[
          t('editor.runbookHelp', { refused: t('editor.refused', { count: refused }) }),
          ...lacking.map((each) => t(`editor.lacking.${each}`)),
        ].join(' ')}
        error={isLacking(chosen?.refusal ?? null) ? t('editor.cannotRun') : undefined}
        value={draft.runbookId === '' ? null : draft.runbookId}
        onChange={chooseRunbook}
        choices={offered.map(({ id }) => ({ value: id, label: titleOf(id) }))}
        isRequired
      />
      <TextField
        label={t('editor.name')}
        value={draft.name}
        onChange={(name) => {
          setNamed(name !== '');
          change({ name });
        }}
        isRequired
      />
    </div>
  );
}

/** The editor may have named it in either language. */
function hasTypedName(
  { name, runbookId }: Schedule,
  { presets }: ScheduleChoices,
  runbooks: readonly RunbookInfo[],
): boolean {
  const texts = runbooks.find(({ id }) => id === runbookId)?.texts;
  const titles = [texts?.en['title'], texts?.ar?.['title']].filter((title) => title !== undefined);
  const own = presets.filter((preset) => preset.runbookId === runbookId);
  return !titles.some((title) => name === title || own.some((preset) => name === schedulePresetName(preset, title)));
}

function presetDraft(
  draft: ScheduleDraft,
  { presets }: ScheduleChoices,
  runbooks: readonly RunbookInfo[],
  presetId: string,
): ScheduleDraft {
  const preset = presets.find(({ id }) => id === presetId);
  const runbook = runbooks.find(({ id }) => id === preset?.runbookId);
  if (!preset || !runbook) return draft;
  return applySchedulePreset(
    draft,
    preset,
    runbook,
    schedulePresetName(preset, sayText({ key: 'title' }, runbook.texts)),
  );
}

/** Who hears of a schedule's results, and by which channels. */
function NotifySection({ draft, change }: ScheduleSectionProps) {
  const t = useWords(en);
  const states = useStream('notifications.watch', {}, ({ data }) => data?.channels);
  const { on, channels } = draft.notify;
  const toggle = (channel: NotificationChannel, isOn: boolean): void =>
    change({
      notify: {
        on,
        channels: NOTIFICATION_CHANNELS.filter((each) => (each === channel ? isOn : channels.includes(each))),
      },
    });
  const isReady = (channel: NotificationChannel): boolean => states?.[channel]?.ready !== false;
  return (
    <div className="grid grid-cols-[repeat(auto-fit,minmax(240px,1fr))] gap-x-20 gap-y-14 items-start">
      <SelectField
        label={t('editor.notify')}
        value={on}
        onChange={(rule) => change({ notify: { on: rule as NotifyRule['on'], channels } })}
        choices={[
          { value: 'failure', label: t('editor.notifyFailure') },
          { value: 'always', label: t('editor.notifyAlways') },
          { value: 'never', label: t('editor.notifyNever') },
        ]}
      />
      <div role="group" aria-label={t('editor.channels')} className="stack gap-12 min-w-0">
        {NOTIFICATION_CHANNELS.map((channel) => (
          <CheckboxField
            key={channel}
            label={
              <span>
                {t(`channel.${channel}`)}
                {!isReady(channel) && <span className="small"> ({t('editor.notReady')})</span>}
              </span>
            }
            isSelected={channels.includes(channel)}
            onChange={(isOn) => toggle(channel, isOn)}
            isDisabled={on === 'never'}
          />
        ))}
      </div>
    </div>
  );
}
