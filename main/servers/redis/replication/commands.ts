// The one table of the commands in Redis' replication stream: their kind, and the keys and members that they name. It never computes a
// value; a real server does. commands.test.ts compares it with what servers of every supported version replicated and changed.

/**
 * - `keys`: writes the keys that it names.
 * - `flush`, `swap`: empties or exchanges whole databases.
 * - `functions`: changes functions or cached scripts, and no key.
 * - `read`: is replicated because it updates a cache inside a value, whose content stays the same.
 * - `control`: selects a database, or begins or ends a transaction.
 * - `message`: keeps the link alive, or publishes.
 * - `script`: Redis 6.2 can replicate a script itself instead of its writes.
 * - `slots`: belongs to an atomic slot migration, except Valkey's CLUSTER SETSLOT.
 * - `unknown`: comes from a module or a newer server.
 */
export type CommandKind =
  | 'keys'
  | 'flush'
  | 'swap'
  | 'functions'
  | 'read'
  | 'control'
  | 'message'
  | 'script'
  | 'slots'
  | 'unknown';

/**
 * How a write depends on the value that it meets.
 * - `replace`, `delete`: decides the whole key with its expiry.
 * - `overwrite`: decides the content, or depends on it in a way that the stream does not show.
 * - `expiry`: changes only the expiry of the key.
 * - `set-members`, `remove-members`: decides the members that it names.
 * - `increment`: adds to the number in the key, or in the member that it names.
 * - `push-left`, `push-right`: adds elements at one end of a list.
 * - `keep-left`, `keep-right`: caps a list, and has cut off its other end.
 * - `pop`: takes elements by their position, so only the values show which.
 * - `edit`: means the same on any value of its type, so a server can repeat it on another.
 */
export type KeyEffect =
  | 'replace'
  | 'delete'
  | 'overwrite'
  | 'expiry'
  | 'set-members'
  | 'remove-members'
  | 'increment'
  | 'push-left'
  | 'push-right'
  | 'keep-left'
  | 'keep-right'
  | 'pop'
  | 'edit';

type Words = readonly Buffer[];

export interface KeyWrite {
  readonly database: number;
  readonly key: Buffer;
  readonly effect: KeyEffect;
  /** The fields, members or list elements that the command names for this key. */
  readonly members: Words;
  /** The command. One such as DEL or MSET, which treats each key by itself, has only this key here. */
  readonly words: Words;
}

export interface CommandKeys {
  readonly writes: readonly KeyWrite[];
  /** Keys whose values depend on each other, as those of RENAME or SUNIONSTORE do. Empty if there are none. */
  readonly connected: Words;
}

type Write = readonly [key: Buffer | undefined, effect: KeyEffect, members?: Words, database?: number];
type Decoder = (words: Words, database: number) => CommandKeys;

const NONE: Words = [];
const NO_KEYS: CommandKeys = { writes: [], connected: NONE };

const isOption = (word: Buffer | undefined, option: string): boolean =>
  word?.length === option.length && word.toString('latin1').toUpperCase() === option;
const optionAt = (words: Words, from: number, option: string): number =>
  words.findIndex((word, index) => index >= from && isOption(word, option));
const everyOther = (words: Words): Words => words.filter((_, index) => index % 2 === 0);
const counted = (words: Words, at: number, step = 1): Words => words.slice(at + 1, at + 1 + step * Number(words[at]));
const afterFields = (words: Words): Words => words.slice(optionAt(words, 2, 'FIELDS') + 2);
const pushTo = (side: Buffer | undefined): KeyEffect => (isOption(side, 'LEFT') ? 'push-left' : 'push-right');

/** Decodes a command that writes its first key. */
const first =
  (effect: KeyEffect, members?: (words: Words) => Words): Decoder =>
  (words, database) => ({
    writes: [{ database, key: words[1]!, effect, members: members?.(words) ?? NONE, words }],
    connected: NONE,
  });

/** The decoders that may name another key than the first argument. */
const OF_OTHER_KEYS = new WeakSet<Decoder>();
const ofOtherKeys = (decoder: Decoder): Decoder => (OF_OTHER_KEYS.add(decoder), decoder);

/** Decodes a command that treats each of its keys by itself, with `step` words for each. */
const each = (effect: KeyEffect, step: number): Decoder =>
  ofOtherKeys((words, database) => ({
    writes: Array.from({ length: (words.length - 1) / step }, (_, index) => {
      const own =
        words.length === 1 + step ? words : [words[0]!, ...words.slice(1 + index * step, 1 + (index + 1) * step)];
      return { database, key: own[1]!, effect, members: NONE, words: own };
    }),
    connected: NONE,
  }));

/** Decodes a command whose keys depend on each other. */
const connecting = (written: (words: Words) => readonly Write[], read?: (words: Words) => Words): Decoder =>
  ofOtherKeys((words, selected) => {
    const writes = written(words).flatMap(([key, effect, members = NONE, database = selected]) =>
      key ? { database, key, effect, members, words } : [],
    );
    return { writes, connected: [...writes.map(({ key }) => key), ...(read?.(words) ?? NONE)] };
  });

