// What a certificate says, and what a check of its file finds.

import type { Wording } from '../../text.ts';
import type { PracticalExamPoints } from './exam.ts';

/** One takes about 35 kB. */
export const MAX_CERTIFICATE_PDF_BYTES = 600_000;

/** All of it is printed, and all of it is signed. */
export interface CourseCertificate {
  /** `7K2M-9QXD-4TBH`. It finds the certificate in the trainer's register, and proves nothing by itself. */
  readonly code: string;
  readonly course: Wording;
  readonly name: string;
  readonly trainer: string;
  /** For the Arabic page, where they are written differently. */
  readonly arabicName?: string | undefined;
  readonly arabicTrainer?: string | undefined;
  /** `2026-01-14`, by the trainer's clock. */
  readonly day: string;
  readonly exam: { readonly right: number; readonly asked: number; readonly sittings: number };
  readonly practical: PracticalExamPoints;
  /** Of the key that signed it. */
  readonly fingerprint: string;
}

export interface CourseCertificateCheck {
  /**
   * `valid`: a trusted key signed exactly this file. `changed`: a trusted key signed a certificate, but not these pages.
   * `unknown-key`: the signer is nobody whom the checker trusts. `forged`: the signature does not fit what it signs. `unsigned`: there is none.
   */
  readonly verdict: 'valid' | 'changed' | 'unknown-key' | 'forged' | 'unsigned';
  readonly words: Wording;
  /** What a trusted key has signed; else null, since anybody can write anything into a file. */
  readonly signed: CourseCertificate | null;
  /** The same, for people. */
  readonly facts: readonly { readonly label: Wording; readonly value: Wording }[];
}
