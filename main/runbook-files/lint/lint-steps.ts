// One step of a file: exactly one part, options only where they mean something, conditions that compare one thing in one way.

import type { RunbookInfo } from '../../../shared/model/run.ts';
import { READING_DEFINITIONS } from '../../readings/all-readings.ts';
import { exampleValueForUnit, type KnownReadings } from '../../readings/reading.ts';
import { comparesWords, comparisonOf, convertValue, listOf } from '../conditions.ts';
import type { Wording } from '../../../shared/text.ts';
import { didYouMean, faultIf, finding, inWords, type LintFinding } from './findings.ts';
import {
  OPERATORS,
  STEP_PARTS,
  type Call,
  type Command,
  type Condition,
  type Conditions,
  type FileParameter,
  type FileStep,
  type Http,
  type ReadingCondition,
  type StepPart,
  type Value,
} from '../format.ts';
import type { YamlPath } from '../placed-steps.ts';
import { placeholdersIn } from '../wording.ts';

/** What a call or an offer can name. Null: not known here (a file checked by itself). */
export type KnownRunbooks = ReadonlyMap<string, Pick<RunbookInfo, 'fields'>> | null;

export function lintStep(step: FileStep, path: YamlPath, runbooks: KnownRunbooks): readonly LintFinding[] {
  const all = Object.keys(STEP_PARTS) as StepPart[];
  const [part, second, ...more] = all.filter((name) => step[name] !== undefined);
  const hint = inWords('write-one', { names: quoted(all) });
  if (part === undefined) return [finding(path, 'does-nothing', {}, { hint })];
  if (second === undefined) return [...lintPart(step, path, runbooks), ...lintOptions(step, part, path)];
  const parts = [part, second, ...more].join(', ');
  return [finding([...path, second], 'one-thing', { parts }, { hint, at: 'key' })];
}

function lintPart(
  { check, look, verify, manual, call, http, command }: FileStep,
  path: YamlPath,
  runbooks: KnownRunbooks,
): readonly LintFinding[] {
  if (check !== undefined) return lintReadings(check, [...path, 'check']);
  if (look !== undefined) return look.flatMap((one, index) => lintLook(one, [...path, 'look', index]));
  if (verify !== undefined) return lintVerify(verify, [...path, 'verify']);
  if (manual !== undefined) return lintManual(manual, [...path, 'manual'], runbooks);
  if (call !== undefined) return lintCall(call, [...path, 'call'], runbooks, true);
  if (http !== undefined) return lintHttp(http, [...path, 'http']);
  return command === undefined ? [] : lintCommand(command, [...path, 'command']);
}

function lintLook(look: NonNullable<FileStep['look']>[number], path: YamlPath): readonly LintFinding[] {
  if (typeof look !== 'string') return lintReading(look, path, false);
  return lintReading({ reading: look }, path, false).map((each) => ({ ...each, path }));
}

function lintVerify(verify: NonNullable<FileStep['verify']>, path: YamlPath): readonly LintFinding[] {
  const { reading, all, within: _within, every: _every, ...rest } = verify;
  if (reading !== undefined && all === undefined) return lintReading({ reading, ...rest }, path);
  if (reading === undefined && all !== undefined) return lintReadings(all, [...path, 'all']);
  return [finding(path, 'verify-what')];
}

function lintManual(
  manual: NonNullable<FileStep['manual']>,
  path: YamlPath,
  runbooks: KnownRunbooks,
): readonly LintFinding[] {
  const { answers = [], offers = [] } = manual === true ? {} : manual;
  const values = answers.map((answer) => (typeof answer === 'string' ? answer : answer.value));
  const twice = values.findIndex((value, index) => values.indexOf(value) !== index);
  return [
    ...faultIf(twice >= 0, [...path, 'answers', twice], 'answer-twice', { value: values[twice] ?? '' }),
    ...offers.flatMap((offer, index) => lintCall(offer, [...path, 'offers', index], runbooks, false)),
  ];
}

/** An offer may leave parameters open: a person fills them in. */
function lintCall(call: Call, path: YamlPath, runbooks: KnownRunbooks, whole: boolean): readonly LintFinding[] {
  if (runbooks === null) return [];
  const runbook = runbooks.get(call.runbook);
  if (runbook === undefined) {
    const hint = didYouMean(call.runbook, [...runbooks.keys()]);
    return [finding([...path, 'runbook'], 'no-runbook', { name: call.runbook }, { hint })];
  }
  const names = runbook.fields.map(({ name }) => name);
  const given = Object.keys(call.with ?? {});
  const strangers = given.filter((name) => !names.includes(name));
  const missing = runbook.fields.filter(({ name, required }) => whole && required && !given.includes(name));
  return [
    ...strangers.map((name) => {
      const hint = names.length === 0 ? inWords('takes-none') : didYouMean(name, names);
      return finding(
        [...path, 'with', name],
        'runbook-no-parameter',
        { runbook: call.runbook, name },
        { hint, at: 'key' },
      );
    }),
    ...missing.map(({ name }) => finding(path, 'runbook-needs', { runbook: call.runbook, name })),
  ];
}

