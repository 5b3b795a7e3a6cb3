// Makes the certificate of somebody who has passed, and says what a file that claims to be one is worth.

import { randomInt } from 'node:crypto';
import type { CourseCertificate, CourseCertificateCheck } from '../../../../shared/model/school/certificate.ts';
import type { ExamCandidate } from '../../../../shared/model/school/exam.ts';
import { inBothLanguages, say, type Wording } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import { verifyPdfSignature } from './seal.ts';
import { courseCertificateWords, namesOnCourseCertificate, certificateScoreWording } from './words.ts';

interface Order extends Pick<CourseCertificate, 'name' | 'trainer' | 'arabicName' | 'arabicTrainer'> {
  readonly practicalDecides: boolean;
  readonly fingerprint: string;
  readonly nowMs: number;
}

/** Throws `blocked`, with the reason, unless the candidate has passed. */
export function buildCourseCertificate(
  { standing, why, exam, functional, marks }: ExamCandidate,
  order: Order,
): CourseCertificate {
  const isEarned = standing === 'passed' || (standing === 'close' && order.practicalDecides);
  if (!isEarned || exam === null || functional === null || marks === null) {
    throw appError('blocked', 'exam.not-earned', { why }, standing === 'close' ? { advice: 'exam.close.hint' } : {});
  }
  return {
    code: newCode(),
    course: courseCertificateWords('course'),
    name: tidy(order.name),
    trainer: tidy(order.trainer),
    ...(order.arabicName !== undefined && { arabicName: tidy(order.arabicName) }),
    ...(order.arabicTrainer !== undefined && { arabicTrainer: tidy(order.arabicTrainer) }),
    day: say({}, { key: 'value.time', values: { value: order.nowMs } }).slice(0, 10),
    exam: { right: exam.right, asked: exam.asked, sittings: exam.sittings },
    practical: { functional, ...marks },
    fingerprint: order.fingerprint,
  };
}

/** Names that are copied from Arabic documents bring marks of direction along. */
function tidy(name: string): string {
  const plain = name
    .normalize('NFC')
    .replaceAll(/\p{Cf}/gu, '')
    .replaceAll(/\s+/g, ' ')
    .trim();
  if (!/\p{L}/u.test(plain)) throw appError('bad_request', 'exam.no-name');
  return plain;
}

/** Crockford's letters: none can be mistaken for another on paper. */
const LETTERS = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';

function newCode(): string {
  const group = (): string => Array.from({ length: 4 }, () => LETTERS[randomInt(LETTERS.length)]).join('');
  return [group(), group(), group()].join('-');
}

export function checkCourseCertificate(file: Buffer, trusted: readonly string[]): CourseCertificateCheck {
  const { verdict, signed } = verifyPdfSignature(file, trusted);
  return { verdict, words: courseCertificateWords(`verdict.${verdict}`), signed, facts: signed ? factsOf(signed) : [] };
}

function factsOf(certificate: CourseCertificate): CourseCertificateCheck['facts'] {
  // A check shows both spellings: the reader may hold either page.
  const both = ({ en, ar }: Wording): string => (en === ar ? en : `${en} / ${ar}`);
  const { name, trainer } = namesOnCourseCertificate(certificate);
  const values = { ...certificate, name: both(name), trainer: both(trainer) };
  const plain = (key: 'name' | 'trainer' | 'day' | 'code' | 'fingerprint') => ({
    label: courseCertificateWords(`label.${key}`),
    value: inBothLanguages(() => values[key]),
  });
  const { exam, practical } = certificateScoreWording(certificate);
  return [
    plain('name'),
    { label: courseCertificateWords('label.course'), value: certificate.course },
    ...[exam, practical].map(({ label, figure, detail }) => ({
      label,
      value: courseCertificateWords('result', { figure, detail }),
    })),
    ...(['trainer', 'day', 'code', 'fingerprint'] as const).map(plain),
  ];
}
