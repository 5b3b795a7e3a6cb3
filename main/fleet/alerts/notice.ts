// Words the notification of an alert: a headline with its cause, a text with the value and what helps, and the JSON of the webhook.

import { breachesAlertThreshold, type AlertRule } from '../../../shared/model/alerting/alert.ts';
import type { StoreFreshness } from '../../../shared/model/backup.ts';
import type { AlertNotice } from '../../../shared/model/alerting/notification.ts';
import { type FleetEvent, type Problem, isDataLoss, type CureStep } from '../../../shared/model/health.ts';
import { say, type Language, type Wording, inBothLanguages } from '../../../shared/text.ts';
import { engineTextToWording } from '../../../shared/texts/say-server.ts';
import { ENGLISH_ENGINE_TEXTS, type EngineTextKey } from '../../../shared/texts/texts.ts';
import { findRunbook, shippedRunbookId } from '../../../shared/runbook-id.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };
import type { AlertEpisode, AlertEpisodeMessage } from './episode.ts';
import type { KnownRunbooks } from './known-runs.ts';

/** The connection that it is about. */
interface Connection {
  readonly id: string;
  readonly name: string;
}

export interface AlertToNotify extends AlertEpisodeMessage {
  /** The alert's unresolved problems, the worst first. At an end, those of the connection's other alerts, too. */
  readonly problems: readonly Problem[];
  /** What the board advises for it now. */
  readonly steps?: readonly CureStep[];
  /** False if this is the alert's last notification. */
  readonly isOpen: boolean;
  /** The cause is the loss of a server that is no longer in the topology. */
  readonly isUnlisted: boolean;
  /** The cause is about a store or a schedule that was removed or switched off. */
  readonly isRemoved?: boolean;
  /** The user's rules for this connection, as they are now. */
  readonly rules: readonly AlertRule[];
  /** Whom to call. Empty unless the alert has escalated. */
  readonly contacts: readonly string[];
  /** The stores that the alert is about, as they are now. */
  readonly stores?: readonly StoreFreshness[];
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

function line(key: keyof typeof en, values: Readonly<Record<string, string | number | Wording>>) {
  return (language: Language): string => say(WORDS[language], { key, values }, language);
}

export function buildAlertNotification(about: AlertToNotify, library: KnownRunbooks): AlertNotification {
  const { news, cause, episode, problems, contacts, isOpen, nowMs, profile } = about;
  const others = problems.filter(({ id }) => id !== cause.id);
  const problem = engineTextToWording(cause.title);
  const overMs = Math.max(...episode.told.map(({ goneMs }) => goneMs ?? nowMs));
  const isOver = news === 'over' || news === 'ended';
  const usual = isOpen ? (news === 'also' ? 'began' : news) : 'over';
  const closed = isDataLoss(cause)
    ? 'loss-closed'
    : about.isUnlisted
      ? 'unlisted'
      : isRuleWithdrawn(cause, about.rules) && 'withdrawn';
  const headline = (isOver && (about.isRemoved ? 'removed' : closed)) || usual;
  const title = inBothLanguages(
    line(headline, { connection: profile.name, problem, tookMs: Math.max(0, overMs - episode.sinceMs) }),
  );
  const named = inBothLanguages((language) => {
    const titles = others.slice(0, MAX_NAMED).map((other) => engineTextToWording(other.title)[language]);
    const left = others.length - titles.length;
    return [...titles, ...(left > 0 ? [`+${left}`] : [])].join(language === 'ar' ? '؛ ' : '; ');
  });
  const text = inBothLanguages((language) =>
    [
      ...(about.stores ?? []).flatMap((store) => (isOver || news === 'still' ? storeLines(store, language) : [])),
      ...(news === 'over' ? [line('none-left', {})(language)] : []),
      ...(isOver
        ? []
        : [
            ...[cause.cause, ...(cause.clues ?? [])].map((words) => engineTextToWording(words)[language]),
            ...limitLines(cause, language),
          ]),
      ...(isOver ? [] : contacts.map((contact) => line('call', { contact })(language))),
      ...(isOver ? [] : adviceLines(about.steps ?? [], library, language)),
      ...(others.length === 0 ? [] : [line(isOver ? 'left' : 'others', { problems: named })(language)]),
    ].join('\n'),
  );
  const id = `${episode.id} ${nowMs} ${news}`; // a second reminder must not take the place of the first
  const notice = { id, atMs: nowMs, health: isOver ? 'healthy' : cause.health, title, text } as const;
  return { notice, document: documentOf(about, notice) };
}

function storeLines({ id: store, lost = [], awaits }: StoreFreshness, language: Language): readonly string[] {
  return [
    ...(lost.length > 0 ? [line('hole', { store, count: lost.length, first: lost[0]!, last: lost.at(-1)! })] : []),
    ...(awaits ? [line('awaits', { store, count: awaits })] : []),
  ].map((words) => words(language));
}

/** The rule that raised the problem is gone, or allows its value now. So the end of the alert says nothing about that value. */
function isRuleWithdrawn({ kind, subject, measured }: Problem, rules: readonly AlertRule[]): boolean {
  if (!kind.endsWith('.own-rule')) return false;
  const rule = rules.find((each) => each.id === subject.id);
  if (rule === undefined) return true;
  return measured !== undefined && rule.limit !== measured.limit && !breachesAlertThreshold(rule, measured.value);
}

/** For a problem whose own words do not give its limit. */
function limitLines({ cause, measured }: Problem, language: Language): readonly string[] {
  if (measured === undefined || /\{(?:limit|goal)\b/.test(ENGLISH_ENGINE_TEXTS[cause.key as EngineTextKey])) return [];
  const worded = (value: number): Wording => engineTextToWording({ key: `value.${measured.as}`, values: { value } });
  return [line('measured', { value: worded(measured.value), limit: worded(measured.limit) })(language)];
}

function documentOf(
  { news, cause, episode, problems, contacts, isOpen, profile, steps = [], stores = [] }: AlertToNotify,
  { title, text }: AlertNotice,
): object {
  const notified = ({ id, health, title: words, sinceMs }: Problem) => ({
    id,
    health,
    title: engineTextToWording(words).en,
    since: new Date(sinceMs).toISOString(),
  });
  const holes = stores.flatMap(({ id: store, lost }) => (lost ? { store, lost } : []));
  return {
    event: `alert.${news}`,
    text: title.en,
    more: text.en,
    profile,
    alert: alertDocumentOf(episode, isOpen, contacts),
    cause: {
      ...notified(cause),
      runbook: suggestedRunbookOf(steps) ?? null,
      value: cause.measured?.value ?? null,
      limit: cause.measured?.limit ?? null,
    },
    problems: problems.map(notified),
    ...(holes.length > 0 && { holes }),
  };
}

export function alertDocumentOf(episode: AlertEpisode, isOpen: boolean, contacts: readonly string[]): object {
  return {
    id: episode.id,
    level: episode.level,
    since: new Date(episode.sinceMs).toISOString(),
    status: isOpen ? 'firing' : 'resolved',
    escalated: episode.isEscalated,
    contacts,
  };
}

/** What a server wrote down: a rollback, or a member that can never catch up. */
export function buildEventNotification(
  { id, atMs, health, title: event }: FleetEvent,
  profile: Connection,
  steps: readonly CureStep[],
  library: KnownRunbooks,
): AlertNotification {
  const text = inBothLanguages(
    (language) => adviceLines(steps, library, language).join('\n') || line('see-board', {})(language),
  );
  const title = inBothLanguages(line('logged', { connection: profile.name, event: engineTextToWording(event) }));
  return {
    notice: { id, atMs, health, title, text },
    document: {
      event: 'alert.event',
      text: title.en,
      more: text.en,
      profile,
      runbook: suggestedRunbookOf(steps) ?? null,
      at: new Date(atMs).toISOString(),
    },
  };
}

/** An alternative may lose data, and a notification has no room to say when it applies. */
function suggestedRunbookOf(steps: readonly CureStep[]): string | undefined {
  return steps.find(({ runbook, isAlternative, isGuide }) => runbook && (isGuide || !isAlternative))?.runbook?.id;
}

function adviceLines(steps: readonly CureStep[], library: KnownRunbooks, language: Language): readonly string[] {
  const [[first], id] = [steps, suggestedRunbookOf(steps)];
  return [
    ...(first && !first.isGuide && !first.isAlternative
      ? [line('step', { step: engineTextToWording(first.text) })]
      : []),
    ...(id ? [line('runbook', { runbook: titleOf(library, id) })] : []),
  ].map((words) => words(language));
}

function titleOf(library: KnownRunbooks, id: string): Wording {
  const texts = findRunbook(library.infos(), shippedRunbookId(id))?.texts;
  const title = (language: Language): string => say(texts?.[language] ?? texts?.en ?? {}, { key: 'title' }, language);
  return texts === undefined ? { en: id, ar: id } : { en: title('en'), ar: title('ar') };
}
