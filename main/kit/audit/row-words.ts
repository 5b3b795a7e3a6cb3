// The words in which the engine gives an entry of the audit log: for the terminal, exports, reports and the search.

import type { AuditEntry } from '../../../shared/model/audit.ts';
import type { RunbookInfo } from '../../../shared/model/run.ts';
import { say, type Language } from '../../../shared/text.ts';
import viewsAr from '../../../shared/views/ar.json' with { type: 'json' };
import {
  auditChoices,
  auditResult,
  auditSentence,
  joinAuditChoices,
  type AuditWords,
} from '../../../shared/views/audit/sentences.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import { labNameKey } from '../../../shared/views/connections.ts';
import viewsEn from '../../../shared/views/en.json' with { type: 'json' };
import type { ShownAuditText } from './search.ts';

const VIEWS = { en: viewsEn, ar: viewsAr } as const;
const LANGUAGES = ['en', 'ar'] as const;

export function auditWordsIn(language: Language, runbooks: readonly RunbookInfo[], subject: string): AuditWords {
  return {
    runbook: runbooks.find(({ id }) => id === subject),
    say: (text, runbook) =>
      say(runbook ? (runbook.texts[language] ?? runbook.texts.en) : VIEWS[language], text, language),
  };
}

/** What the rows of the screen show, in both languages. */
export function shownAuditText(
  runbooks: readonly RunbookInfo[],
  profiles: readonly Pick<Profile, 'id' | 'name'>[],
): ShownAuditText {
  const connections = Object.fromEntries(
    profiles.map((profile) => {
      const key = labNameKey(profile);
      return [profile.id, key ? `${profile.name} ${say(viewsAr, { key }, 'ar')}` : profile.name];
    }),
  );
  const times = ['en-GB', 'ar-u-nu-latn'].map(
    (locale) =>
      new Intl.DateTimeFormat(locale, {
        day: 'numeric',
        month: 'short',
        hour: '2-digit',
        minute: '2-digit',
        hourCycle: 'h23',
      }),
  );
  const months = Array.from({ length: 12 }, (_, month) => times.map((time) => time.format(Date.UTC(2000, month, 15))));
  const monthNames = months.flat().join('\n').toLowerCase();
  const vocabulary = [
    ...LANGUAGES.flatMap((language) => [
      ...Object.entries(VIEWS[language]).flatMap(([key, line]) => (key.startsWith('audit.') ? [line] : [])),
      ...runbooks.flatMap((runbook) => {
        const { say: tell } = auditWordsIn(language, runbooks, runbook.id);
        const labels = runbook.fields.flatMap(({ label, choices = [] }) => [
          label,
          ...choices.map((each) => each.label),
        ]);
        return [{ key: 'title' }, ...labels].map((label) => tell(label, runbook));
      }),
    ]),
    ...Object.values(connections),
    monthNames,
  ]
    .join('\n')
    .toLowerCase();
  const rowOf = (entry: AuditEntry): readonly string[] =>
    LANGUAGES.flatMap((language) => {
      const words = auditWordsIn(language, runbooks, entry.subject);
      return [
        auditSentence(entry, connections[entry.target] ?? entry.target, words),
        joinAuditChoices(auditChoices(entry, words)),
        auditResult(entry.result, words.say),
      ];
    });
  const isTime = (word: string): boolean => /\d/.test(word) || monthNames.includes(word);
  /** A long log says the same few things many times. */
  const rows = new Map<string, string>();
  return {
    mayShow: (word) => vocabulary.includes(word) || /^\d\d?(?::\d\d)?$/.test(word),
    of(entry, words) {
      const { action, who, console, changedHash, subject, target, about, result, at } = entry;
      const key = JSON.stringify([action, who, console?.machine, changedHash, subject, target, about, result]);
      if (!rows.has(key)) rows.set(key, rowOf(entry).join('\n'));
      const dates = words.some(isTime) ? times.map((time) => time.format(Date.parse(at) || 0)) : [];
      return [rows.get(key), ...dates].join('\n');
    },
  };
}
