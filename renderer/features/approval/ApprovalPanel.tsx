// The second person, beside the confirmation of a plan: the request and its approval travel through the store, or as files. It says what
// the engine says of the approval; the engine looks again when the run begins.

import { useEffect, useEffectEvent, useState } from 'react';
import { Download, Send } from 'lucide-react';
import type { ApprovalVerdict } from '../../../shared/contract/approvals.ts';
import type { AppError } from '../../../shared/errors.ts';
import type { WorkerLocation } from '../../../shared/model/places/worker.ts';
import type { Plan } from '../../../shared/model/run.ts';
import { Button } from '../../components/Button.tsx';
import { ErrorNote } from '../../components/States.tsx';
import { HealthIcon } from '../../components/Health.tsx';
import { formatDateTime } from '../../words/format.ts';
import { useWords } from '../../words/words.ts';
import { call, toAppError } from '../../rpc/connection.ts';
import { downloadDocument } from '../run/save-document.ts';
import { TextFilePicker } from './TextFilePicker.tsx';
import { usePostedRequest } from './use-posted-request.ts';
import en from './en.json';

export interface ApprovalPanelProps {
  readonly plan: Plan;
  /** The worker that made the plan. */
  readonly on?: WorkerLocation | null;
  /** Stands in the request. */
  readonly reason?: string;
  /** The approval's text when it is good for this plan; null when there is none any more. */
  readonly onApproval: (approval: string | null) => void;
  /** Starts the run once a request that was sent from this screen is signed. `isReady`: only the approval is missing. */
  readonly starter?: { readonly isReady: boolean; readonly start: () => void };
}

/** Give it the plan's hash as its key: an approval is good for that plan alone. */
export function ApprovalPanel({ plan, on = null, reason = '', onApproval, starter }: ApprovalPanelProps) {
  const t = useWords(en);
  const [verdict, setVerdict] = useState<ApprovalVerdict>();
  const [error, setError] = useState<AppError>();
  const [isBusy, setIsBusy] = useState(false);
  const [startsItself, setStartsItself] = useState(false);
  const posted = usePostedRequest(plan, on);
  const { profileId, runbookId, from, hash: planHash } = plan;
  const choice = { profileId, runbookId, parameters: { ...plan.parameters }, from, planHash, on };

  const doing = async (work: () => Promise<void>): Promise<void> => {
    setIsBusy(true);
    setError(undefined);
    await work().catch((failure: unknown) => setError(toAppError(failure)));
    setIsBusy(false);
  };
  const saveRequest = (): Promise<void> =>
    doing(async () => downloadDocument(await call('approvals.request', { ...choice, reason })));
  const check = (approval: string): Promise<void> =>
    call('approvals.check', { ...choice, approval }).then((good) => {
      setVerdict(good);
      onApproval(approval);
    });
  const load = (approval: string): Promise<void> => {
    setVerdict(undefined);
    onApproval(null);
    return doing(() => check(approval));
  };
  const send = (): Promise<void> =>
    doing(async () => {
      posted.setSentId((await call('approvals.send', { ...choice, reason })).id);
      setStartsItself(true);
    });
  const withdraw = (id: string): Promise<void> => {
    setStartsItself(false);
    return doing(async () => {
      await call('approvals.withdraw', { id, profileId, on });
      posted.setSentId(null);
      setVerdict(undefined);
      onApproval(null);
    });
  };
  const signed = posted.approval?.text;
  const loadSigned = useEffectEvent((text: string) =>
    check(text).catch((failure: unknown) => setError(toAppError(failure))),
  );
  useEffect(() => void (signed !== undefined && loadSigned(signed)), [signed]);
  const start = useEffectEvent(() => startsItself && starter?.start());
  useEffect(() => void (verdict !== undefined && start()), [verdict]);
  const isWaiting = posted.id !== null && signed === undefined && verdict === undefined;

  return (
    <section
      className="stack gap-10 p-12 border border-line-strong rounded-small bg-raised"
      aria-label={t('panel.title')}
    >
      <h3 className="text-body font-semibold">{t('panel.title')}</h3>
      {isWaiting ? (
        <p role="status">
          {t('panel.waiting')} {starter && startsItself && t(starter.isReady ? 'panel.starts' : 'panel.incomplete')}{' '}
          {posted.isBehind && <span className="text-attention">{t('panel.behind')}</span>}
        </p>
      ) : verdict === undefined ? (
        <p className="text-muted">{t(posted.canSend ? 'panel.textShared' : 'panel.text')}</p>
      ) : (
        <p className="flex gap-8 items-baseline" role="status">
          <HealthIcon health="healthy" decorative />
          <span>
            {t('panel.good', { name: verdict.approvedBy, until: formatDateTime(verdict.expiresMs) })}
            {verdict.reason !== '' && <em> {verdict.reason}</em>}
          </span>
        </p>
      )}
      {error && <ErrorNote error={error} />}
      <div className="row flex-wrap gap-8">
        {posted.canSend && posted.id === null && verdict === undefined && (
          <Button kind="primary" isPending={isBusy} isDisabled={plan.blocked} onPress={() => void send()}>
            <Send size={14} aria-hidden /> {t('panel.send')}
          </Button>
        )}
        {isWaiting && starter && !startsItself && (
          <Button onPress={() => setStartsItself(true)}>{t('panel.startWhenSigned')}</Button>
        )}
        {error && signed !== undefined && <Button onPress={() => void load(signed)}>{t('panel.checkAgain')}</Button>}
        {posted.id !== null && (
          <Button isPending={isBusy} onPress={() => void withdraw(posted.id!)}>
            {t('panel.withdraw')}
          </Button>
        )}
        <Button isPending={isBusy} onPress={() => void saveRequest()}>
          <Download size={14} aria-hidden /> {t('panel.save')}
        </Button>
        <TextFilePicker
          kind="approval"
          label={t(verdict === undefined ? 'panel.load' : 'panel.loadOther')}
          onText={(text) => void load(text)}
        />
      </div>
    </section>
  );
}
