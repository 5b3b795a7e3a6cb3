// The second person, beside the confirmation of a plan: save the request, send it, load the approval that came back. It says what
// the engine says of the approval; the engine looks again when the run begins.

import { useState } from 'react';
import { Send } from 'lucide-react';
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
import en from './en.json';

export interface ApprovalPanelProps {
  readonly plan: Plan;
  /** The worker that made the plan. */
  readonly on?: WorkerLocation | null;
  /** Stands in the request. */
  readonly reason?: string;
  /** The approval's text when it is good for this plan; null when there is none any more. */
  readonly onApproval: (approval: string | null) => void;
}

/** Give it the plan's hash as its key: an approval is good for that plan alone. */
export function ApprovalPanel({ plan, on = null, reason = '', onApproval }: ApprovalPanelProps) {
  const t = useWords(en);
  const [verdict, setVerdict] = useState<ApprovalVerdict>();
  const [error, setError] = useState<AppError>();
  const [isBusy, setIsBusy] = useState(false);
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
  const load = (approval: string): Promise<void> => {
    setVerdict(undefined);
    onApproval(null);
    return doing(async () => {
      setVerdict(await call('approvals.check', { ...choice, approval }));
      onApproval(approval);
    });
  };

  return (
    <section
      className="stack gap-10 p-12 border border-line-strong rounded-small bg-raised"
      aria-label={t('panel.title')}
    >
      <h3 className="text-body font-semibold">{t('panel.title')}</h3>
      {verdict === undefined ? (
        <p className="text-muted">{t('panel.text')}</p>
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
        <Button isPending={isBusy} onPress={() => void saveRequest()}>
          <Send size={14} aria-hidden /> {t('panel.save')}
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
