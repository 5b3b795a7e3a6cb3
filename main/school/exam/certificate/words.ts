// The words of a certificate. Its page and its check say the results alike, so that a reader can compare them.

import type { CourseCertificate } from '../../../../shared/model/school/certificate.ts';
import { computeExamScore } from '../../../../shared/model/school/exam.ts';
import { wordingsOf, type Wording } from '../../../../shared/text.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

export const courseCertificateWords = wordingsOf(en, ar);

/** As the page of each language prints them. */
export function namesOnCourseCertificate({
  name,
  trainer,
  arabicName,
  arabicTrainer,
}: CourseCertificate): Record<'name' | 'trainer', Wording> {
  return { name: { en: name, ar: arabicName ?? name }, trainer: { en: trainer, ar: arabicTrainer ?? trainer } };
}

export function certificateScoreWording({ exam, practical }: CourseCertificate) {
  const { percent, isPassed } = computeExamScore(exam);
  const total = practical.functional + practical.code + practical.documentation + practical.presentation;
  return {
    exam: {
      label: courseCertificateWords('label.exam'),
      figure: `${percent} %`,
      detail: courseCertificateWords(isPassed ? 'exam' : 'examClose', exam),
    },
    practical: {
      label: courseCertificateWords('label.practical'),
      figure: `${total} / 100`,
      detail: courseCertificateWords('practical', practical),
    },
  };
}
