// An entry of the audit log in words, for the feed and its PDF.

import { formatAuditDetail, personAndMachine, type AuditDetail, type AuditEntry } from '../../model/audit.ts';
import type { RunbookInfo } from '../../model/run.ts';
import type { Text } from '../../text.ts';
import { hidePasswordHashes } from '../../input/passwords.ts';
import en from '../en.json' with { type: 'json' };

export interface AuditWords {
  /** The runbook that the entry is about, if it is still installed. */
  readonly runbook: RunbookInfo | undefined;
  /** Says a text of that runbook or, without one, of the views. */
  say(text: Text, runbook?: RunbookInfo): string;
}

/** An action of a later release has no sentence, and is shown as the log names it. */
export function auditSentence(
  { action, who: person, subject, console, changedHash }: AuditEntry,
  connection: string,
  { runbook, say }: AuditWords,
  who = personAndMachine(person, console?.machine),
): string {
  const key = `audit.did.${action}`;
  const values = { who, action, connection, subject: runbook ? say({ key: 'title' }, runbook) : subject };
  const sentence = say({ key: Object.hasOwn(en, key) ? key : 'audit.did.other', values });
  return changedHash === undefined ? sentence : say({ key: 'audit.changed', values: { sentence } });
}

/** Results are the log's own words, such as `blocked: why`. One that is not known here stays as it is. */
export function auditResult(result: string, say: AuditWords['say']): string {
  const [first = ''] = result.split(':', 1);
  const key = `audit.result.${first}`;
  return Object.hasOwn(en, key) ? say({ key }) + result.slice(first.length) : result;
}

export const isAuditRecord = (detail: AuditDetail | undefined): detail is Readonly<Record<string, AuditDetail>> =>
  typeof detail === 'object' && detail !== null && !Array.isArray(detail);

/** What was chosen for a run, by the labels of its form. Defaults are left out. */
export function auditChoices(
  { about }: AuditEntry,
  { runbook, say }: AuditWords,
): readonly (readonly [label: string, value: string])[] {
  if (runbook === undefined || !isAuditRecord(about)) return [];
  return runbook.fields.flatMap(({ name, kind, label, choices, initial = '' }) => {
    // Older releases have recorded them.
    const value = hidePasswordHashes(formatAuditDetail(about[name] ?? ''));
    if (value === '' || value === initial) return [];
    const choice = choices?.find((each) => each.value === value);
    return [
      [
        say(label, runbook),
        choice
          ? say(choice.label, runbook)
          : say({ key: kind === 'backup-set' ? 'audit.backup' : 'value.name', values: { value } }),
      ],
    ];
  });
}

export const joinAuditChoices = (choices: ReturnType<typeof auditChoices>): string =>
  choices.map((each) => each.join(': ')).join(' · ');

/** A state on one line. */
export const auditDetailText = (detail: AuditDetail): string =>
  isAuditRecord(detail)
    ? joinAuditChoices(Object.entries(detail).map(([name, value]) => [name, formatAuditDetail(value)]))
    : formatAuditDetail(detail);
