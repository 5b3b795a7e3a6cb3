// What people read of trouble: a title with the cause, a text with the way out, and the JSON of the webhook.

import type { AlertNotice } from '../../../shared/model/alerting/notification.ts';
import type { FleetEvent, Problem } from '../../../shared/model/health.ts';
import { say, type Language, type Wording, inBothLanguages } from '../../../shared/text.ts';
import { engineTextToWording } from '../../../shared/texts/say-server.ts';
import { findRunbookInfo } from '../../runbook/runbook.ts';
import { shippedRunbookId } from '../../../shared/runbook-id.ts';
import type { RunbookSource } from '../../runbook/runbook.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };
import type { AlertEpisodeMessage } from './episode.ts';

/** The connection that it is about. */
interface Connection {
  readonly id: string;
  readonly name: string;
}

export interface AlertToNotify extends AlertEpisodeMessage {
  /** What people know of and still stands, the worst first. */
  readonly problems: readonly Problem[];
  readonly nowMs: number;
  readonly profile: Connection;
}

export interface AlertNotification {
  readonly notice: AlertNotice;
  /** Its keys are an interface: scripts rely on them. */
  readonly document: object;
}

const WORDS = { en, ar };
const MAX_NAMED = 5;
const WAY_OUT = 'issue.mongo-failover';

function line(key: keyof typeof en, values: Readonly<Record<string, string | number | Wording>>) {
  return (language: Language): string => say(WORDS[language], { key, values }, language);
}

export function buildAlertNotification(about: AlertToNotify, library: RunbookSource): AlertNotification {
  const { news, cause, episode, problems, nowMs, profile } = about;
  const others = problems.filter(({ id }) => id !== cause.id);
  const problem = engineTextToWording(cause.title);
  const overMs = Math.max(...episode.told.map(({ goneMs }) => goneMs ?? nowMs));
  const title = inBothLanguages(line(news, { connection: profile.name, problem, tookMs: overMs - episode.sinceMs }));
  const named = inBothLanguages((language) => {
    const titles = others.slice(0, MAX_NAMED).map((other) => engineTextToWording(other.title)[language]);
    const left = others.length - titles.length;
    return [...titles, ...(left > 0 ? [`+${left}`] : [])].join(language === 'ar' ? '؛ ' : '; ');
  });
  const runbook = cause.runbook && titleOf(library, cause.runbook.id);
  const isOver = news === 'over' || news === 'ended';
  const text = inBothLanguages((language) =>
    [
      ...(news === 'over' ? [line('was', { problem })(language)] : []),
      ...(isOver ? [] : [engineTextToWording(cause.cause)[language]]),
      ...(isOver || runbook === undefined ? [] : [line('runbook', { runbook })(language)]),
      ...(others.length === 0 ? [] : [line(isOver ? 'left' : 'others', { problems: named })(language)]),
    ].join('\n'),
  );
  const id = `${episode.id} ${nowMs} ${news}`; // a second reminder must not take the place of the first
  const notice = { id, atMs: nowMs, health: isOver ? 'healthy' : cause.health, title, text } as const;
  return { notice, document: documentOf(about, notice) };
}

function documentOf({ news, cause, episode, problems, profile }: AlertToNotify, { title, text }: AlertNotice): object {
  const notified = ({ id, health, title: words, sinceMs }: Problem) => ({
    id,
    health,
    title: engineTextToWording(words).en,
    since: new Date(sinceMs).toISOString(),
  });
  return {
    event: `alert.${news}`,
    text: title.en,
    more: text.en,
    profile,
    alert: { id: episode.id, level: episode.level, since: new Date(episode.sinceMs).toISOString() },
    cause: { ...notified(cause), runbook: cause.runbook?.id ?? null },
    problems: problems.map(notified),
  };
}

/** What a server wrote down: a rollback, or a member that can never catch up. */
export function buildEventNotification(
  { id, atMs, health, title: event }: FleetEvent,
  profile: Connection,
  library: RunbookSource,
): AlertNotification {
  const text = inBothLanguages(line('runbook', { runbook: titleOf(library, WAY_OUT) }));
  const title = inBothLanguages(line('logged', { connection: profile.name, event: engineTextToWording(event) }));
  return {
    notice: { id, atMs, health, title, text },
    document: {
      event: 'alert.event',
      text: title.en,
      more: text.en,
      profile,
      runbook: WAY_OUT,
      at: new Date(atMs).toISOString(),
    },
  };
}

function titleOf(library: RunbookSource, id: string): Wording {
  const texts = findRunbookInfo(library, shippedRunbookId(id))?.texts;
  const title = (language: Language): string => say(texts?.[language] ?? texts?.en ?? {}, { key: 'title' }, language);
  return texts === undefined ? { en: id, ar: id } : { en: title('en'), ar: title('ar') };
}
