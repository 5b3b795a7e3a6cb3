// Conditions of a runbook file: what is said about parameters is decided when planning. What is said about readings and answers
// is kept in the plan, in the reading's own unit, and read and compared while the run goes on.

import { AppError } from '../../shared/errors.ts';
import { UNMET } from '../../shared/unmet.ts';
import { wordsText, type Language, type Wording } from '../../shared/text.ts';
import { READING_DEFINITIONS } from '../readings/all-readings.ts';
import {
  exampleValueForUnit,
  parseQuantity,
  type KnownReadings,
  type ReadingUnit,
  type ReadingValue,
} from '../readings/reading.ts';
import type { Reading, RunbookContext } from '../runbook/runbook.ts';
import {
  OPERATORS,
  type Condition,
  type Conditions,
  type Operator,
  type ReadingCondition,
  type Value,
} from './format.ts';
import type { LoopRound } from './placed-steps.ts';
import type { ConditionData, ReadingTest, TestValue } from './plan-data.ts';
import { fillTemplate, type TemplateValues } from './wording.ts';
import { appError, errorWording } from '../kit/app-error.ts';
import { testWords } from './test-words.ts';
import { parseNumber } from '../../shared/input/numbers.ts';

/** The one comparison that stands in a condition. */
export function comparisonOf(condition: { readonly [Name in Operator]?: Value | readonly Value[] | undefined }): {
  readonly operator: Operator;
  readonly value: Value | readonly Value[];
} | null {
  const operator = OPERATORS.find((name) => condition[name] !== undefined);
  return operator === undefined ? null : { operator, value: condition[operator]! };
}

export function listOf(conditions: Conditions): readonly Condition[] {
  return Array.isArray(conditions) ? conditions : [conditions as Condition];
}

/** False where a condition on a parameter does not hold; others are asked when the run comes to them. */
export function parameterHolds(conditions: Conditions, parameters: TemplateValues): boolean {
  return listOf(conditions).every((condition) => {
    const comparison = comparisonOf(condition);
    if (condition.parameter === undefined || comparison === null) return true;
    const given = Object.hasOwn(parameters, condition.parameter) ? parameters[condition.parameter]! : '';
    const { operator, value } = comparison;
    if (!comparesWords(operator))
      return compare(parseNumber(given) ?? Number.NaN, operator, parseNumber(String(value)) ?? Number.NaN);
    return compare(given, operator, Array.isArray(value) ? value.map(String) : String(value));
  });
}

/** The other comparisons are for numbers. */
export function comparesWords(operator: Operator): boolean {
  return operator === 'is' || operator === 'is-not' || operator === 'one-of';
}

/** What is left to be asked while it runs. */
export function conditionData(conditions: Conditions, round: LoopRound): readonly ConditionData[] {
  return listOf(conditions).flatMap((condition): readonly ConditionData[] => {
    if (condition.reading !== undefined)
      return [readingTest({ ...condition, reading: condition.reading }, round.values)];
    const comparison = comparisonOf(condition);
    if (condition.answer === undefined || comparison === null) return [];
    const answer = round.ids.has(condition.answer) ? condition.answer + round.suffix : condition.answer;
    const value = Array.isArray(comparison.value) ? comparison.value.map(String) : String(comparison.value);
    return [{ answer, operator: comparison.operator, value }];
  });
}

/** Throws `bad_request` where a filled-in value is none of the reading's unit. */
export function readingTest(
  condition: ReadingCondition,
  values: TemplateValues,
  known: KnownReadings = READING_DEFINITIONS,
): ReadingTest {
  const unit = known.get(condition.reading)?.as ?? 'text';
  const comparison = comparisonOf(condition);
  const of = condition.of === undefined ? null : fillTemplate(condition.of, values);
  if (comparison === null) return { reading: condition.reading, of, operator: null, value: null };
  const { operator, value } = comparison;
  const convert = (one: Value): TestValue => {
    const written = typeof one === 'string' ? fillTemplate(one, values) : one;
    const converted = convertValue(written, unit);
    if (converted !== undefined) return converted;
    throw appError('bad_request', 'runbook-files.cannot-compared-with', {
      reading: condition.reading,
      written: String(written),
      exampleOf: exampleValueForUnit(unit),
    });
  };
  return {
    reading: condition.reading,
    of,
    operator,
    value: Array.isArray(value) ? (value as readonly Value[]).map(convert) : convert(value as Value),
  };
}

/** Undefined where it is not a value of that unit. */
export function convertValue(value: Value, unit: ReadingUnit): TestValue | undefined {
  return unit === 'text' ? String(value) : parseQuantity(value, unit);
}

/**
 * All tests at once, each on a line of its own. Of several, those that do not hold are marked; for a single one the step's own mark
 * says it. `report`: the run goes on, whatever the tests say, so a single one is marked as well.
 */
export async function readTests(
  tests: readonly ReadingTest[],
  context: RunbookContext,
  report: boolean,
): Promise<Reading> {
  const results = await Promise.all(tests.map((test) => readTest(test, context)));
  const line = (language: Language): string =>
    results
      .map(({ ok, words }) => `${ok || (results.length === 1 && !report) ? '' : UNMET}${words[language]}`)
      .join('\n');
  return { ok: report || results.every(({ ok }) => ok), text: wordsText({ en: line('en'), ar: line('ar') }) };
}

/** True if the condition holds now. What is not known does not hold. */
export async function conditionHolds(
  condition: ConditionData,
  context: RunbookContext,
  answerOf: (stepId: string) => string | null,
): Promise<boolean> {
  if ('reading' in condition) return (await readTest(condition, context)).ok;
  return compare(answerOf(condition.answer), condition.operator, condition.value);
}

async function readTest(test: ReadingTest, context: RunbookContext): Promise<{ ok: boolean; words: Wording }> {
  const definition = READING_DEFINITIONS.get(test.reading);
  if (definition === undefined) {
    throw appError('unsupported', 'runbook-files.version-console-no-reading', { reading: test.reading });
  }
  const found = await readSafely(() => definition.read(context, test.of));
  const ok = test.operator === null || compare(found.value, test.operator, test.value);
  return { ok, words: testWords(test, definition, found, ok) };
}

/** A server that cannot be read is an answer as well: nothing is known. Bugs pass through. */
export async function readSafely(read: () => Promise<ReadingValue>): Promise<ReadingValue> {
  try {
    return await read();
  } catch (error) {
    if (!(error instanceof AppError) || error.code === 'cancelled' || error.code === 'internal') throw error;
    return { value: null, why: errorWording(error) };
  }
}

export function compare(value: TestValue | null, operator: Operator, wanted: ReadingTest['value']): boolean {
  if (value === null || wanted === null) return false;
  if (typeof wanted === 'object') return operator === 'one-of' && wanted.some((one) => same(value, one));
  switch (operator) {
    case 'above':
      return value > wanted;
    case 'below':
      return value < wanted;
    case 'at-least':
      return value >= wanted;
    case 'at-most':
      return value <= wanted;
    case 'is':
      return same(value, wanted);
    case 'is-not':
      return !same(value, wanted);
    case 'one-of':
      return false;
  }
}

function same(a: TestValue, b: TestValue): boolean {
  return typeof a === 'number' && typeof b === 'number' ? a === b : String(a) === String(b);
}
