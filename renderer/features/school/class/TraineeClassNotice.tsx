// The class as a trainee needs it beside the work: the two signals, and the trainer's newest message.

import { Check, Hand } from 'lucide-react';
import { TRAINEE_SIGNALS, type TraineeClassState } from '../../../../shared/model/school/classroom.ts';
import { RelativeTime } from '../../../components/RelativeTime.tsx';
import { Button } from '../../../components/Button.tsx';
import { Notice } from '../../../components/States.tsx';
import { showErrorToast } from '../../../components/toasts.ts';
import { call } from '../../../rpc/connection.ts';
import { useStream } from '../../../stores/use-stream.ts';
import { useWords } from '../../../words/words.ts';
import en from './en.json';

const ICONS = { stuck: Hand, done: Check };

/** Nothing for whoever is in no class. */
export function TraineeClassNotice() {
  const seat = useStream('classroom.seat', {}, ({ data }) => data);
  const message = seat?.messages.at(-1);
  if (seat === undefined || seat.status === 'none' || seat.status === 'removed') return null;
  return <TraineeStatusBar seat={seat} message={message} />;
}

/** True while the line of the class, which stands above every tab of the school, says that it is frozen. */
export function useIsClassFrozen(): boolean {
  return useStream('classroom.seat', {}, ({ data }) => data?.status === 'joined' && data.isFrozen);
}

interface SeatLineProps {
  readonly seat: TraineeClassState;
  readonly message?: TraineeClassState['messages'][number] | undefined;
}

export function TraineeStatusBar({ seat: { status, className, name, isFrozen, report }, message }: SeatLineProps) {
  const t = useWords(en);
  const signals = TRAINEE_SIGNALS.map((signal) => {
    const isRaised = report.signal === signal;
    const Icon = ICONS[signal];
    const raise = (): void => void call('classroom.raise', { signal: isRaised ? null : signal }).catch(showErrorToast);
    return (
      <Button key={signal} kind={isRaised ? 'primary' : 'plain'} aria-pressed={isRaised} onPress={raise}>
        <Icon size={14} aria-hidden /> {t(`raise.${signal}`)}
      </Button>
    );
  });
  return (
    <Notice
      health={status !== 'joined' ? 'unknown' : isFrozen ? 'attention' : 'healthy'}
      title={status === 'joined' && isFrozen ? t('frozen.trainee') : t(`seat.${status}`, { className, name })}
      action={status !== 'removed' && <div className="row gap-8">{signals}</div>}
    >
      <div role="status">{message && <TrainerMessage {...message} />}</div>
    </Notice>
  );
}

export function TrainerMessage({ atMs, text }: TraineeClassState['messages'][number]) {
  const t = useWords(en);
  return (
    <p className="text-text wrap-anywhere">
      {t('says')} <bdi>{text}</bdi>{' '}
      <span className="small" aria-live="off">
        <RelativeTime atMs={atMs} />
      </span>
    </p>
  );
}