const storing = (read: (words: Words) => Words, effect: KeyEffect = 'replace'): Decoder =>
  connecting((words) => [[words[1], effect]], read);

const choosing =
  (choose: (words: Words) => Decoder): Decoder =>
  (words, database) =>
    choose(words)(words, database);

const from =
  (at: number, to?: number) =>
  (words: Words): Words =>
    words.slice(at, to);

const [REPLACE, OVERWRITE] = [first('replace'), first('overwrite')];

const zadd = choosing((words) => {
  const scoreAt = words.findIndex((word, index) => index > 1 && !/^(?:nx|xx|gt|lt|ch|incr)$/i.test(String(word)));
  const isIncrement = scoreAt === 3 && isOption(words[2], 'INCR');
  return first(isIncrement ? 'increment' : 'set-members', () => everyOther(words.slice(scoreAt + 1)));
});

const ltrim = choosing(([, , start, stop]) => {
  if (Number(start) === 0 && Number(stop) >= 0) return first('keep-left');
  return first(Number(start) < 0 && Number(stop) === -1 ? 'keep-right' : 'pop');
});

/** The last option wins, and the argument of BY or GET may look like one. */
function storeOption(words: Words): Buffer | undefined {
  let key: Buffer | undefined;
  for (let at = isOption(words[0], 'SORT') ? 2 : 5; at < words.length; at += 1) {
    if (isOption(words[at], 'STORE') || isOption(words[at], 'STOREDIST')) key = words[(at += 1)];
    else if (isOption(words[at], 'BY') || isOption(words[at], 'GET')) at += 1;
  }
  return key;
}

const copy = connecting(
  (words) => {
    const at = optionAt(words, 3, 'DB');
    return [at < 0 ? [words[2], 'replace'] : [words[2], 'replace', NONE, Number(words[at + 1])]];
  },
  from(1, 2),
);

const msetex = connecting((words) => {
  const keepsTtl = optionAt(words, 2 + 2 * Number(words[1]), 'KEEPTTL') >= 0;
  return everyOther(counted(words, 1, 2)).map((key) => [key, keepsTtl ? 'overwrite' : 'replace']);
});

/** Other commands, such as BLPOP, SPOP or GEOADD, are replicated as one of these. */
const DECODERS = byName<Decoder>({
  'DEL UNLINK': each('delete', 1),
  'MSET MSETNX': each('replace', 2),
  MSETEX: msetex,
  SET: choosing((words) => (optionAt(words, 3, 'KEEPTTL') < 0 ? REPLACE : OVERWRITE)),
  'SETNX SETEX PSETEX GETSET RESTORE RESTORE-ASKING': REPLACE,
  'EXPIRE PEXPIRE EXPIREAT PEXPIREAT PERSIST': first('expiry'),
  'RENAME RENAMENX': connecting((words) => [
    [words[1], 'delete'],
    [words[2], 'replace'],
  ]),
  MOVE: connecting((words) => [
    [words[1], 'delete'],
    [words[1], 'replace', NONE, Number(words[2])],
  ]),
  COPY: copy,
  'SORT GEORADIUS GEORADIUSBYMEMBER': connecting((words) => [[storeOption(words), 'replace']], from(1, 2)),

  'INCR INCRBY DECR DECRBY': first('increment'),
  'APPEND SETRANGE SETBIT BITFIELD PFADD': first('edit'),
  BITOP: connecting((words) => [[words[2], 'replace']], from(3)),
  PFMERGE: storing(from(2), 'overwrite'),

  'HSET HMSET HSETNX': first('set-members', (words) => everyOther(words.slice(2))),
  HSETEX: first('set-members', (words) => everyOther(afterFields(words))),
  'HPEXPIREAT HPERSIST': first('set-members', afterFields),
  HGETDEL: first('remove-members', afterFields),
  HINCRBY: first('increment', from(2, 3)),
  'HDEL SREM ZREM': first('remove-members', from(2)),

  SADD: first('set-members', from(2)),
  SMOVE: connecting((words) => [
    [words[1], 'remove-members', words.slice(3)],
    [words[2], 'set-members', words.slice(3)],
  ]),
  'SUNIONSTORE SINTERSTORE SDIFFSTORE': storing(from(2)),

  ZADD: zadd,
  ZINCRBY: first('increment', from(3)),
  'ZPOPMIN ZPOPMAX ZREMRANGEBYRANK LPOP RPOP': first('pop'),
  'ZREMRANGEBYSCORE ZREMRANGEBYLEX': first('edit'),
  'ZUNIONSTORE ZINTERSTORE ZDIFFSTORE': storing((words) => counted(words, 2)),
  'ZRANGESTORE GEOSEARCHSTORE': storing(from(2, 3)),

  'LPUSH LPUSHX': first('push-left', from(2)),
  'RPUSH RPUSHX': first('push-right', from(2)),
  LINSERT: first('set-members', from(4)),
  LSET: first('set-members', from(3)),
  LREM: first('remove-members', from(3)),
  LTRIM: ltrim,
  LMOVE: connecting((words) => [
    [words[1], 'pop'],
    [words[2], pushTo(words[4])],
  ]),
  RPOPLPUSH: connecting((words) => [
    [words[1], 'pop'],
    [words[2], 'push-left'],
  ]),

  'XADD XTRIM XDEL XDELEX XACK XACKDEL XNACK XCLAIM XSETID XCFGSET XIDMPRECORD': first('edit'),
  XGROUP: connecting((words) => [[words[2], 'edit']]),

  'ARSET ARMSET ARDEL ARDELRANGE ARINSERT ARRING ARSEEK': first('edit'),
  'VADD VREM VSETATTR FT.SUGADD FT.SUGDEL _FT.SUGADD _FT.SUGDEL': OVERWRITE,

  // The commands of modules that write another key than their first
  'JSON.MSET': each('overwrite', 3),
  'TS.MADD': each('edit', 3),
  'TS.CREATERULE TS.DELETERULE': storing(from(2, 3), 'overwrite'),
  'CMS.MERGE TDIGEST.MERGE': storing((words) => counted(words, 2), 'overwrite'),
});

