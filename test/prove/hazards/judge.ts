// Decides from dumps of the servers whether a run kept its promises. It must share no code with Marsad.

/** Each key, document, index or file by its name. */
export type Dump = ReadonlyMap<string, string>;
/** `undefined`: the entry is gone. A pattern sees one that is gone as empty. */
export type Wanted = string | undefined | RegExp;
/** The scope of a job: what each entry in it holds once the job is whole. No other entry may change. */
export type Goal = ReadonlyMap<string, Wanted>;

/** A write of the application while the job ran. */
export type Writes = ReadonlyMap<string, string>;

export interface Evidence {
  readonly before: Dump;
  readonly after: Dump;
  readonly writes: Writes;
  /** Each entry has to meet one of them. There are two if the job may have read an entry before or after a write. */
  readonly goals: readonly Goal[];
}

const meets = (found: string | undefined, wanted: Wanted): boolean =>
  wanted instanceof RegExp ? wanted.test(found ?? '') : found === wanted;

const namesIn = (...maps: readonly ReadonlyMap<string, unknown>[]) => [
  ...new Set(maps.flatMap((map) => [...map.keys()])),
];

export const withWrites = (dump: Dump, writes: Writes): Dump => new Map([...dump, ...writes]);

function fault(what: string, names: readonly string[], found: Dump): string[] {
  const examples = names.slice(0, 3).map((name) => `${name} = ${found.get(name)?.slice(0, 60) ?? 'gone'}`);
  return names.length === 0 ? [] : [`${what}: ${names.length}, such as ${examples.join('; ')}`];
}

const isInScope = ({ goals }: Evidence, name: string) => goals.some((goal) => goal.has(name));
const isUntouched = ({ before, after, writes }: Evidence, name: string) =>
  after.get(name) === (writes.get(name) ?? before.get(name));
/** The application may also have written after the job. */
const isDone = (evidence: Evidence, name: string) =>
  evidence.goals.some((goal) => goal.has(name) && meets(evidence.after.get(name), goal.get(name))) ||
  (evidence.writes.has(name) && isUntouched(evidence, name));

/** For every run, however it ends. */
export function changedOutsideScope(evidence: Evidence): string[] {
  const names = namesIn(evidence.before, evidence.after).filter(
    (name) => !isInScope(evidence, name) && !isUntouched(evidence, name),
  );
  return fault('changed outside the scope', names, evidence.after);
}

/** For a run that ends with 0. */
export function notWhole(evidence: Evidence): string[] {
  const names = namesIn(...evidence.goals).filter((name) => !isDone(evidence, name));
  return fault('exit code 0, but not done', names, evidence.after);
}

/** For a run that stops and offers no way back. */
export function neitherOldNorNew(evidence: Evidence): string[] {
  const names = namesIn(...evidence.goals).filter((name) => !isDone(evidence, name) && !isUntouched(evidence, name));
  return fault('neither old nor new', names, evidence.after);
}

/** For a job that gives entries another name. A value has to be under one of the two. */
export function lostOnTheWay({ before, after, writes }: Evidence): string[] {
  const kept = new Set(after.values());
  const names = [...withWrites(before, writes)].flatMap(([name, value]) => (kept.has(value) ? [] : name));
  return fault('under neither name', names, after);
}

/** `after` is what the ways back have left. An entry that the run only added may stay. */
export function notBack(evidence: Evidence): string[] {
  const { before, after } = evidence;
  const names = [...before.keys()].filter(
    (name) => !isUntouched(evidence, name) && !(isInScope(evidence, name) && after.get(name) === before.get(name)),
  );
  return fault('not restored by the way back', names, after);
}

/** What `marsad compare --json` prints. */
export interface Verdict {
  readonly keys: number;
  readonly documents: number;
  readonly missing: number;
  readonly extra: number;
  readonly different: number;
  readonly unread: readonly unknown[];
}

export const differing = (one: Dump, other: Dump): string[] =>
  namesIn(one, other).filter((name) => one.get(name) !== other.get(name));

/** The keys and documents among the entries. */
const countItems = (names: Iterable<string>) => [...names].filter((name) => !name.includes('#')).length;

/** `states`: the selected entries of both sides, before and after the application's writes. The verdict has to be true of one, or of a time between. */
export function falseVerdict(code: number, verdict: Verdict, states: readonly (readonly [Dump, Dump])[]): string[] {
  const counts = states.map(([one, other]) => differing(one, other).length);
  const [least, most] = [Math.min(...counts), Math.max(...counts)];
  if (code === 0) {
    if (least > 0) return [`"equal", but ${least} differ`];
    const [read, all] = [verdict.keys + verdict.documents, countItems(states[0]![0].keys())];
    return read < all ? [`"equal" after ${read} of ${all}`] : [];
  }
  if (code !== 8) return [];
  const counted = verdict.missing + verdict.extra + verdict.different;
  const isTrue = most > 0 && counted <= most && (counted >= least || verdict.unread.length > 0);
  return isTrue
    ? []
    : [`"different" with ${counted} differences and ${verdict.unread.length} unread parts, but ${least} differ`];
}
