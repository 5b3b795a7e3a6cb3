// The forms that people fill in every day: which fields they show, in which order, and what they begin with. All others are under More options.

import type { RunbookFormValues } from './form.ts';

interface DailyForm {
  readonly shown: readonly string[];
  /** Only the window has these defaults. `asked` is what the address says. */
  initial?(asked: RunbookFormValues): RunbookFormValues;
  /** What follows from the reader's entries, for fields that they left alone. */
  implied?(entered: RunbookFormValues, asked: RunbookFormValues): RunbookFormValues;
}

export const DAILY_FORMS: Readonly<Record<string, DailyForm>> = {
  'backup.take': { shown: ['what', 'store'] },
  'backup.restore': {
    shown: ['set', 'until', 'what', 'collections', 'redisKeys', 'mode', 'redisConflict'],
    initial: (asked) => (asked['until'] || asked['redisUntil'] ? {} : { set: 'newest' }),
    // Ticking a collection must not bring back every deleted Redis key with it.
    implied(entered, asked) {
      const { what = 'usual', redisKeys, redisUntil } = { ...asked, ...entered };
      return entered['collections'] && what === 'usual' && !redisKeys && !redisUntil ? { what: 'mongo' } : {};
    },
  },
  'backup.drill': { shown: ['set'], initial: () => ({ set: 'newest' }) },
  'mongo.failover': { shown: ['successor'] },
  'mongo.reindex': {
    shown: ['namespace', 'index'],
    initial: (asked) => (asked['index'] ? {} : { skipUnguarded: 'true' }),
  },
};
