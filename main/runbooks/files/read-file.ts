// The text of a runbook file, checked: the file, or everything that is wrong with it, with line and column. It reads no
// server and no other file. The text is plain YAML only: no anchors, aliases, tags or several documents, so that nothing can
// grow, recurse or become anything but maps, lists, words and numbers.

import { hash } from 'node:crypto';
import {
  isAlias,
  isMap,
  isPair,
  isScalar,
  isSeq,
  LineCounter,
  parseAllDocuments,
  visit,
  type Node,
  type Pair,
} from 'yaml';
import type { z } from 'zod';
import type { RunbookFileProblem } from '../../../shared/model/runs/runbook-file.ts';
import type { Wording } from '../../../shared/text.ts';
import { lintFinding, lintMessagePart, schemaFindings, type LintFinding } from './lint/findings.ts';
import { RunbookFile } from './format.ts';
import type { KnownRunbooks } from './lint/lint-steps.ts';
import { lintRunbookFile } from './lint/lint.ts';
import type { YamlPath } from './placed-steps.ts';
import { normaliseBomAndNewlines } from '../../../shared/input/decode-text.ts';
import { lineAndColumnAt, type InputParseError, type TextPosition } from '../../../shared/input/fault.ts';
import { MAX_FILE_BYTES } from '../../../shared/input/file-limits.ts';
import { isNestedTooDeeply, checkYamlIndentation, yamlSyntaxFailure } from '../../kit/files/yaml-text.ts';
import { coerceArabicNumerals } from '../../kit/files/arabic-numbers.ts';

/** `line` and `column` count from 1. */
export interface YamlFileProblem extends RunbookFileProblem {}

/** A text whose shape was looked at; names of other runbooks were not yet. */
export interface ParsedRunbookFile {
  /** Null while its shape is wrong. */
  readonly file: RunbookFile | null;
  /** SHA-256 of the text, hex. */
  readonly hash: string;
  readonly problems: readonly YamlFileProblem[];
  /** What the file calls itself, also where it has faults. */
  readonly id: string | null;
  /** What is still wrong when these are the runbooks there are; in the order of the text. */
  lint(runbooks: KnownRunbooks): readonly YamlFileProblem[];
}

/** `refused`: why the file could not be read as text. */
export function parseRunbookFile(source: string, refused?: InputParseError): ParsedRunbookFile {
  const { data, problems, locate } = refused ? failed([faultToFileProblem(refused)]) : parseYaml(source);
  const fileHash = hash('sha256', source);
  const id = idIn(data);
  const none = { file: null, hash: fileHash, id, lint: () => [] };
  if (problems.length > 0) return { ...none, problems };
  const place = ({ path, at, message, hint }: LintFinding): YamlFileProblem => ({
    ...problemAt(locate(path, at), message, hint, whereOf(data, path)),
  });
  coerceArabicNumerals(RunbookFile, data);
  const shape = schemaFindings(RunbookFile, data);
  if (shape.length > 0) return { ...none, problems: byPlace(shape.map(place)) };
  const file = RunbookFile.parse(data);
  return { ...none, file, problems: [], lint: (runbooks) => onePerPlace(lintRunbookFile(file, runbooks).map(place)) };
}

interface ReadRunbookFile extends Omit<ParsedRunbookFile, 'lint'> {}

/** Shape and names at once. Without `runbooks`, what it calls is taken on trust. */
export function readRunbookFile(source: string, runbooks: KnownRunbooks): ReadRunbookFile {
  const { lint, ...parsed } = parseRunbookFile(source);
  if (parsed.file === null) return parsed;
  const problems = lint(runbooks);
  return { ...parsed, problems, file: problems.length === 0 ? parsed.file : null };
}

/** Another kind of file in the same language. `file` is null while it has problems. */
export function parseAndLintYaml<File>(
  source: string,
  schema: z.ZodType<File>,
  lint: (file: File) => readonly LintFinding[],
): { readonly file: File | null; readonly problems: readonly YamlFileProblem[] } {
  const { data, problems, locate } = parseYaml(source);
  if (problems.length > 0) return { file: null, problems };
  coerceArabicNumerals(schema, data);
  const file = schema.safeParse(data).data;
  const found = file === undefined ? schemaFindings(schema, data) : lint(file);
  const placed = found.map(({ path, at, message, hint }) =>
    problemAt(locate(path, at), message, hint, whereOf(data, path)),
  );
  return { file: found.length === 0 ? (file ?? null) : null, problems: byPlace(placed) };
}