function lintHttp(http: Http, path: YamlPath): readonly LintFinding[] {
  const { method, changes, body, contains, repeatable, url } = http;
  const isPost = method === 'POST';
  const isChange = changes === true;
  const at = (name: string): YamlPath => [...path, name];
  const noAddress = placeholdersIn(url).length === 0 && !/^https?:\/\/[^\s@]+$/.test(url);
  return [
    ...faultIf(isPost && !isChange, at('method'), 'post-changes'),
    ...faultIf(isChange && !isPost, at('changes'), 'only-post-changes', {}, { at: 'key' }),
    ...faultIf(body !== undefined && !isPost, at('body'), 'only-post-body', {}, { at: 'key' }),
    ...faultIf(contains !== undefined && method === 'HEAD', at('contains'), 'head-no-body', {}, { at: 'key' }),
    ...faultIf(repeatable !== undefined && !isChange, at('repeatable'), 'repeatable-changes', {}, { at: 'key' }),
    ...faultIf(noAddress, at('url'), 'no-address'),
    ...lintPolling(http, path),
  ];
}

/** On any system, because a file may be checked on one and run on another. */
const ABSOLUTE_PATH = /^(?:\/|[A-Za-z]:[\\/]|\\\\)/;

/** A space may be part of a full path, as in `C:\Program Files\nginx\nginx.exe` or a program inside a macOS app. */
function hasArguments(program: string): boolean {
  if (!ABSOLUTE_PATH.test(program)) return /\s/.test(program);
  const isOneName = /\.exe$|\.app\/Contents\//i.test(program) || !/\s[^\\/]*$/.test(program);
  return !isOneName || /\s[-/]|\.exe\s/i.test(program);
}

function lintCommand(command: Command, path: YamlPath): readonly LintFinding[] {
  const { argv, changes, cwd, 'done-when': doneWhen } = command;
  const program = argv[0]!;
  const at = [...path, 'argv', 0];
  const isFixed = placeholdersIn(program).length === 0;
  return [
    ...faultIf(!isFixed, at, 'fixed-program'),
    ...faultIf(hasArguments(program), at, 'arguments-apart'),
    ...faultIf(cwd !== undefined && !ABSOLUTE_PATH.test(cwd), [...path, 'cwd'], 'absolute-folder'),
    ...(['repeatable', 'done-when'] as const).flatMap((name) => {
      const isWrong = command[name] !== undefined && !changes;
      return faultIf(isWrong, [...path, name], 'for-changing-commands', { name }, { at: 'key' });
    }),
    ...(doneWhen === undefined ? [] : lintReadings(doneWhen, [...path, 'done-when'])),
    ...lintPolling(command, path),
  ];
}

function lintPolling({ within, every, changes }: Pick<Http, 'within' | 'every' | 'changes'>, path: YamlPath) {
  if (within !== undefined && changes === true) {
    return [finding([...path, 'within'], 'not-again', {}, { at: 'key' })];
  }
  const isEndless = every !== undefined && within === undefined;
  return faultIf(isEndless, [...path, 'every'], 'every-needs-within', {}, { at: 'key' });
}

function lintOptions({ http, command, retry, report, limit }: FileStep, part: StepPart, path: YamlPath) {
  const repeatable =
    (command !== undefined && command.within === undefined && (!command.changes || command.repeatable === true)) ||
    (http?.changes === true && http.repeatable === true);
  const canReport = part === 'check' || (http !== undefined && http.within === undefined && http.changes !== true);
  const hasNoLimit = limit !== undefined && (part === 'call' || part === 'manual');
  return [
    ...faultIf(retry !== undefined && !repeatable, [...path, 'retry'], 'retry-what', {}, { at: 'key' }),
    ...faultIf(report !== undefined && !canReport, [...path, 'report'], 'report-what', {}, { at: 'key' }),
    ...faultIf(hasNoLimit, [...path, 'limit'], 'no-limit', { part }, { at: 'key' }),
  ];
}

interface ConditionScope {
  readonly parameters: ReadonlyMap<string, FileParameter>;
  /** Answers that can have been given by then: step id → values. */
  readonly answers: ReadonlyMap<string, readonly string[]>;
}

/** `when`: readings, parameters and answers. */
export function lintConditions(conditions: Conditions, path: YamlPath, scope: ConditionScope): readonly LintFinding[] {
  return listOf(conditions).flatMap((condition, index) =>
    lintCondition(condition, Array.isArray(conditions) ? [...path, index] : path, scope),
  );
}

