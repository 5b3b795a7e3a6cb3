// Says a plan's warnings, readings and errors with the names that its form shows.

import type { RunbookInfo } from '../../../../shared/model/run.ts';
import type { AppError } from '../../../../shared/errors.ts';
import type { Text } from '../../../../shared/text.ts';
import { sayError, sayText } from '../../../words/words.ts';
import { inFormWords } from './form.ts';

export type FormOfRunbook = Pick<RunbookInfo, 'fields' | 'texts'>;

export function sayAdvice(text: Text, { fields, texts }: FormOfRunbook): string {
  return inFormWords(sayText(text, texts), fields, (label) => sayText(label, texts));
}

export function withAdvice(error: AppError, { fields, texts }: FormOfRunbook) {
  const hint = inFormWords(sayError(error).hint ?? '', fields, (label) => sayText(label, texts));
  return { ...error.toData(), hint, hintText: undefined };
}
