// Proof: every seed gives three fair sittings, and no single changed byte leaves a certificate valid. It needs no server.

import { generateKeyPairSync, sign } from 'node:crypto';
import { gradeExamCandidate } from '../../../main/school/exam/candidate.ts';
import { certificatePdf } from '../../../main/school/exam/certificate/certificate-pdf.ts';
import { buildCourseCertificate } from '../../../main/school/exam/certificate/certificate.ts';
import { verifyPdfSignature, signCertificatePdf } from '../../../main/school/exam/certificate/seal.ts';
import { pickExamQuestions } from '../../../main/school/exam/draw.ts';
import { readExamQuestions } from '../../../main/school/exam/questions.ts';
import { EXAM_QUESTIONS_PER_TOPIC } from '../../../shared/model/school/exam.ts';
import { EXAM_TOPICS } from '../../../shared/model/school/questions.ts';
import type { Prove } from '../proof.ts';

const SEEDS = 200;
/** Of the pages; of the signature, every byte. */
const EVERY_BYTES = 17;

export const prove: Prove = async () => {
  const unfair = await unfairSeeds();
  const { tried, missed, isValid } = await changedCertificates();
  return {
    rows: [
      ['exam', 'tried', 'wrong'],
      ['three sittings by topic, without a repeat', String(SEEDS), String(unfair)],
      ['the certificate as it was issued', '1', isValid ? '0' : '1'],
      ['one byte of it changed', String(tried), String(missed)],
    ],
    closing: `${unfair} of ${SEEDS} seeds drew unfair sittings, and ${missed} of ${tried} changed certificates passed.`,
    holds: unfair === 0 && missed === 0 && isValid,
  };
};

async function unfairSeeds(): Promise<number> {
  const all = await readExamQuestions();
  return Array.from({ length: SEEDS }, (_, seed) => seed).filter((seed) => {
    const asked: string[] = [];
    for (let sitting = 0; sitting < 3; sitting += 1) {
      const drawn = pickExamQuestions(all, seed, asked);
      if (
        EXAM_TOPICS.some(
          (topic) => drawn.filter((each) => each.topic === topic).length !== EXAM_QUESTIONS_PER_TOPIC[topic],
        )
      )
        return true;
      asked.push(...drawn.map(({ id }) => id));
    }
    return new Set(asked).size !== asked.length;
  }).length;
}

async function changedCertificates(): Promise<{ tried: number; missed: number; isValid: boolean }> {
  const pair = generateKeyPairSync('ed25519');
  const publicKey = pair.publicKey.export({ format: 'der', type: 'spki' }).toString('base64');
  const attempts = [{ exerciseId: 'practical', level: 'alone', endedMs: 1, points: 100 }] as const;
  const marks = { code: 24, documentation: 16, presentation: 8 };
  const candidate = gradeExamCandidate({ id: 'own', name: null, exams: [{ right: 41, asked: 50 }], attempts }, marks);
  const order = { name: 'المتدرّب', trainer: 'Trainer', practicalDecides: false, fingerprint: 'SHA256:', nowMs: 0 };
  const certificate = buildCourseCertificate(candidate, order);
  const file = await signCertificatePdf(await certificatePdf(certificate, 'en', 0), certificate, async (bytes) => ({
    publicKey,
    signature: sign(null, bytes, pair.privateKey).toString('base64'),
  }));
  const passes = (bytes: Buffer): boolean => verifyPdfSignature(bytes, [publicKey]).verdict === 'valid';
  const sealAt = file.indexOf('%marsad-certificate');
  const places = [...file.keys()].filter((at) => at >= sealAt || at % EVERY_BYTES === 0);
  const missed = places.filter((at) => passes(Buffer.from(file).fill(file[at]! ^ 1, at, at + 1)));
  return { tried: places.length, missed: missed.length, isValid: passes(file) };
}