const KINDS = byName<CommandKind>({
  'FLUSHALL FLUSHDB': 'flush',
  SWAPDB: 'swap',
  'FUNCTION SCRIPT': 'functions',
  'PFCOUNT PFDEBUG': 'read',
  'SELECT MULTI EXEC': 'control',
  'PING REPLCONF PUBLISH SPUBLISH': 'message',
  'EVAL EVALSHA FCALL': 'script',
  'CLUSTER TRIMSLOTS': 'slots',
});

function byName<Value>(table: Readonly<Record<string, Value>>): ReadonlyMap<string, Value> {
  return new Map(Object.entries(table).flatMap(([names, value]) => names.split(' ').map((name) => [name, value])));
}

/** `name` is in upper case, here and below. */
export function commandKind(name: string): CommandKind {
  return DECODERS.has(name) ? 'keys' : (KINDS.get(name) ?? 'unknown');
}

/** True if the command names no key but its first argument, so that a reader of names need not decode it. */
export function writesOnlyFirstKey(name: string): boolean {
  const decode = DECODERS.get(name);
  return decode !== undefined && !OF_OTHER_KEYS.has(decode);
}

/** Any argument of an unknown command may be a key that it writes. The values before and after it show which were. */
const unknownCommand = connecting((words) => words.slice(1).map((word) => [word, 'overwrite']));

/** `database` is the one that the stream has selected. */
export function commandKeys(name: string, words: Words, database: number): CommandKeys {
  const decode = DECODERS.get(name);
  if (decode) return decode(words, database);
  // The commands of the search module name an index, and those of other modules begin with their key.
  if (KINDS.has(name) || words.length < 2 || /^_?FT\./.test(name)) return NO_KEYS;
  if (isModuleEdit(name, words)) return first('edit')(words, database);
  return (name.includes('.') ? OVERWRITE : unknownCommand)(words, database);
}

const MODULE_ADDITIONS: ReadonlySet<string> = new Set(['TS.ADD', 'BF.ADD', 'BF.MADD', 'BF.INSERT']);
/** An index or a filter may select another part of the old document. */
const JSON_MEMBER_PATH = /^\$?(?:\.\w+)+$/;

/** These mean the same whatever value they meet, so a revert can repeat them on the old one. */
function isModuleEdit(name: string, words: Words): boolean {
  return (
    MODULE_ADDITIONS.has(name) || (name === 'JSON.SET' && words.length === 4 && JSON_MEMBER_PATH.test(String(words[2])))
  );
}

const SEARCH_COMMAND =
  /^_?FT\._?(CREATE|ALTER|DROP|DROPINDEX|ALIAS(?:ADD|UPDATE|DEL)|DICT(?:ADD|DEL)|SYNUPDATE)(?:IFN?X)?$/;

/** What a command does to the definitions of the search module: `CREATE` for `_FT._CREATEIFNX`, as which FT.CREATE is replicated. */
export const searchCommandOf = (name: string): string | undefined => SEARCH_COMMAND.exec(name)?.[1];

/** SORT can read keys that it names by a pattern. */
export function readsKeysByPattern(name: string, words: Words): boolean {
  return name === 'SORT' && words.some((word, index) => index > 1 && word.includes('*'));
}

/**
 * A server runs whatever an AOF says, without any access control. So a replay may change keys, but not reach a disk or another host.
 * `flags` are those that COMMAND INFO gives.
 */
export function isReplayableCommand(name: string, flags: ReadonlySet<string>): boolean {
  if (['keys', 'flush', 'swap', 'functions', 'read', 'control'].includes(commandKind(name)) || name.endsWith('PUBLISH'))
    return true;
  // RediSearch 2 flags some of them as `readonly`.
  if (searchCommandOf(name)) return true;
  return flags.has('write') && !flags.has('admin') && name !== 'MIGRATE';
}

/**
 * A server replicates the name of a command as it was spelled. A revert spells the writes that go on top of later ones in a way of its own,
 * such as `iNCRBY`, so that no second run puts them on top again.
 */
export const spellAsMerged = (name: string): string => name[0]!.toLowerCase() + name.slice(1);