/** `Step lag: `, `Step 3: `, or nothing. */
function whereOf(data: unknown, path: YamlPath): Wording | string {
  let at: unknown = data;
  let where: Wording | string = '';
  for (const [index, part] of path.entries()) {
    at =
      typeof at === 'object' && at !== null && Object.hasOwn(at, part)
        ? (at as Record<string, unknown>)[part]
        : undefined;
    if (typeof part !== 'number' || path[index - 1] !== 'steps') continue;
    if (typeof at === 'object' && at !== null && ('phase' in at || 'for-each' in at)) continue;
    const id = typeof at === 'object' && at !== null && 'id' in at && typeof at.id === 'string' ? at.id : null;
    where = lintMessagePart('at-step', { step: id !== null && /^[\w.-]{1,60}$/.test(id) ? id : part + 1 });
  }
  return where;
}

function idIn(data: unknown): string | null {
  const id =
    typeof data === 'object' && data !== null && Object.hasOwn(data, 'runbook')
      ? (data as { runbook: unknown }).runbook
      : null;
  return typeof id === 'string' && RunbookFile.shape.runbook.safeParse(id).success ? id : null;
}

const MAX_DEPTH = 24;
const MAX_NODES = 20_000;
const MAX_PROBLEMS = 50;
const FORBIDDEN_KEYS = new Set(['__proto__', 'constructor', 'prototype']);

interface ParsedYaml {
  readonly data: unknown;
  readonly problems: readonly YamlFileProblem[];
  /** Where the value at that path stands, or its key; the nearest thing around it where there is no such place. */
  locate(path: YamlPath, at: 'key' | 'value'): TextPosition;
}

const START: TextPosition = { line: 1, column: 1 };

function problemAt(
  place: TextPosition,
  message: Wording,
  hint: Wording | null,
  where: Wording | string = '',
): YamlFileProblem {
  const before = typeof where === 'string' ? where : where.en;
  return {
    ...place,
    message: `${before}${message.en}`,
    hint: hint?.en ?? null,
    text: { key: 'file.fault', values: { where, fault: message } },
    ...(hint && { hintText: { key: 'file.advice', values: { advice: hint } } }),
  };
}

type FaultWords = [key: Parameters<typeof lintFinding>[1], values?: Parameters<typeof lintFinding>[2]];

/** A fault that is found before there is anything to point into. */
export function fileProblemAt(place: TextPosition, ...why: FaultWords): YamlFileProblem {
  const { message, hint } = lintFinding([], ...why);
  return problemAt(place, message, hint);
}

/** A fault of the file's size, encoding or syntax. */
export function faultToFileProblem({ place = START, cause }: InputParseError): YamlFileProblem {
  return problemAt(place, cause, null);
}

function parseYaml(written: string): ParsedYaml {
  const source = normaliseBomAndNewlines(written);
  const refused = refuseText(source);
  if (refused) return failed([refused]);
  const lines = new LineCounter();
  try {
    return parseChecked(source, lines);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error; // the parser's own recursion ran out of stack
    return failed([tooDeep(START)]);
  }
}

function parseChecked(source: string, lines: LineCounter): ParsedYaml {
  if (isNestedTooDeeply(source)) return failed([tooDeep(START)]);
  const placeOf = (offset: number): TextPosition => {
    const { line, col } = lines.linePos(offset);
    return { line: Math.max(1, line), column: Math.max(1, col) };
  };
  const documents = parseAllDocuments(source, {
    lineCounter: lines,
    version: '1.2',
    schema: 'core',
    uniqueKeys: true,
    stringKeys: true,
    prettyErrors: false,
    logLevel: 'silent',
  });
  const [document, second] = Array.isArray(documents) ? documents : [];
  if (document === undefined || document.contents === null) return failed([fileProblemAt(START, 'empty')]);
  const errors = [...document.errors, ...document.warnings].slice(0, MAX_PROBLEMS);
  const found = errors.map((error) => faultToFileProblem(yamlSyntaxFailure(source, [error]).fault));
  if (second !== undefined) found.push(fileProblemAt(placeOf(second.range[0]), 'several'));
  found.push(...refuseNodes(document.contents, placeOf));
  if (found.length > 0) return failed(onePerPlace(found));
  const root = document.contents;
  return {
    data: document.toJS({ maxAliasCount: 0 }),
    problems: [],
    locate: (path, at) => placeOf(offsetOf(root, path, at)),
  };
}

