// The charts that somebody chose for this connection, in their order. Each change is saved at once.

import { ChevronLeft, ChevronRight, Trash2 } from 'lucide-react';
import { profileHasFigure, RECORDED_FIGURES, type RecordedFigure } from '../../../shared/readings/recorded.ts';
import { engineText } from '../../../shared/texts/texts.ts';
import { Button } from '../../components/Button.tsx';
import { SelectField } from '../../components/Field.tsx';
import { EmptyState, ErrorState, Skeleton } from '../../components/States.tsx';
import { showErrorToast } from '../../components/toasts.ts';
import { call } from '../../rpc/connection.ts';
import { useAnswer } from '../../rpc/use-answer.ts';
import { useNow } from '../../stores/now-store.ts';
import { useSelectedProfileRow } from '../../stores/profile-store.ts';
import { sayText, useWords } from '../../words/words.ts';
import en from './en.json';
import { RecordedCharts, type RecordedChartsProps } from './RecordedCharts.tsx';

/** Another console may change it. */
const READ_EVERY_MS = 10_000;

const nameOf = (figure: RecordedFigure): string => sayText(engineText(`figure.${figure}`));

export function RecorderDashboard(props: Omit<RecordedChartsProps, 'figures' | 'toolsOf'>) {
  const t = useWords(en);
  const { profileId } = props;
  const profile = useSelectedProfileRow()?.profile;
  const { data, error, ask } = useAnswer(
    profileId,
    (signal) => call('recorder.dashboard', { profileId }, { signal }),
    useNow((ms) => String(Math.floor(ms / READ_EVERY_MS))),
  );
  if (error) return <ErrorState error={error} onRetry={ask} />;
  if (data === undefined) return <Skeleton lines={3} />;

  const put = (figure: RecordedFigure, place: number | null): void =>
    void call('recorder.placeChart', { chart: { profileId, figure }, place }).then(ask, showErrorToast);
  const others = RECORDED_FIGURES.filter((figure) => profileHasFigure(profile, figure) && !data.includes(figure));
  // They stay enabled at the ends: a disabled button would lose the focus.
  const toolsOf = (figure: RecordedFigure, place: number) => {
    const chart = nameOf(figure);
    return (
      <>
        <Button
          kind="quiet"
          icon
          aria-label={t('dashboard.earlier', { chart })}
          onPress={() => put(figure, Math.max(0, place - 1))}
        >
          <ChevronLeft size={15} aria-hidden className="rtl:rotate-180" />
        </Button>
        <Button kind="quiet" icon aria-label={t('dashboard.later', { chart })} onPress={() => put(figure, place + 1)}>
          <ChevronRight size={15} aria-hidden className="rtl:rotate-180" />
        </Button>
        <Button kind="quiet" icon aria-label={t('dashboard.remove', { chart })} onPress={() => put(figure, null)}>
          <Trash2 size={14} aria-hidden />
        </Button>
      </>
    );
  };
  return (
    <>
      <div className="max-w-440">
        <SelectField
          label={t('dashboard.add')}
          placeholder={t('dashboard.choose')}
          value={null}
          onChange={(figure) => put(figure as RecordedFigure, RECORDED_FIGURES.length)}
          choices={others.map((value) => ({ value, label: nameOf(value) }))}
        />
      </div>
      {data.length === 0 ? (
        <EmptyState title={t('dashboard.none')} text={t('dashboard.noneText')} />
      ) : (
        <RecordedCharts {...props} figures={data} toolsOf={toolsOf} />
      )}
    </>
  );
}
