// One normal form for the rules of an ACL user, so that two spellings of the same rules are equal: servers of different versions order and
// write them differently, and people write `allkeys` for `~*`.

/** Without `on` and `off`, and without anything about passwords. `(…)` is one word. */
export function normaliseAclRules(words: readonly string[]): string {
  const keys = new Set<string>();
  const channels = new Set<string>();
  const databases = new Set<string>();
  const selectors = new Set<string>();
  let commands: string[] = [];
  for (const word of words) {
    const small = word.toLowerCase();
    if (word.startsWith('(')) selectors.add(`(${normaliseAclRules(splitAclRules(word.slice(1, -1)))})`);
    else if (small === 'clearselectors') selectors.clear();
    else if (small === 'resetkeys') keys.clear();
    else if (small === 'resetchannels') channels.clear();
    else if (small === 'resetdbs' || small === 'alldbs') databases.clear();
    else if (small.startsWith('db=')) for (const number of small.slice(3).split(',')) databases.add(number);
    else if (small === 'allkeys') keys.add('~*');
    else if (small === 'allchannels') channels.add('&*');
    else if (/^[~%]/.test(word))
      keys.add(word.replace(/^%(rw|wr)~/i, '~').replace(/^%[rw]~/i, (kind) => kind.toUpperCase()));
    else if (word.startsWith('&')) channels.add(word);
    else if (small === '+@all' || small === 'allcommands') commands = ['+@all'];
    else if (small === '-@all' || small === 'nocommands') commands = [];
    else if (/^[+-]/.test(word)) commands = withRule(commands, small);
  }
  return [
    ...allOr(keys, '~*'),
    ...allOr(channels, '&*'),
    ...(databases.size > 0 ? [`db=${[...databases].toSorted().join(',')}`] : []),
    ...ordered(commands),
    ...[...selectors].toSorted(),
  ].join(' ');
}

/** At blanks, but for those inside of a selector. */
export function splitAclRules(line: string): readonly string[] {
  return line.match(/\(.*?\)(?=\s|$)|\S+/g) ?? [];
}

function allOr(patterns: ReadonlySet<string>, all: string): readonly string[] {
  return patterns.has(all) ? [all] : [...patterns].toSorted();
}

/** What is taken from nothing, and added to everything, changes nothing; of two rules about one command the later counts. */
function withRule(commands: readonly string[], rule: string): string[] {
  const others = commands.filter((other) => other.slice(1) !== rule.slice(1));
  const isIdle = rule.startsWith('-') ? others.length === 0 : others.length === 1 && others[0] === '+@all';
  return isIdle ? others : [...others, rule];
}

/** As early in the alphabet as the rules allow that decide about the same commands in different ways: those keep their order. */
function ordered(commands: readonly string[]): readonly string[] {
  const left = [...commands];
  const sorted: string[] = [];
  while (left.length > 0) {
    const free = left.filter((rule, index) => left.slice(0, index).every((earlier) => canSwap(earlier, rule)));
    const next = free.toSorted()[0]!;
    sorted.push(...left.splice(left.indexOf(next), 1));
  }
  return sorted;
}

function canSwap(one: string, other: string): boolean {
  if (one[0] === other[0]) return true;
  const commandOf = (rule: string): string => rule.slice(1).split('|')[0]!;
  return one[1] !== '@' && other[1] !== '@' && commandOf(one) !== commandOf(other); // a category may hold any command
}

/** The categories of the commands that are asked after here. The same in all versions. */
const CATEGORIES: Readonly<Record<string, readonly string[]>> = {
  ping: ['fast', 'connection'],
  set: ['write', 'string', 'slow'],
  del: ['keyspace', 'write', 'slow'],
  migrate: ['keyspace', 'write', 'slow', 'dangerous'],
  multi: ['fast', 'transaction'],
  exec: ['slow', 'transaction'],
  client: ['admin', 'slow', 'dangerous', 'connection'],
  ...Object.fromEntries(
    ['psync', 'replconf', 'slaveof', 'acl', 'config'].map((name) => [name, ['admin', 'slow', 'dangerous']]),
  ),
};

/** Whether rules, in their normal form, allow this command: `psync`, `acl|setuser`. */
export function aclAllowsCommand(rules: string, command: string): boolean {
  const words = splitAclRules(rules);
  const sets = [words, ...words.filter((word) => word.startsWith('(')).map((word) => splitAclRules(word.slice(1, -1)))];
  const [container = ''] = command.split('|');
  const names = new Set([command, container, '@all', ...CATEGORIES[container]!.map((name) => `@${name}`)]);
  return sets.some((set) => set.findLast((word) => names.has(word.slice(1)))?.startsWith('+') === true);
}

/** Whether a user with these rules may be the one by which replicas copy from their primary. */
export function aclAllowsReplication(rules: string): boolean {
  return ['ping', 'psync', 'replconf'].every((command) => aclAllowsCommand(rules, command));
}
