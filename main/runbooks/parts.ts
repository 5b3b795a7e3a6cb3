// What runbooks share: the loading of their words, the fields of their forms, and common parameters.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { AppError } from '../../shared/errors.ts';
import type { ParameterField } from '../../shared/model/run.ts';
import { text, type Catalogue, type Language } from '../../shared/text.ts';
import type { CheckStep, RunbookContext } from './engine/runbook.ts';
import type { Reading } from '../steps/step.ts';
import { parseDuration } from '../../shared/input/numbers.ts';

/** The words of `folder`, with those of the `lenders` (folders, relative to it) where it has none of its own. */
export function wordsIn(folder: string, ...lenders: readonly string[]): Readonly<Record<Language, Catalogue>> {
  const read = (language: Language): Catalogue =>
    Object.assign(
      {},
      ...[...lenders, '.'].map((place) => JSON.parse(readFileSync(join(folder, place, `${language}.json`), 'utf8'))),
    );
  return { en: read('en'), ar: read('ar') };
}

/** Optional; `hasHelp`: there are words under it. */
export function field(name: string, kind: ParameterField['kind'], hasHelp = true): ParameterField {
  const help = hasHelp ? { help: text(`field.${name}.help`) } : {};
  return { name, label: text(`field.${name}`), ...help, kind, required: false };
}

/** `words`: where the words of its values stand. */
export function choiceField(
  name: string,
  initial: string,
  values: readonly string[],
  { hasHelp = true, words = `choice.${name}` } = {},
): ParameterField {
  const choices = values.map((value) => ({ value, label: text(`${words}.${value}`) }));
  return { ...field(name, 'choice', hasHelp), initial, choices };
}

/** A heading of the form. Its words are under `section.<name>`. */
export function formSection(position: number, name: string): NonNullable<ParameterField['section']> {
  return { position, title: text(`section.${name}`) };
}

/** One check for each function, by its name: `lag` is the check `lag`, titled `check.lag`. */
export function checkStepsByName<Look>(
  looks: Readonly<Record<string, Look>>,
  read: (look: Look, context: RunbookContext) => Promise<Reading>,
): readonly CheckStep[] {
  return Object.entries(looks).map(([id, look]) => ({
    kind: 'check',
    id,
    title: text(`check.${id}`),
    read: (context) => read(look, context),
  }));
}

/** How many of them are a majority. */
export function majorityOf(count: number): number {
  return Math.floor(count / 2) + 1;
}

/** Answers `observe`. A server that is silent now does not prove that nothing happened. */
export async function stepCompletionVerdict(holds: () => Promise<boolean>): Promise<'done' | 'not-done' | 'unknown'> {
  try {
    return (await holds()) ? 'done' : 'not-done';
  } catch (error) {
    if (error instanceof AppError && error.code !== 'internal') return 'unknown';
    throw error;
  }
}

const LONGEST_MS = 10 * 365 * 86_400_000;

export const DurationParameter = z
  .string()
  .transform((written) => parseDuration(written) ?? Number.NaN)
  .refine((ms) => ms >= 1000 && ms <= LONGEST_MS, 'schema.span');

export const DurationUpToFiveMinutes = z
  .string()
  .transform((written) => parseDuration(written) ?? Number.NaN)
  .refine((ms) => ms >= 1000 && ms <= 300_000, 'schema.five-minutes');
