// The results of a class: each trainee with the way to marks and certificate, and the questions that a trainer should look at.

import { Download } from 'lucide-react';
import type { Health } from '../../../../shared/model/health.ts';
import type { ClassBoard, ClassResults } from '../../../../shared/model/school/classroom.ts';
import { Button, ButtonLink } from '../../../components/Button.tsx';
import { DataTable, type DataTableColumn } from '../../../components/DataTable.tsx';
import { HealthLabel, Tag } from '../../../components/Health.tsx';
import { Disclosure, Panel } from '../../../components/Screen.tsx';
import { ErrorState, Skeleton } from '../../../components/States.tsx';
import { showErrorToast } from '../../../components/toasts.ts';
import { href } from '../../../route.ts';
import { call } from '../../../rpc/connection.ts';
import { useAnswer } from '../../../rpc/use-answer.ts';
import { useUi } from '../../../stores/ui-store.ts';
import { sayWording, useWords } from '../../../words/words.ts';
import { downloadDocument } from '../../run/save-document.ts';
import { TextWithInlineCode } from '../exam/TextWithInlineCode.tsx';
import en from './en.json';

type Row = ClassResults['trainees'][number];
type Question = ClassResults['questions'][number];

const HEALTHS: Readonly<Record<Row['standing'], Health>> = {
  passed: 'healthy',
  close: 'attention',
  failed: 'critical',
  incomplete: 'unknown',
};

export const traineeGradingHref = (candidate: string): string =>
  href('school', undefined, { tab: 'exam', part: 'certificate', candidate });

export function ClassResultsPanel({ board: { id: classId, trainees } }: { readonly board: ClassBoard }) {
  const t = useWords(en);
  const language = useUi((state) => state.language);
  // Results change only when an attempt or a sitting ends.
  const ends = trainees.map(({ id, name, passed, sittings, current }) =>
    [id, name, passed, sittings, current?.outcome].join(),
  );
  const { data, error, ask } = useAnswer(
    classId,
    (signal) => call('classroom.results', { classId }, { signal }),
    ends.join(),
  );
  const columns: readonly DataTableColumn<Row>[] = [
    {
      id: 'name',
      header: t('name'),
      isRowHeader: true,
      cell: ({ name }) => <bdi className="wrap-anywhere">{name}</bdi>,
    },
    { id: 'passed', header: t('passed'), numeric: true, cell: ({ passed }) => passed.length },
    {
      id: 'exam',
      header: t('exam'),
      cell: ({ exam }) =>
        exam === null ? (
          '–'
        ) : (
          <>
            {t('of', { right: exam.right, asked: exam.asked })}
            <p className="small">{t('likely', { low: exam.low, high: exam.high })}</p>
          </>
        ),
    },
    { id: 'practical', header: t('practical'), numeric: true, cell: ({ practical }) => practical ?? '–' },
    {
      id: 'standing',
      header: t('standing'),
      cell: ({ standing, why }) => <HealthLabel health={HEALTHS[standing]}>{sayWording(why)}</HealthLabel>,
    },
    {
      id: 'grade',
      header: <span className="sr-only">{t('grade')}</span>,
      width: '1%',
      cell: ({ id }) => <ButtonLink href={traineeGradingHref(id)}>{t('grade')}</ButtonLink>,
    },
  ];
  const exports = (['csv', 'pdf'] as const).map((format) => (
    <Button
      key={format}
      onPress={() =>
        void call('classroom.export', { classId, format, language }).then(downloadDocument, showErrorToast)
      }
    >
      <Download size={14} aria-hidden /> {t(`export.${format}`)}
    </Button>
  ));
  return (
    <Panel title={t('results')} aside={<div className="row gap-8 text-text">{exports}</div>}>
      {error && <ErrorState error={error} onRetry={ask} />}
      {!error && !data && <Skeleton lines={3} />}
      {data && (
        <div className="stack gap-10">
          <DataTable caption={t('results')} columns={columns} rows={data.trainees} rowKey={({ id }) => id} />
          <p className="small">{t('results.source')}</p>
          {data.questions.length > 0 && <Questions questions={data.questions} />}
        </div>
      )}
    </Panel>
  );
}

function Questions({ questions }: Pick<ClassResults, 'questions'>) {
  const t = useWords(en);
  const columns: readonly DataTableColumn<Question>[] = [
    {
      id: 'stem',
      header: t('question'),
      isRowHeader: true,
      cell: ({ id, stem }) => (stem ? <TextWithInlineCode words={stem} /> : id),
    },
    {
      id: 'right',
      header: t('right'),
      cell: ({ right, asked }) => <span className="whitespace-nowrap">{t('of', { right, asked })}</span>,
    },
    { id: 'flag', header: t('flag'), cell: ({ flag }) => flag && <Tag tone="attention">{t(`flag.${flag}`)}</Tag> },
  ];
  return (
    <Disclosure summary={t('questions')}>
      <DataTable caption={t('questions')} columns={columns} rows={questions} rowKey={({ id }) => id} />
    </Disclosure>
  );
}