function lintCondition(
  condition: Condition,
  path: YamlPath,
  { parameters, answers }: ConditionScope,
): readonly LintFinding[] {
  const { reading, parameter, answer } = condition;
  const subjects = [reading, parameter, answer].filter((name) => name !== undefined);
  if (subjects.length !== 1) return [finding(path, 'about-one')];
  if (reading !== undefined) return lintReading({ ...condition, reading }, path);
  const compared = lintComparison(condition, path);
  if (compared.length > 0) return compared;
  const { operator, value } = comparisonOf(condition)!;
  const at = [...path, operator];
  if (parameter !== undefined) {
    const known = parameters.get(parameter);
    if (known === undefined)
      return [
        finding([...path, 'parameter'], 'no-parameter', { name: parameter }, { hint: named(parameter, parameters) }),
      ];
    const choices = known.choices?.map((choice) => (typeof choice === 'string' ? choice : choice.value));
    const stranger = choices && valuesOf(value).find((one) => one !== '' && !choices.includes(one));
    return stranger === undefined
      ? []
      : [finding(at, 'never-is', { name: parameter, value: stranger }, { hint: didYouMean(stranger, choices!) })];
  }
  const given = answers.get(answer!);
  if (given === undefined)
    return [finding([...path, 'answer'], 'no-earlier-answer', { name: answer! }, { hint: named(answer!, answers) })];
  if (!comparesWords(operator))
    return [finding(at, 'answers-are-words', {}, { hint: inWords('for-words'), at: 'key' })];
  const stranger = valuesOf(value).find((one) => !given.includes(one));
  return stranger === undefined
    ? []
    : [finding(at, 'never-answered', { name: answer!, value: stranger }, { hint: didYouMean(stranger, given) })];
}

function lintReadings(
  conditions: ReadingCondition | readonly ReadingCondition[],
  path: YamlPath,
): readonly LintFinding[] {
  if (!Array.isArray(conditions)) return lintReading(conditions as ReadingCondition, path);
  return conditions.flatMap((one: ReadingCondition, index) => lintReading(one, [...path, index]));
}

/** A reading, and what it is compared with. */
export function lintReading(
  condition: ReadingCondition,
  path: YamlPath,
  mustCompare = true,
  known: KnownReadings = READING_DEFINITIONS,
): readonly LintFinding[] {
  const { reading, of } = condition;
  const definition = known.get(reading);
  if (definition === undefined) {
    const hint = didYouMean(reading, [...known.keys()]);
    return [finding([...path, 'reading'], 'no-reading', { name: reading.slice(0, 60) }, { hint })];
  }
  const needless = definition.of === 'none' && of !== undefined;
  const missing = definition.of === 'needed' && of === undefined;
  const found = [
    ...faultIf(
      needless,
      [...path, 'of'],
      'not-about-nodes',
      { name: reading },
      { hint: inWords('remove-of'), at: 'key' },
    ),
    ...faultIf(missing, path, 'about-one-node', { name: reading, example: "of: '{node}'" }),
    ...(mustCompare ? lintComparison(condition, path) : []),
  ];
  const comparison = mustCompare ? comparisonOf(condition) : null;
  if (comparison === null) return found;
  const { operator, value } = comparison;
  const at = [...path, operator];
  const isNoWord = definition.as === 'text' && !comparesWords(operator);
  // Places are filled in when it is planned.
  const strangers = ((Array.isArray(value) ? value : [value]) as readonly Value[]).filter(
    (one) =>
      !(typeof one === 'string' && placeholdersIn(one).length > 0) && convertValue(one, definition.as) === undefined,
  );
  const hint = inWords('write', { what: exampleValueForUnit(definition.as) });
  return [
    ...found,
    ...faultIf(isNoWord, at, 'is-a-word', { name: reading }, { hint: inWords('for-words'), at: 'key' }),
    ...strangers.map((one) => finding(at, 'cannot-compare', { name: reading, value: String(one) }, { hint })),
  ];
}

function lintComparison(condition: Condition, path: YamlPath): readonly LintFinding[] {
  const used = OPERATORS.filter((name) => condition[name] !== undefined);
  if (used.length === 1) return [];
  const hint = inWords('write-one', { names: quoted(OPERATORS) });
  return [
    used.length === 0
      ? finding(path, 'compares-nothing', {}, { hint })
      : finding(path, 'compares-twice', { names: used.join(', ') }, { hint }),
  ];
}

function valuesOf(value: Value | readonly Value[]): readonly string[] {
  return Array.isArray(value) ? value.map(String) : [String(value)];
}

function quoted(names: readonly string[]): string {
  return names.map((name) => `\`${name}\``).join(', ');
}

function named(written: string, known: ReadonlyMap<string, unknown>): Wording {
  return known.size === 0 ? inWords('there-are-none') : didYouMean(written, [...known.keys()]);
}
