// Reads schedule.env with Node's parser, which passes over what it does not understand. A password that is lost or cut off would only
// show as a failed login, so each line is checked too.

import { parseEnv } from 'node:util';
import {
  lineAndColumnAt,
  parseFailure,
  type InputParseError,
  type ParseErrorKind,
} from '../../../shared/input/fault.ts';

export interface EnvFile {
  readonly variables: Readonly<Record<string, string | undefined>>;
  readonly faults: readonly InputParseError[];
}

const MAX_FAULTS = 5;

/** One line, or several where a quoted value spans them. Groups: the assignment up to its value, a quoted value, the rest. */
const ENTRY =
  /^([ \t]*(?:export[ \t]+)?[A-Za-z_][\w.-]*[ \t]*=[ \t]*)?((?<==[ \t]*)(?:'[^']*'|"[^"]*"|`[^`]*`))?(.*)$/gm;

export function parseEnvFile(text: string): EnvFile {
  const faults: InputParseError[] = [];
  for (const { 1: assignment = '', 2: quoted = '', 3: rest = '', index } of text.matchAll(ENTRY)) {
    const [kind, offset] = faultIn(assignment, quoted, rest) ?? [];
    if (kind === undefined) continue;
    faults.push(
      parseFailure(kind, {}, lineAndColumnAt(text, index + assignment.length + quoted.length + offset!)).fault,
    );
    if (faults.length === MAX_FAULTS) break;
  }
  return { variables: parseEnv(text), faults };
}

/** The offset counts from the start of `rest`. */
function faultIn(assignment: string, quoted: string, rest: string): readonly [ParseErrorKind, offset: number] | null {
  const isComment = /^\s*(?:#|$)/.test(rest);
  if (assignment === '') return isComment ? null : ['env.no-assignment', 0];
  if (quoted !== '') return isComment ? null : ['env.cut-value', 0];
  if (/^['"`]/.test(rest)) return ['unclosed-quote', 0];
  if (/^[‘’“”]/.test(rest)) return ['env.quotes', 0];
  const hash = rest.indexOf('#');
  const before = hash === 0 ? assignment.at(-1)! : rest.charAt(hash - 1);
  return /\S/.test(before) ? ['env.cut-value', hash] : null;
}
