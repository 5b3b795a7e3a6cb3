// Which MongoDB collections belong together, and what they are for. It reads nothing, so it also serves for the collections of a backup.

import type { DataGroup, DataDeclaration } from '../../shared/model/apps/inventory.ts';
import { MONGO_QUEUE_LIBRARIES, MONGO_SESSION_FIELDS } from './libraries.ts';
import { claimWord, purposeByName, runWord, waitingWord } from './names.ts';

export interface SampledCollection {
  /** `<database>.<collection>` */
  readonly namespace: string;
  readonly documents: number;
  /** The top-level fields of a few documents, and the fields of its indexes. */
  readonly fields: readonly string[];
  /** It has a TTL index. */
  readonly hasTtl?: boolean;
}

const PLACE = { system: 'mongo', database: 0, usedBy: [] } as const;

export function groupCollections(
  collections: readonly SampledCollection[],
  declarations: readonly DataDeclaration[],
): readonly DataGroup[] {
  const left = new Map(collections.map((each) => [each.namespace, each]));
  function take(members: readonly string[], what: Pick<DataGroup, 'purpose' | 'evidence'>): DataGroup {
    const items = members.reduce((sum, member) => sum + (left.get(member)?.documents ?? 0), 0);
    for (const member of members) left.delete(member);
    return { ...PLACE, members, items, ...what };
  }

  const groups = declarations
    .filter(({ system }) => system === 'mongo')
    .map(({ members, purpose }) => take(members, { purpose, evidence: [{ kind: 'marked', detail: '' }] }));
  for (const collection of left.values()) {
    const bucket = fileBucketOf(collection, left);
    groups.push(
      bucket === null
        ? take([collection.namespace], purposeOf(collection))
        : take([`${bucket}.files`, `${bucket}.chunks`], {
            purpose: 'unknown',
            evidence: [{ kind: 'file-bucket', detail: bucket }],
          }),
    );
  }
  return groups;
}

/** A plan reads no more collections than this. */
const MOST_READ = 100;

/** Those whose fields are worth reading, where there are too many to read all. */
export function likelyQueuesFirst(namespaces: readonly string[]): readonly string[] {
  const rank = (namespace: string): number => Number(waitingWord(namespace) === undefined);
  return namespaces.toSorted((a, b) => rank(a) - rank(b)).slice(0, MOST_READ);
}

/** The namespaces among `all` that belong together with a chosen one, by their names and the declarations alone. */
export function companionsOf(
  chosen: readonly string[],
  all: readonly string[],
  declarations: readonly DataDeclaration[],
): readonly string[] {
  const [isChosen, known] = [new Set(chosen), new Set(all)];
  const named = all.filter(isBucketHalf);
  return groupCollections(
    named.map((namespace) => ({ namespace, documents: 0, fields: [] })),
    declarations,
  )
    .filter(({ members }) => members.some((member) => isChosen.has(member)))
    .flatMap(({ members }) => members.filter((member) => known.has(member) && !isChosen.has(member)));
}

export const isBucketHalf = (namespace: string): boolean => /\.(?:files|chunks)$/.test(namespace);

/** A client finds a file there and then reads its chunks, so those have to be back first. */
export const isFileList = (namespace: string): boolean => namespace.endsWith('.files');

/** GridFS keeps each file in two collections. One of them is enough to tell, because the other may have been dropped. */
function fileBucketOf({ namespace, fields }: SampledCollection, others: ReadonlyMap<string, unknown>): string | null {
  const [, bucket, part] = /^([^.]+\..+)\.(files|chunks)$/.exec(namespace) ?? [];
  if (bucket === undefined) return null;
  const [other, field] = part === 'files' ? ['chunks', 'uploadDate'] : ['files', 'files_id'];
  return others.has(`${bucket}.${other}`) || fields.includes(field) ? bucket : null;
}

function purposeOf({ namespace, fields, hasTtl }: SampledCollection): Pick<DataGroup, 'purpose' | 'evidence'> {
  const library = MONGO_QUEUE_LIBRARIES.find((each) => each.fields.every((field) => fields.includes(field)));
  if (library) return { purpose: 'queue', evidence: [{ kind: 'library', detail: library.name }] };
  if (MONGO_SESSION_FIELDS.every((field) => fields.includes(field)))
    return { purpose: 'sessions', evidence: [{ kind: 'fields', detail: MONGO_SESSION_FIELDS.join(', ') }] };
  const name = namespace.slice(namespace.indexOf('.') + 1);
  // One sign is not enough: `jobs` may be vacancies, and `users` has `lockedUntil`.
  const [word, claim] = [waitingWord(name), fields.find(claimWord)];
  const run = fields.find((field) => field !== claim && runWord(field) && !/login|password|sign/i.test(field));
  const found = [claim, run].filter((field) => field !== undefined);
  if (found.length + Number(word !== undefined) < 2) {
    const named = purposeByName(name);
    const isCache = named.purpose === 'unknown' && named.evidence.length > 0 && hasTtl;
    return isCache ? { purpose: 'cache', evidence: [...named.evidence, { kind: 'expiry', detail: '' }] } : named;
  }
  const byName = word === undefined ? [] : [{ kind: 'name', detail: word } as const];
  return { purpose: 'queue', evidence: [...byName, { kind: 'fields', detail: found.join(', ') }] };
}
