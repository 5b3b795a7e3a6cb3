// What a family of Redis keys is for, by its values, its expiries and the commands that it gets. A name alone never makes a cache, because
// advice may let a cache expire.

import type { DataGroup, KeyHabit, PurposeEvidence } from '../../shared/model/apps/inventory.ts';
import { SESSION_LIBRARIES } from './libraries.ts';
import { credentialWord, ownerWord, purposeByName } from './names.ts';

/**
 * `content`: a record or a page that belongs to nobody. `unclear`: it cannot be read, or names a user, so it may be a session.
 * `detail` is a library, or the names of fields.
 */
export type ValueReading = { readonly is: 'session'; readonly detail: string } | { readonly is: 'content' | 'unclear' };

const JSON_FIELD = /"([\w.:-]{1,40})"\s*:/g;

/** `value`: the beginning of a string, or field names of a hash. */
export function readValue(value: string | readonly string[]): ValueReading {
  const text = typeof value === 'string' ? value : value.join(' ');
  const library = SESSION_LIBRARIES.find(({ sign }) => sign.test(text));
  if (library) return { is: 'session', detail: library.name };
  const fields = typeof value === 'string' ? [...value.matchAll(JSON_FIELD)].map(([, field]) => field!) : value;
  // The words, and never the fields themselves, which may be data in a hash.
  const [owner, credential] = [ownerWord, credentialWord].map((wordIn) => fields.map(wordIn).find(Boolean));
  if (owner && credential) return { is: 'session', detail: `${owner}, ${credential}` };
  const isLegible = fields.length > 0 || /^\s*[<[]/.test(text);
  return { is: isLegible && !owner && !credential ? 'content' : 'unclear' };
}

export interface FamilyReading {
  readonly pattern: string;
  /** False for lists and the like, and for a key that stands alone. Either may be a queue that somebody named "cache_warm". */
  readonly isOfValues: boolean;
  readonly hasLastingKeys: boolean;
  readonly values: readonly ValueReading[];
  readonly habits: readonly KeyHabit['habit'][];
}

export function purposeOfFamily(family: FamilyReading): Pick<DataGroup, 'purpose' | 'evidence'> {
  const { pattern, isOfValues, hasLastingKeys, values, habits } = family;
  const named = purposeByName(pattern);
  const session = values.find((value) => value.is === 'session');
  if (session && named.purpose !== 'locks')
    return { purpose: 'sessions', evidence: [{ kind: 'session-values', detail: session.detail }] };
  if (named.purpose !== 'unknown' || named.evidence.length === 0) return named;
  const isContent = isOfValues && values.length > 0 && values.every(({ is }) => is === 'content');
  const comesBack: PurposeEvidence[] = [
    ...(habits.includes('refilled') ? [{ kind: 'refilled', detail: '' } as const] : []),
    ...(hasLastingKeys ? [] : [{ kind: 'expiry', detail: '' } as const]),
  ];
  const isCache = isContent && comesBack.length > 0 && !habits.includes('updated');
  return isCache ? { purpose: 'cache', evidence: [...named.evidence, ...comesBack] } : named;
}
