// The plan of one runbook: its outcome first, then what changes, and all detail one click away. Nothing happens here until the button.

import { discardAs } from '../../../shared/errors/discard.ts';
import { Advice } from '../../components/advice/Advice.tsx';
import { useMemo, useState, type ReactNode } from 'react';
import { ClipboardList, Printer, SlidersHorizontal } from 'lucide-react';
import type { ProfileRow } from '../../../shared/contract/fleet.ts';
import type { Plan, RunbookInfo } from '../../../shared/model/run.ts';
import { findShadowedRunbook, findRunbook } from '../../../shared/runbook-id.ts';
import { Button, ButtonLink } from '../../components/Button.tsx';
import { EmptyState, ErrorState, Notice, Skeleton } from '../../components/States.tsx';
import { LayoutColumn, Panel, LayoutRows, ScreenBody, ScreenHeader } from '../../components/Screen.tsx';
import { translateError, sayText, useWords } from '../../words/words.ts';
import { href } from '../../route.ts';
import { useSelectedProfileRow } from '../../stores/profile-store.ts';
import { loadRunbooks, useRunbooks } from '../../stores/runbooks-store.ts';
import type { DetailScreenProps } from '../../screens.ts';
import { RelativeTime } from '../../components/RelativeTime.tsx';
import { useUi } from '../../stores/ui-store.ts';
import { AllowChangesDialog } from '../shell/ReadOnlyControl.tsx';
import { WorkerLocationPicker } from '../run/worker/WorkerParts.tsx';
import { TrustConsole } from '../run/team/TrustConsole.tsx';
import { MenuButton } from '../../components/Menu.tsx';
import { showToast } from '../../components/toasts.ts';
import { checklistText, planChecklistRows } from '../run/paper/checklist.ts';
import { PrintableChecklist, useChecklistLabels } from '../run/paper/PrintableChecklist.tsx';
import { OPENS_FORM, parsePlanRouteParams, planHref, type PlanRouteParams } from './plan-address.ts';
import { ConfirmRunPanel, RunStartNotices } from './ConfirmRunPanel.tsx';
import { errorWithFieldLabels } from './form/advice.ts';
import { findInvalidField, RunbookFieldList } from './form/RunbookFieldList.tsx';
import { PlanDetails } from './outcome/PlanDetails.tsx';
import { PlanOutcome } from './outcome/PlanOutcome.tsx';
import {
  PlanParentRunNote,
  PlanBlockingChecks,
  PlanChangedNotice,
  PlanWarnings,
  AdvisedChoices,
} from './PlanNotes.tsx';
import { type PlanScreenState, usePlanScreenState, useRunningRun, useStartRunShortcut } from './use-plan-desk.ts';
import { useUnavailableRunbooks } from './use-unavailable.ts';
import en from './en.json';
import runEn from '../run/en.json';
import commonEn from '../../words/en.json';
import guidedEn from '../run/guided/en.json';
import { RevertSample } from '../backups/revert/RevertSample.tsx';
import { RevertLedger } from '../backups/revert/RevertLedger.tsx';
import { FirstStore, EditConnectionButton } from '../profiles/first-store/FirstStore.tsx';
import { DAILY_FORMS } from './form/daily-forms.ts';
import { OtherConnections } from './form/OtherConnections.tsx';
import { FormScope } from '../../components/form/FormScope.tsx';

export function PlanScreen({ id: runbookId, parameters, visit }: DetailScreenProps) {
  const t = useWords(en);
  const profile = useSelectedProfileRow();
  const { status, runbooks, error } = useRunbooks();
  const runbook = findRunbook(runbooks, runbookId);
  return (
    <ScreenBody>
      {runbook !== undefined && profile !== undefined ? (
        <FormScope key={`${profile.profile.id} ${profile.profile.stores.length} ${visit}`}>
          <PlanWorkspace
            runbook={runbook}
            profile={profile}
            asked={parsePlanRouteParams(parameters)}
            opensForm={OPENS_FORM in parameters}
          />
        </FormScope>
      ) : error !== undefined ? (
        <ErrorState error={error} onRetry={() => void loadRunbooks()} />
      ) : status === 'ready' && profile !== undefined ? (
        <EmptyState
          title={t('notFound.title', { id: runbookId })}
          action={<ButtonLink href={href('runbooks')}>{t('notFound.action')}</ButtonLink>}
        />
      ) : (
        <Skeleton lines={6} height={40} />
      )}
    </ScreenBody>
  );
}

