// The end of the course: the exam, the practical with the certificate, and the check of a certificate. The address says which.

import { SegmentedControl } from '../../../components/Field.tsx';
import { ScreenHeader } from '../../../components/Screen.tsx';
import { goTo, useRoute } from '../../../route.ts';
import { useWords } from '../../../words/words.ts';
import { CertificateGradingView } from './CertificateGradingView.tsx';
import { VerifyCertificateView } from './VerifyCertificateView.tsx';
import en from './en.json';
import { TakeExamView } from './TakeExamView.tsx';

const PARTS = ['exam', 'certificate', 'check'] as const;

export function ExamTab() {
  const t = useWords(en);
  const { parameters } = useRoute();
  const part = PARTS.find((name) => name === parameters['part']) ?? 'exam';
  return (
    <>
      <ScreenHeader
        title={t(`part.${part}`)}
        subtitle={t(`subtitle.${part}`)}
        actions={
          <SegmentedControl
            label={t('parts')}
            value={part}
            onChange={(next) => goTo('school', undefined, { tab: 'exam', part: next })}
            choices={PARTS.map((value) => ({ value, label: t(`part.${value}`) }))}
          />
        }
      />
      {part === 'exam' && <TakeExamView />}
      {part === 'certificate' && <CertificateGradingView wanted={parameters['candidate']} />}
      {part === 'check' && <VerifyCertificateView />}
    </>
  );
}
