// The engine's advice is written for the command line too. This finds its commands and runbook ids, so that the window can link to their screens. Pure.

import { href } from '../../route.ts';

const PLACES = {
  fleet: href('fleet'),
  lag: href('lag'),
  logs: href('recorder'),
  backups: href('backups'),
  runs: href('runs'),
  move: href('move'),
  schedule: href('schedules'),
  audit: href('audit'),
  approval: href('approvals'),
  queries: href('mongo', undefined, { tab: 'queries' }),
  operations: href('mongo', undefined, { tab: 'queries', show: 'operations' }),
  collections: href('mongo', undefined, { tab: 'data' }),
  slowlog: href('redis', undefined, { tab: 'slowlog' }),
  sentinels: href('redis', undefined, { tab: 'sentinel' }),
  masks: href('compare', 'masks'),
  'config-diff': href('redis', undefined, { tab: 'settings' }),
  'cache-advice': href('cache', undefined, { tab: 'advice' }),
  'class-lab': href('school', undefined, { tab: 'lab' }),
};

export type AdviceLink = { readonly href: string } & (
  | { readonly place: keyof typeof PLACES; readonly command?: string }
  | { readonly runbookId: string }
);

/** A command in backticks, a command that ends its line, or a runbook's id with its parameters. */
const MENTION =
  /(`marsad [^`]+`|marsad [a-z](?:(?!\. )[ -~\u2066-\u2069])*$|(?<![\w./-])[a-z]+\.[a-z-]+(?![\w/-]|\.\w)(?: \w+=[\w\u2066-\u2069-]+)*)/m;

/** A screen's name cannot follow these words, so the link keeps the command as its text. */
const INTRODUCES_COMMAND = /(?:\b(?:run|with|command[^.:]*)|(?:نفّذ|الأمر)[^.:]*):?[ \u2066]*$/i;

/** No screen does what these do: a service of the system, work on another machine, a file. */
const TERMINAL_ONLY = /continuous run|schedule run|audit accept|--on\b|--log\b|--out\b|"|'\\'/;

export function linkOfCommand(command: string, isRunbook: (id: string) => boolean): AdviceLink | undefined {
  if (TERMINAL_ONLY.test(command)) return undefined;
  const [first = '', ...rest] = command
    .replaceAll(/[`\u2066-\u2069]/g, '')
    .replace(/^marsad (?:run|plan) /, '')
    .match(/(?:'[^']*'|\S)+/g)!
    .map((word) => word.replaceAll("'", ''));
  if (isRunbook(first)) {
    const parameters = rest.map((word) => word.split(/=(.*)/, 2)).filter((pair) => pair.length === 2);
    return { runbookId: first, href: href('runbooks', first, Object.fromEntries(parameters)) };
  }
  const place = (Object.keys(PLACES) as (keyof typeof PLACES)[]).find((name) => first === 'marsad' && name === rest[0]);
  // The rules belong to the source, and the advice is read on the target.
  const from = place === 'masks' && rest.includes('--profile') && rest[rest.indexOf('--profile') + 1];
  if (from) return { place, href: href('compare', 'masks', { from }) };
  const runId = ['ways', 'conflicts'].includes(rest[1] ?? '') ? rest[2] : undefined;
  return place && (runId ? { place: 'runs', href: href('runs', runId) } : { place, href: PLACES[place] });
}

export const mayMentionCommand = (text: string): boolean => MENTION.test(text);

export function splitAdvice(text: string, isRunbook: (id: string) => boolean): readonly (string | AdviceLink)[] {
  return text.split(MENTION).map((part, position, parts) => {
    const link = position % 2 === 1 && linkOfCommand(part, isRunbook);
    if (!link) return part;
    const isCommand = 'place' in link && INTRODUCES_COMMAND.test(parts[position - 1]!);
    return isCommand ? { ...link, command: part.replaceAll('`', '') } : link;
  });
}