export interface PlanWorkspaceProps {
  readonly runbook: RunbookInfo;
  readonly profile: ProfileRow;
  /** What the address asks for. */
  readonly asked: PlanRouteParams;
  readonly opensForm: boolean;
}

/** Form, plan and confirmation of one runbook on one profile, in the order they are read. */
function PlanWorkspace({ runbook, profile, asked, opensForm }: PlanWorkspaceProps) {
  const t = useWords(en);
  const { texts } = runbook;
  const displaced = findShadowedRunbook(useRunbooks().runbooks, runbook);
  const desk = usePlanScreenState(runbook, profile, asked);
  const { live, plan } = desk;
  const running = useRunningRun(profile.profile.id);
  const [isAllowing, setIsAllowing] = useState(false);
  const refusal = useUnavailableRunbooks(profile.profile.id)[runbook.id];
  const { hasForm, isFormOpen, isNeeded, toggleForm } = useFormOpen(runbook, desk, asked, opensForm);
  useStartRunShortcut(desk.start);
  const isRevert = runbook.id === 'backup.revert' && runbook.origin === 'code';
  const title = sayText(plan === null ? { key: 'title' } : plan.title, texts);
  const buttonKey = [`button.${plan?.title.key}`, 'button'].find((key) => Object.hasOwn(texts.en, key));
  const button = plan?.outcome?.button ?? (buttonKey && { key: buttonKey });
  return (
    <LayoutRows>
      <ScreenHeader
        trail={<a href={href('runbooks')}>{t('title')}</a>}
        title={title}
        actions={
          <>
            {plan && <ReadWhen desk={desk} />}
            {hasForm && (
              <Button aria-expanded={isFormOpen} isDisabled={isNeeded} onPress={toggleForm}>
                <SlidersHorizontal size={14} aria-hidden />
                {t('form.options')}
              </Button>
            )}
            {plan && <PlanPaper plan={plan} texts={texts} />}
          </>
        }
      />
      {/* Once the form is filled in, the plan gives the same reason. */}
      {refusal && desk.missing.length > 0 && (
        <Notice health="attention" title={translateError(refusal).message ?? ''}>
          <Advice>{translateError(refusal).hint}</Advice>
        </Notice>
      )}
      {displaced && (
        <Notice
          health="attention"
          title={t('displaced.title', { id: runbook.id })}
          action={<ButtonLink href={planHref(displaced.id, asked)}>{t('displaced.open')}</ButtonLink>}
        >
          {t('displaced.text', { title: sayText({ key: 'title' }, displaced.texts) })}
        </Notice>
      )}
      <PlanParentRunNote runbook={runbook} asked={asked} plan={plan} parameters={desk.values} />
      {plan !== null && live.newer !== null && (
        <PlanChangedNotice before={plan} now={live.newer} texts={texts} onTake={desk.takeNewer} />
      )}
      <div
        className="grid flex-1 items-start gap-14 grid-cols-[minmax(0,1fr)] @min-[860px]/screen:data-form:grid-cols-[minmax(340px,1fr)_minmax(0,1.4fr)]"
        data-form={isFormOpen || undefined}
      >
        {isFormOpen && (
          <LayoutColumn>
            {desk.place && <WorkerLocationPicker place={desk.place} on={desk.on} onChange={desk.setOn} />}
            <Form runbook={runbook} desk={desk} />
          </LayoutColumn>
        )}
        <LayoutColumn className="@min-[860px]/screen:sticky top-14">
          {runbook.area === 'backup' && plan === null && profile.profile.stores.length === 0 ? (
            <FirstStore />
          ) : (
            <OtherConnections runbook={runbook} desk={desk}>
              <NoPlan desk={desk} runbook={runbook} />
            </OtherConnections>
          )}
          {plan !== null && (
            <div className="stack gap-14 transition-opacity data-old:opacity-50" data-old={isOld(desk) || undefined}>
              {/* The checks that the last plan passed say nothing about the one that was refused. */}
              {live.error === null && <PlanOutcome plan={plan} runbook={runbook} />}
              <PlanBlockingChecks plan={plan} onChange={desk.change} fields={runbook.fields} texts={texts} />
              <PlanWarnings plan={plan} fields={runbook.fields} texts={texts} />
              {isRevert && !plan.blocked && (
                <>
                  <RevertLedger plan={plan} values={desk.values} onChange={desk.change} />
                  <div className="flex flex-wrap gap-14 *:flex-[1_1_400px] *:has-[[open]]:basis-full">
                    <RevertSample plan={plan} />
                  </div>
                </>
              )}

              {!plan.outcome?.changesNothing && <PlanDetails plan={plan} runbook={runbook} />}
            </div>
          )}
          <RunStartNotices desk={desk} running={running} />
        </LayoutColumn>
      </div>
      <ConfirmRunPanel
        desk={desk}
        profile={profile}
        act={button ? sayText(button, texts) : t(runbook.guided ? 'confirm.beginSteps' : 'confirm.runSteps')}
        isGuided={runbook.guided}
        onAllowChanges={() => setIsAllowing(true)}
      />
      {isAllowing && (
        <AllowChangesDialog
          row={profile}
          onClose={() => setIsAllowing(false)}
          // Why changes are allowed is why this is run: nobody types it twice.
          onAllowed={(reason) => desk.reason === '' && desk.setReason(reason)}
        />
      )}
    </LayoutRows>
  );
}