/** In the order of the text, and not too many. */
function byPlace<Problem extends TextPosition>(problems: readonly Problem[]): readonly Problem[] {
  return problems.toSorted((a, b) => a.line - b.line || a.column - b.column).slice(0, MAX_PROBLEMS);
}

/** One at each place: what is said after that is mostly confusion about the first. */
function onePerPlace<Problem extends TextPosition>(problems: readonly Problem[]): readonly Problem[] {
  const sorted = byPlace(problems);
  return sorted.filter(
    ({ line, column }, index) => sorted[index - 1]?.line !== line || sorted[index - 1]?.column !== column,
  );
}

function failed(problems: readonly YamlFileProblem[]): ParsedYaml {
  return { data: undefined, problems, locate: () => START };
}

function tooDeep(place: TextPosition): YamlFileProblem {
  return fileProblemAt(place, 'too-deep', { most: MAX_DEPTH });
}

function refuseText(source: string): YamlFileProblem | null {
  const maxBytes = MAX_FILE_BYTES.runbook;
  if (Buffer.byteLength(source) > maxBytes) return fileProblemAt(START, 'file-too-large', { maxBytes });
  const indented = checkYamlIndentation(source);
  if (indented) return faultToFileProblem(indented.fault);
  // eslint-disable-next-line no-control-regex
  const strange = /[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f\u0080-\u009f\ufffe\uffff]/u.exec(source);
  if (strange === null) return null;
  const code = strange[0].codePointAt(0)!.toString(16).padStart(4, '0');
  return fileProblemAt(lineAndColumnAt(source, strange.index), 'control-character', {
    code: `U+${code.toUpperCase()}`,
  });
}

function refuseNodes(root: Node, placeOf: (offset: number) => TextPosition): readonly YamlFileProblem[] {
  const problems: YamlFileProblem[] = [];
  let count = 0;
  const refuse = (node: Node, ...why: FaultWords): void => {
    problems.push(fileProblemAt(placeOf(node.range?.[0] ?? 0), ...why));
  };
  visit(root, (_key, node, ancestors) => {
    count += 1;
    if (count > MAX_NODES || problems.length >= 20) return visit.BREAK;
    if (isPair(node)) {
      if (isScalar(node.key) && FORBIDDEN_KEYS.has(String(node.key.value)))
        refuse(node.key, 'bad-name', { name: String(node.key.value) });
      return undefined;
    }
    const plain = node as Node | null;
    if (plain === null) return undefined;
    if (isAlias(plain)) refuse(plain, 'alias');
    else if ('anchor' in plain && plain.anchor) refuse(plain, 'anchor');
    else if (plain.tag !== undefined && /^!/.test(plain.tag)) refuse(plain, 'tag');
    else if (ancestors.length > MAX_DEPTH * 2) {
      problems.push(tooDeep(placeOf(plain.range?.[0] ?? 0)));
      return visit.BREAK;
    }
    return undefined;
  });
  if (count > MAX_NODES) problems.push(fileProblemAt(START, 'too-many-parts', { most: MAX_NODES }));
  return problems;
}

function offsetOf(root: Node, path: YamlPath, at: 'key' | 'value'): number {
  let node: Node | null = root;
  let offset = root.range?.[0] ?? 0;
  for (const [index, part] of path.entries()) {
    const isLast = index === path.length - 1;
    if (isMap(node)) {
      const pair: Pair | undefined = node.items.find(({ key }) => isScalar(key) && key.value === String(part));
      if (pair === undefined) return offset;
      const key = pair.key as Node;
      const value = pair.value as Node | null;
      offset = (isLast && at === 'key' ? key.range?.[0] : (value?.range?.[0] ?? key.range?.[0])) ?? offset;
      node = value;
    } else if (isSeq(node) && typeof part === 'number') {
      const item = node.items[part] as Node | undefined;
      if (item === undefined) return offset;
      offset = item.range?.[0] ?? offset;
      node = item;
    } else return offset;
  }
  return offset;
}
