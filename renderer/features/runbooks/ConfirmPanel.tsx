// The last thing before anything happens: why, on production the typed name, and what else settles an obstacle. The button
// itself is the bar below (StartBar).

import { useEffect, useId, useRef } from 'react';
import type { ProfileRow } from '../../../shared/contract/fleet.ts';
import type { RunSummary } from '../../../shared/model/run.ts';
import { Button, ButtonLink } from '../../components/Button.tsx';
import { EffectWord } from '../../components/Health.tsx';
import { TextField } from '../../components/Field.tsx';
import { Panel } from '../../components/Screen.tsx';
import { sayText, useWords } from '../../words/words.ts';
import { href } from '../../route.ts';
import { ApprovalPanel } from '../approval/ApprovalPanel.tsx';
import { RehearseButton } from '../rehearsal/RehearseButton.tsx';
import { sayAdvice, type FormOfRunbook } from './form/advice.ts';
import { needsConfirmation } from './start-conditions.ts';
import { StartRefused } from './StartRefused.tsx';
import type { PlanDesk } from './use-plan-desk.ts';
import { sayProfile } from '../profiles/profile-name.ts';
import en from './en.json';

export interface ConfirmPanelProps extends FormOfRunbook {
  readonly desk: PlanDesk;
  readonly profile: ProfileRow;
  /** Steps by hand wait for the operator. */
  readonly isGuided: boolean;
  readonly onAllowChanges: () => void;
  readonly running: { readonly run: RunSummary; readonly title: string } | null;
}

export function ConfirmPanel({ desk, profile, fields, texts, isGuided, onAllowChanges, running }: ConfirmPanelProps) {
  const { plan, obstacle, starter } = desk;
  const t = useWords(en);
  const isProductionChange = needsConfirmation({ plan, environment: profile.profile.environment });
  const refusal = useRef<HTMLDivElement>(null);
  // The button stays in sight, so it is often pressed far from here.
  useEffect(() => {
    if (starter.error) refusal.current?.scrollIntoView({ block: 'center' });
  }, [starter.error]);
  return (
    <Panel
      title={t('confirm.title')}
      aside={plan && <EffectWord effect={plan.writesElsewhere ? 'write' : plan.effect} byHand={isGuided} />}
    >
      <div className="stack gap-12">
        <TextField
          label={t('confirm.reason')}
          help={t(isProductionChange ? 'confirm.reasonAsked' : 'confirm.reasonHelp')}
          value={desk.reason}
          onChange={desk.setReason}
          rows={2}
          isRequired={isProductionChange}
        />
        {isProductionChange && obstacle !== 'read-only' && (
          <TextField
            label={t('confirm.typeName', { name: plan?.target ?? '' })}
            help={t('confirm.typeNameHelp')}
            value={desk.confirmation}
            onChange={desk.setConfirmation}
          />
        )}
        {plan?.needsApproval === true && (
          <ApprovalPanel
            key={`${plan.hash} ${desk.on}`}
            plan={plan}
            on={desk.on}
            reason={desk.reason}
            onApproval={desk.setApproval}
          />
        )}
        {starter.error && (
          <div ref={refusal}>
            <StartRefused
              error={starter.error}
              onRetry={() => desk.start()}
              onTakeOver={(reason) => desk.start({ reason })}
            />
          </div>
        )}
        {running && (
          <p className="row justify-between gap-12">
            {t('confirm.running', { title: running.title })}{' '}
            <ButtonLink href={href('runs', running.run.id)}>{t('confirm.runningOpen')}</ButtonLink>
          </p>
        )}
        {obstacle === 'read-only' && <Button onPress={onAllowChanges}>{t('confirm.allow')}</Button>}
        {obstacle === 'blocked' && <BlockingChecks desk={desk} fields={fields} texts={texts} />}
        {plan !== null && (desk.on === null || desk.dryRun !== null) && (
          <div className="row flex-wrap gap-8 first:*:flex-1">
            <span className="text-muted">{t('confirm.tryFirst')}</span>
            {desk.on === null && <RehearseButton plan={plan} />}
            {desk.dryRun !== null && (
              <Button isPending={starter.isStarting} onPress={desk.dryRun}>
                {t('confirm.dryRun')}
              </Button>
            )}
          </div>
        )}
      </div>
    </Panel>
  );
}

/** Each check that blocks, with what it read. */
function BlockingChecks({ desk: { plan }, fields, texts }: Pick<ConfirmPanelProps, 'desk' | 'fields' | 'texts'>) {
  const t = useWords(en);
  const blocking = (plan?.steps ?? []).filter((step) => step.reading?.ok === false);
  return (
    <ul className="mt-4 ps-16 list-disc" aria-label={t('confirm.blocked', { count: blocking.length })}>
      {blocking.map((step) => (
        <li key={step.id}>
          <strong className="font-semibold text-text">{sayText(step.title, texts)}</strong>:{' '}
          {step.reading && sayAdvice(step.reading.text, { fields, texts })}
        </li>
      ))}
    </ul>
  );
}

export interface StartBarProps {
  readonly desk: PlanDesk;
  readonly profile: ProfileRow;
  /** The act in words, as the button names it. */
  readonly act: string;
  /** Steps by hand wait for the operator. */
  readonly isGuided: boolean;
}

/**
 * The button that starts a plan, and in one line why it cannot be pressed or what it does. It stays in sight however long the plan
 * is, and it is low, so that it hides neither warnings nor commands.
 */
export function StartBar({ desk, profile, act, isGuided }: StartBarProps) {
  const t = useWords(en);
  const explanationId = useId();
  const { obstacle, starter } = desk;
  return (
    <div
      className="row sticky bottom-0 z-1 flex-wrap gap-x-12 gap-y-8 px-16 py-10 border border-line rounded-panel bg-raised shadow-[0_-8px_20px_var(--background)] [&>button]:flex-[1_1_220px] [&>button]:min-h-38 [&>button]:whitespace-normal"
      role="group"
      aria-label={t('confirm.start')}
    >
      <span id={explanationId} className="flex-[1_1_220px] text-muted" data-obstacle={obstacle !== null || undefined}>
        {useExplanation(desk, profile, isGuided)}
      </span>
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
  );
}

function useExplanation({ plan, live, obstacle, starter }: PlanDesk, profile: ProfileRow, isGuided: boolean): string {
  const t = useWords(en);
  switch (obstacle) {
    case 'no-plan':
      return t(live.isPlanning && live.error === null ? 'confirm.planning' : 'confirm.noPlan');
    case 'changed':
      return t('confirm.changed');
    case 'blocked':
      return t('confirm.blocked', { count: (plan?.steps ?? []).filter(({ reading }) => reading?.ok === false).length });
    case 'read-only':
      return t('confirm.readOnly', { name: sayProfile(profile.profile) });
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