function isOld({ live }: PlanScreenState): boolean {
  return !live.isCurrent || live.error !== null;
}

/** Its runbook lacks a value, has nothing to do, or does not apply to these servers. */
const QUESTIONS: ReadonlySet<string> = new Set(['bad_request', 'not_found', 'unsupported', 'blocked']);

/** True if the form only lacks an answer. Nobody has made a mistake in a form that is as it opened. */
function isQuestion({ live: { error }, isUntouched }: PlanScreenState): boolean {
  return Boolean(error?.details?.['isUnanswered']) || (isUntouched && error !== null && QUESTIONS.has(error.code));
}

/** True if other values could lead to a plan. Not every such error names its field. */
function isRefusedOverParameters({ live: { error } }: PlanScreenState): boolean {
  return error !== null && (QUESTIONS.has(error.code) || error.code === 'conflict');
}

function Form({ runbook, desk }: { readonly runbook: RunbookInfo; readonly desk: PlanScreenState }) {
  const t = useWords(en);
  if (runbook.fields.length === 0) return null;
  return (
    <section aria-label={t('form.title')} className="has-[section>:empty]:hidden">
      <Panel>
        <RunbookFieldList
          runbook={runbook}
          values={desk.values}
          onChange={desk.change}
          offers={desk.offers}
          error={isQuestion(desk) ? null : desk.live.error}
          refusal={isRefusedOverParameters(desk) ? desk.live.error : null}
        />
      </Panel>
    </section>
  );
}

