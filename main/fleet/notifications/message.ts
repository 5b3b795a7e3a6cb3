// Puts a result into a message: the same facts as a mail, a notification of the desktop, and a JSON document. A message is bounded in size
// and holds nothing that the run's summary does not: no command, no value from a server, no secret.

import type { ErrorData } from '../../../shared/errors.ts';
import type { ScheduleOutcome } from '../../../shared/model/schedule.ts';
import { formatDuration, say, text, type Catalogue, type Language, type Text } from '../../../shared/text.ts';
import { localiseError } from '../../kit/app-error.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

/** Everything a message is made of. */
export interface ScheduleResult {
  readonly scheduleName: string;
  readonly runbookId: string;
  /** With its catalogues. */
  readonly runbookTitle: Text;
  readonly texts: Readonly<Partial<Record<Language, Catalogue>>>;
  readonly profileId: string;
  readonly profileName: string;
  readonly timeZone: string;
  readonly outcome: ScheduleOutcome;
  /** What an incomplete run has left out, in its runbook's texts. */
  readonly missing?: readonly Text[];
  /** The JSON of the alert that the result belongs to. */
  readonly alert?: object | undefined;
}

const TEST = 'test';

/** What a test of a channel sends. */
export function exampleScheduleResult(nowMs: number): ScheduleResult {
  const id = TEST;
  return {
    scheduleName: 'Test',
    runbookId: id,
    runbookTitle: text('Marsad: a test'),
    texts: {},
    profileId: id,
    profileName: 'Marsad',
    timeZone: 'UTC',
    outcome: {
      id,
      scheduleId: id,
      dueMs: nowMs,
      claimedMs: nowMs,
      endedMs: nowMs,
      kind: 'by-hand',
      result: 'done',
      skipped: null,
      runId: null,
      missedBefore: 0,
      error: null,
    },
  };
}

const WORDS = { en, ar } as const;

export interface NotificationMessage {
  readonly subject: string;
  /** Lines of plain text. */
  readonly body: string;
}

const MAX_LETTERS = 600;
const MAX_MISSING_PARTS = 5;

export function scheduleResultMessage(result: ScheduleResult, language: Language): NotificationMessage {
  const words = WORDS[language];
  const { outcome, profileName } = result;
  const runbook = cut(say(result.texts[language] ?? result.texts.en ?? {}, result.runbookTitle, language));
  // The message names what is missing, so it need not send the reader to the run.
  const isNamed = outcome.result === 'incomplete' && causeOf(result, language) !== undefined;
  const verdict = isNamed ? words.incomplete : words[`result.${outcome.result}`];
  const error = outcome.error && localiseError(outcome.error, language);
  const lines: (readonly [string, string])[] = [
    [words.runbook, `${runbook} (${result.runbookId})`],
    [words.profile, profileName],
    [words.schedule, result.scheduleName],
    [words.due, timeIn(outcome.dueMs, result.timeZone)],
    [words.verdict, formatScheduleOutcome(outcome, language)],
    ...tookLine(outcome, words.took, language),
    ...(outcome.retry ? [[words.retry, String(outcome.retry)] as const] : []),
    ...(outcome.missedBefore > 0 ? [[words.missed, String(outcome.missedBefore)] as const] : []),
    ...(error
      ? [[words.error, cut(error.message)] as const]
      : missingParts(result, language).map((part) => [words.missing, part] as const)),
    ...(error?.hint === undefined ? [] : [[words.hint, cut(error.hint)] as const]),
    ...(outcome.runId === null ? [] : [[words.run, outcome.runId] as const]),
  ];
  return {
    subject: oneLine(`${verdict}: ${runbook} · ${profileName}`).slice(0, 150),
    body: lines.map(([name, value]) => `${name}: ${oneLine(value)}`).join('\n'),
  };
}

/** The JSON of the webhook. Keys are an interface: scripts rely on them. */
export function scheduleWebhookPayload(result: ScheduleResult): Readonly<Record<string, unknown>> {
  const { outcome } = result;
  return {
    event: outcome.scheduleId === TEST ? 'test' : 'schedule.result',
    // A chat shows nothing but this key.
    text: oneLine([scheduleResultMessage(result, 'en').subject, causeOf(result, 'en')].filter(Boolean).join('. ')),
    schedule: { id: outcome.scheduleId, name: result.scheduleName },
    runbook: { id: result.runbookId, title: cut(say(result.texts.en ?? {}, result.runbookTitle)) },
    profile: { id: result.profileId, name: result.profileName },
    result: outcome.result,
    kind: outcome.kind,
    ...(outcome.retry !== undefined && { retry: outcome.retry }),
    skipped: outcome.skipped,
    missedBefore: outcome.missedBefore,
    due: new Date(outcome.dueMs).toISOString(),
    started: new Date(outcome.claimedMs).toISOString(),
    ended: outcome.endedMs === null ? null : new Date(outcome.endedMs).toISOString(),
    tookMs: outcome.endedMs === null ? null : Math.max(0, outcome.endedMs - outcome.claimedMs),
    runId: outcome.runId,
    error: outcome.error === null ? null : boundedError(outcome.error),
    ...(outcome.result === 'incomplete' && { missing: missingParts(result, 'en') }),
    ...(result.alert && { alert: result.alert }),
  };
}

function causeOf(result: ScheduleResult, language: Language): string | undefined {
  const { error } = result.outcome;
  return error ? cut(localiseError(error, language).message) : missingParts(result, language)[0];
}

function missingParts({ missing = [], texts }: ScheduleResult, language: Language): readonly string[] {
  return missing.slice(0, MAX_MISSING_PARTS).map((part) => cut(say(texts[language] ?? texts.en ?? {}, part, language)));
}

function boundedError({ code, message, hint }: ErrorData): Readonly<Record<string, string | null>> {
  return { code, message: cut(message), hint: hint === undefined ? null : cut(hint) };
}

function tookLine(
  { claimedMs, endedMs, runId }: ScheduleOutcome,
  name: string,
  language: Language,
): (readonly [string, string])[] {
  return endedMs === null || runId === null ? [] : [[name, formatDuration(Math.max(0, endedMs - claimedMs), language)]];
}

function timeIn(ms: number, timeZone: string): string {
  const time = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'short', timeZone }).format(ms);
  return `${time} (${timeZone})`;
}

/** `Done`; `Skipped: no console ran at that time` */
export function formatScheduleOutcome(
  { result, skipped }: Pick<ScheduleOutcome, 'result' | 'skipped'>,
  language: Language,
): string {
  const words = WORDS[language];
  return skipped === null ? words[`result.${result}`] : `${words[`result.${result}`]}: ${words[`skipped.${skipped}`]}`;
}

function cut(text: string): string {
  return text.length <= MAX_LETTERS ? text : `${text.slice(0, MAX_LETTERS - 1)}…`;
}

/** No line of ours may be made by a name that holds a line break, nor a header of a mail. */
export function oneLine(text: string): string {
  // oxlint-disable-next-line no-control-regex
  return text.replace(/[\u0000-\u001f\u007f\u2028\u2029]+/g, ' ');
}
