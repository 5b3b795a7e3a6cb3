// A request as its approver sees it: who asks and why, the whole plan, what speaks against it, and the signature.

import { useState, type ReactNode } from 'react';
import type { ApprovalKey, ApprovalRequestDetails, OpenApprovalRequest } from '../../../shared/contract/approvals.ts';
import type { AppError } from '../../../shared/errors.ts';
import { RelativeTime } from '../../components/RelativeTime.tsx';
import { AsyncActionButton } from '../../components/Button.tsx';
import { Code } from '../../components/Code.tsx';
import { RunbookEffectLabel, HealthIcon } from '../../components/Health.tsx';
import { ErrorNote } from '../../components/States.tsx';
import { NameValueList } from '../../components/MetricTile.tsx';
import { SelectField, TextField } from '../../components/Field.tsx';
import { LayoutColumn, LayoutColumns, Panel } from '../../components/Screen.tsx';
import { showToast } from '../../components/toasts.ts';
import { sayText, useWords } from '../../words/words.ts';
import { call, toAppError } from '../../rpc/connection.ts';
import { PlanChangesPanel } from '../run/PlanChangesPanel.tsx';
import { downloadDocument } from '../run/save-document.ts';
import { PlanWarnings, PlanRollbackNote } from '../runbooks/PlanNotes.tsx';
import { PlannedSteps } from '../runbooks/PlannedSteps.tsx';
import { usePersonAt } from '../run/team/people.ts';
import en from './en.json';

export interface ApprovalRequestReviewProps {
  /** The file as it came: what is signed is what is in it. */
  readonly text: string;
  readonly request: ApprovalRequestDetails;
  /** Absent for a request that came as a file. */
  readonly posted: OpenApprovalRequest | undefined;
  readonly onSent: () => void;
  readonly ownKey: ApprovalKey;
  readonly aside: ReactNode;
}

export function ApprovalRequestReview({ aside, ...signing }: ApprovalRequestReviewProps) {
  const { request, posted } = signing;
  const personAt = usePersonAt();
  const t = useWords(en);
  const { plan, texts, profileName, requester, reason, createdMs } = request;
  return (
    <LayoutColumns className="grid-cols-[minmax(0,1.6fr)_minmax(320px,1fr)] items-start @max-[960px]/screen:grid-cols-1">
      <LayoutColumn>
        <Panel
          title={sayText(plan.title, texts)}
          aside={<RunbookEffectLabel effect={plan.effect} byHand={plan.steps.some(({ kind }) => kind === 'manual')} />}
        >
          <NameValueList
            facts={[
              [t('request.who'), personAt(requester, posted?.console)],
              [t('request.where'), profileName],
              [t('request.why'), reason === '' ? t('request.noReason') : reason],
              [t('request.when'), <RelativeTime key="age" atMs={createdMs} />],
              [t('request.runbook'), <Code key="runbook">{plan.runbookId}</Code>],
              [t('request.hash'), <Code key="hash">{plan.hash.slice(0, 16)}</Code>],
            ]}
          />
        </Panel>
        <PlanChangesPanel plan={plan} texts={texts} />
        <Panel title={t('request.steps')}>
          <PlannedSteps plan={plan} texts={texts} />
        </Panel>
        <PlanWarnings fields={[]} plan={plan} texts={texts} />
        <PlanRollbackNote plan={plan} texts={texts} />
      </LayoutColumn>
      <LayoutColumn>
        <SignPanel key={request.requestId} {...signing} />
        {aside}
      </LayoutColumn>
    </LayoutColumns>
  );
}

const HOURS = ['1', '8', '24', '168'] as const;

function SignPanel({ text, request, posted, onSent, ownKey }: Omit<ApprovalRequestReviewProps, 'aside'>) {
  const t = useWords(en);
  const [reason, setReason] = useState('');
  const [hours, setHours] = useState<string>('8');
  const [passphrase, setPassphrase] = useState('');
  const [error, setError] = useState<AppError>();
  const isFile = ownKey.place === 'file';
  const isBlocked = request.problems.some(({ blocks }) => blocks);
  const isReady = !isBlocked && reason.trim() !== '' && (!isFile || passphrase !== '');
  const sign = (): Promise<void> => {
    setError(undefined);
    return call('approvals.sign', {
      request: text,
      hours: Number(hours),
      reason,
      passphrase: isFile ? passphrase : null,
    }).then(
      ({ isSent, ...approval }) => {
        if (isSent) onSent();
        else downloadDocument(approval);
        setPassphrase('');
        showToast({ health: 'healthy', text: t(isSent ? 'sign.sent' : 'sign.done', { name: request.requester }) });
      },
      (failure: unknown) => setError(toAppError(failure)),
    );
  };
  return (
    <Panel title={t('sign.title')}>
      <LayoutColumn>
        {request.problems.length > 0 && (
          <ul className="stack gap-6">
            {request.problems.map(({ kind, blocks }) => (
              <li key={kind} className="flex items-baseline gap-8">
                <HealthIcon health={blocks ? 'critical' : 'attention'} />
                <span>{t(`problem.${kind}`)}</span>
              </li>
            ))}
          </ul>
        )}
        <TextField
          label={t('sign.reason')}
          help={t('sign.reasonHelp')}
          value={reason}
          onChange={setReason}
          rows={2}
          isRequired
        />
        <SelectField
          label={t('sign.hours')}
          value={hours}
          onChange={setHours}
          choices={HOURS.map((value) => ({ value, label: t(`sign.for.${value}`) }))}
        />
        {isFile && (
          <TextField type="password" label={t('key.passphrase')} value={passphrase} onChange={setPassphrase} />
        )}
        {error && <ErrorNote error={error} />}
        <p className="text-muted">{t('sign.text')}</p>
        <AsyncActionButton kind="primary" isDisabled={!isReady} act={sign}>
          {t(posted ? 'sign.send' : 'sign.button')}
        </AsyncActionButton>
      </LayoutColumn>
    </Panel>
  );
}