/** Why there is no plan, or its place while it comes. */
function NoPlan({
  desk,
  runbook: { fields, texts },
}: {
  readonly desk: PlanScreenState;
  readonly runbook: RunbookInfo;
}) {
  const t = useWords(en);
  const common = useWords(commonEn);
  const language = useUi((ui) => ui.language);
  const list = useMemo(() => new Intl.ListFormat(language, { type: 'conjunction' }), [language]);
  const { live, missing, plan } = desk;
  if (plan !== null && live.error === null) return null;
  const untrusted = live.error?.id === 'team.untrusted' ? live.error.details?.['consoleId'] : undefined;
  if (typeof untrusted === 'string') return <TrustConsole consoleId={untrusted} onTrusted={live.readAgain} />;
  const faulty = findInvalidField(fields, desk.values, live.error);
  const why = (): ReactNode => {
    if (desk.isInvalid) return common('invalidField');
    if (missing.length > 0)
      return t('plan.incomplete', {
        fields: list.format(missing.map((field) => t('plan.field', { label: sayText(field.label, texts) }))),
      });
    if (live.error === null) return <Skeleton lines={4} height={36} />;
    const { message, hint } = translateError(errorWithFieldLabels(live.error, { fields, texts }));
    if (isQuestion(desk))
      return (
        <>
          <p>{message}</p>
          <p>
            <Advice>{live.error.details?.['isUnanswered'] ? undefined : hint}</Advice>
          </p>
          <div className="row flex-wrap gap-8 mt-8 empty:hidden">
            <AdvisedChoices advice={live.error.hint ?? ''} fields={fields} texts={texts} onChange={desk.change} />
          </div>
        </>
      );
    if (faulty) return t('plan.faulty', { field: sayText(faulty.label, texts) });
    return (
      <ErrorState
        error={errorWithFieldLabels(live.error, { fields, texts })}
        onRetry={live.error.code === 'bad_request' ? undefined : live.readAgain}
        action={
          <>
            <AdvisedChoices advice={live.error.hint ?? ''} fields={fields} texts={texts} onChange={desk.change} />
            {live.error.code !== 'bad_request' && <EditConnectionButton />}
          </>
        }
      />
    );
  };
  return (
    <Panel>
      {plan === null && <p className="mb-12 text-[15px]">{sayText({ key: 'summary' }, texts)}</p>}
      <div className="text-muted">{why()}</div>
    </Panel>
  );
}

/** An address that fills the form in, as those of problems and marks do, opens it closed. It opens when a field needs the reader, or may clear a check that blocks. */
function useFormOpen({ id, fields }: RunbookInfo, desk: PlanScreenState, asked: PlanRouteParams, opensForm: boolean) {
  const [isOpen, setOpen] = useState(
    opensForm || Object.keys(asked.parameters).length === 0 || (id in DAILY_FORMS && !asked.parameters['until']),
  );
  const isNeeded =
    desk.isInvalid ||
    desk.missing.length > 0 ||
    desk.plan?.blocked === true ||
    isRefusedOverParameters(desk) ||
    findInvalidField(fields, desk.values, desk.live.error) !== undefined;
  if (isNeeded && !isOpen) setOpen(true);
  const hasForm = fields.length > 0 || desk.place !== null;
  return { hasForm, isFormOpen: hasForm && isOpen, isNeeded, toggleForm: () => setOpen(!isOpen) };
}

function ReadWhen({ desk: { live } }: { readonly desk: PlanScreenState }) {
  const t = useWords(en);
  if (live.plan === null) return null;
  return (
    <span className="row small gap-6">
      <span>
        {t('plan.read')} <RelativeTime atMs={live.plan.createdMs} />
      </span>
      <Button kind="quiet" onPress={live.readAgain}>
        {t('plan.again')}
      </Button>
    </span>
  );
}

export interface PrintablePlanProps {
  readonly plan: Plan;
  readonly texts: RunbookInfo['texts'];
}

/** The plan on paper, and as text: for whoever works where no screen is. */
function PlanPaper({ plan, texts }: PrintablePlanProps) {
  const t = useWords(runEn);
  const common = useWords(commonEn);
  const guided = useWords(guidedEn);
  const words = useChecklistLabels(texts);
  const rows = planChecklistRows(plan.steps);
  const copy = (): void => {
    navigator.clipboard.writeText(checklistText(sayText(plan.title, texts), rows, words)).then(
      () => showToast({ health: 'healthy', text: t('report.copied') }),
      discardAs('probe', () => showToast({ health: 'attention', text: common('copyFailed') })),
    );
  };
  return (
    <>
      <MenuButton
        label={guided('paper.title')}
        actions={[
          { id: 'text', label: t('report.text'), icon: <ClipboardList size={14} aria-hidden />, onAction: copy },
          {
            id: 'print',
            label: t('report.print'),
            icon: <Printer size={14} aria-hidden />,
            onAction: () => window.print(),
          },
        ]}
      />
      <PrintableChecklist plan={plan} rows={rows} texts={texts} />
    </>
  );
}
