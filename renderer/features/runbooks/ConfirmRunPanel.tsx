// The last thing before anything happens: why, on production the typed name, and the button, with what it does or why it cannot be pressed.

import { useEffect, useEffectEvent, useState, useId, useRef } from 'react';
import type { ProfileRow } from '../../../shared/contract/fleet.ts';
import type { RunSummary } from '../../../shared/model/run.ts';
import { Button, ButtonLink } from '../../components/Button.tsx';
import { TextField } from '../../components/Field.tsx';
import { Panel } from '../../components/Screen.tsx';
import { useWords } from '../../words/words.ts';
import { href } from '../../route.ts';
import { ApprovalPanel } from '../approval/ApprovalPanel.tsx';
import { RehearseButton } from '../rehearsal/RehearseButton.tsx';
import { needsConfirmation } from './start-conditions.ts';
import { RunRefusedNotice } from './RunRefusedNotice.tsx';
import type { PlanScreenState } from './use-plan-desk.ts';
import { profileDisplayName } from '../profiles/profile-name.ts';
import en from './en.json';

export interface RunStartNoticesProps {
  readonly desk: PlanScreenState;
  readonly running: { readonly run: RunSummary; readonly title: string } | null;
}

/** What else stands before the start: an approval, a refusal, another run. */
export function RunStartNotices({ desk, running }: RunStartNoticesProps) {
  const { plan, starter } = desk;
  const t = useWords(en);
  const refusal = useRef<HTMLDivElement>(null);
  // The button stays in sight, so it is often pressed far from here.
  useEffect(() => {
    if (starter.error) refusal.current?.scrollIntoView({ block: 'center' });
  }, [starter.error]);
  /** The hash of the plan that starts when the other run has ended. No other plan does. */
  const [waitsFor, setWaitsFor] = useState<string | null>(null);
  const start = useEffectEvent(() => desk.start());
  const isWaiting = waitsFor === plan?.hash;
  const isDue = isWaiting && running === null;
  // The start is refused, as any other, if that run has changed what this plan says.
  useEffect(() => void (isDue && start()), [isDue]);
  if (plan?.needsApproval !== true && !starter.error && !running) return null;
  return (
    <Panel className="gap-12">
      {plan?.needsApproval === true && (
        <ApprovalPanel
          key={`${plan.hash} ${desk.on}`}
          plan={plan}
          on={desk.on}
          reason={desk.reason}
          onApproval={desk.setApproval}
          starter={{ isReady: desk.lacksOnlyApproval, start: () => desk.start() }}
        />
      )}
      {starter.error && (
        <div ref={refusal}>
          <RunRefusedNotice
            error={starter.error}
            onRetry={() => desk.start()}
            onTakeOver={(reason) => desk.start({ reason })}
          />
        </div>
      )}
      {running && (
        <p className="row justify-between gap-12">
          {t(!isWaiting ? 'confirm.running' : 'confirm.waiting', { title: running.title })}{' '}
          <span className="row gap-8">
            <ButtonLink href={href('runs', running.run.id)}>{t('confirm.runningOpen')}</ButtonLink>
            <Button
              isDisabled={!isWaiting && desk.obstacle !== null}
              onPress={() => setWaitsFor(isWaiting ? null : plan!.hash)}
            >
              {t(!isWaiting ? 'confirm.startAfter' : 'confirm.stopWaiting')}
            </Button>
          </span>
        </p>
      )}
    </Panel>
  );
}

export interface ConfirmRunPanelProps {
  readonly desk: PlanScreenState;
  readonly profile: ProfileRow;
  /** The act in words, as the button names it. */
  readonly act: string;
  /** Steps by hand wait for the operator. */
  readonly isGuided: boolean;
  readonly onAllowChanges: () => void;
}

/** It stays in sight however long the plan is, and it is low, so that it hides little of it. */
export function ConfirmRunPanel({ desk, profile, act, isGuided, onAllowChanges }: ConfirmRunPanelProps) {
  const t = useWords(en);
  const explanationId = useId();
  const explanation = useExplanation(desk, profile, isGuided);
  const { plan, obstacle, starter } = desk;
  const isProductionChange = needsConfirmation({ plan, environment: profile.profile.environment });
  return (
    <section
      className="stack tall:sticky bottom-0 z-1 gap-8 px-16 py-10 border border-line rounded-panel bg-panel shadow-[0_-8px_20px_var(--background)]"
      aria-label={t('confirm.title')}
      data-sticky-bottom
    >
      <p
        id={explanationId}
        className={obstacle === null && !starter.error ? 'sr-only' : 'text-muted'}
        data-obstacle={obstacle !== null || undefined}
      >
        {explanation}
      </p>
      <div className="flex flex-wrap items-end gap-10">
        <div className="flex-[3_1_220px]">
          <TextField
            label={t('confirm.reason')}
            placeholder={t(isProductionChange ? 'confirm.reasonAsked' : 'confirm.reasonHelp')}
            value={desk.reason}
            onChange={desk.setReason}
            isRequired={isProductionChange}
          />
        </div>
        {isProductionChange && obstacle !== 'read-only' && (
          <div className="flex-[1_1_200px]">
            <TextField
              label={t('confirm.typeName', { name: plan?.target ?? '' })}
              value={desk.confirmation}
              onChange={desk.setConfirmation}
            />
          </div>
        )}
        {obstacle === 'read-only' && <Button onPress={onAllowChanges}>{t('confirm.allow')}</Button>}
        {plan !== null && desk.on === null && obstacle !== 'unchanged' && <RehearseButton plan={plan} />}
        {desk.dryRun !== null && (
          <Button isPending={starter.isStarting} onPress={desk.dryRun}>
            {t('confirm.dryRun')}
          </Button>
        )}
        <div
          className="row ms-auto max-w-440 [&>button]:flex-initial [&>button]:min-w-220  [&>button]:whitespace-normal"
          role="group"
          aria-label={t('confirm.start')}
        >
          <Button
            kind="primary"
            isPending={starter.isStarting}
            isDisabled={obstacle !== null}
            onPress={() => desk.start()}
            aria-describedby={explanationId}
          >
            <span className="min-w-0">{starter.isStarting ? t('confirm.starting') : act}</span>
            <kbd
              className="ms-6 px-6 py-1 border border-current/35 rounded-[4px] text-[10.5px] font-medium whitespace-nowrap"
              dir="ltr"
              aria-hidden
            >
              Ctrl ↵
            </kbd>
          </Button>
        </div>
      </div>
    </section>
  );
}

function useExplanation(
  { plan, live, obstacle, starter }: PlanScreenState,
  profile: ProfileRow,
  isGuided: boolean,
): string {
  const t = useWords(en);
  switch (obstacle) {
    case 'no-plan':
      return t(live.isPlanning && live.error === null ? 'confirm.planning' : 'confirm.noPlan');
    case 'changed':
      return t('confirm.changed');
    case 'blocked':
      return t('confirm.blocked', { count: (plan?.steps ?? []).filter(({ reading }) => reading?.ok === false).length });
    case 'unchanged':
      return t('confirm.unchanged');
    case 'read-only':
      return t('confirm.readOnly', { name: profileDisplayName(profile.profile) });
    case 'approval':
      return t('confirm.approval');
    case 'reason':
      return t('confirm.reasonMissing');
    case 'confirmation':
      return t('confirm.confirmation');
    case null:
      if (starter.error) return t('confirm.refused');
      if (plan?.effect !== 'read' || plan.writesElsewhere) return t('confirm.readyWrite');
      return t(isGuided ? 'confirm.readyGuided' : 'confirm.ready');
  }
}
