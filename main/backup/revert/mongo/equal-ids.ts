// The index of a revert knows a document by the bytes of its `_id`, but a server takes 3 for Long(3), and under a collation 'ada' for 'Ada'.
// A client may have created a document again under such an `_id` and deleted it. The old document must then stay away.

import type { Document } from 'mongodb';
import { eachBsonField, type RawBsonField } from '../../../servers/mongo/raw/bson.ts';
import { BSONType } from '../../../servers/mongo/values/documents.ts';
import { compareDocumentIds, hashDocumentId } from '../../../servers/mongo/raw/id-order.ts';
import type { RevertWriteIndex } from '../write-index.ts';
import { packDocumentId, unpackDocumentId } from './document-model.ts';

const NUMBER_TYPES: ReadonlySet<number> = new Set([BSONType.double, BSONType.int, BSONType.long, BSONType.decimal]);

/** The later deletes in one collection. */
export class DeletesOfEqualIds {
  readonly #index: RevertWriteIndex;
  /** It is negative, so that no subject has it. */
  readonly #container: number;
  readonly #collator: Intl.Collator | null;
  #isEmpty = true;

  constructor(index: RevertWriteIndex, collection: number, collation: Document | undefined) {
    this.#index = index;
    this.#container = -1 - collection;
    this.#collator = collation ? collatorOf(collation) : null;
  }

  note(id: RawBsonField, position: number): void {
    const key = this.#keyOf(id);
    if (key === null) return;
    this.#isEmpty = false;
    this.#index.touch(this.#index.follow(this.#container, key), [packDocumentId(id).toString('base64')], position);
  }

  /** The position of the last delete of an `_id` that equals this packed one, or 0. */
  lastOf(packed: Buffer): number {
    if (this.#isEmpty) return 0;
    const id = unpackDocumentId(packed);
    const key = this.#keyOf(id);
    const number = key === null ? undefined : this.#index.find(this.#container, key);
    let last = 0;
    for (const [other, position] of number === undefined ? [] : this.#index.touchesOf(number))
      if (this.#isEqual(id, unpackDocumentId(Buffer.from(other, 'base64')))) last = Math.max(last, position);
    return last;
  }

  /** Equal ids have the same key, and few others do. Null if only the same bytes are equal to this one. */
  #keyOf(id: RawBsonField): Buffer | null {
    const textOf = (value: RawBsonField): string => {
      if (value.type === BSONType.object)
        return Array.from(eachBsonField(value.bytes), ([, each]) => textOf(each)).join();
      if (value.type !== BSONType.string || this.#collator === null) return String(hashDocumentId(value, false));
      return stringIn(value)
        .normalize('NFKD')
        .toUpperCase()
        .replaceAll(/[^\p{L}\p{N}]|[0\p{Lm}]/gu, '');
    };
    const hasEquals =
      NUMBER_TYPES.has(id.type) ||
      id.type === BSONType.object ||
      (id.type === BSONType.string && this.#collator !== null);
    return hasEquals ? Buffer.from(`_${textOf(id)}`) : null;
  }

  #isEqual(a: RawBsonField, b: RawBsonField): boolean {
    if (compareDocumentIds(a, b) === 0) return true;
    if (this.#collator === null || a.type !== b.type) return false;
    if (a.type === BSONType.string) return this.#collator.compare(stringIn(a), stringIn(b)) === 0;
    if (a.type !== BSONType.object) return false;
    const [own, others] = [[...eachBsonField(a.bytes)], [...eachBsonField(b.bytes)]];
    return (
      own.length === others.length &&
      own.every(([name, value], nth) => name === others[nth]![0] && this.#isEqual(value, others[nth]![1]))
    );
  }
}

const stringIn = ({ bytes }: RawBsonField): string => bytes.toString('utf8', 4, bytes.length - 1);

/** MongoDB and JavaScript both collate by ICU. */
function collatorOf({ locale, strength = 3, caseLevel, numericOrdering, alternate }: Document): Intl.Collator {
  const levels = caseLevel ? (['case', 'variant'] as const) : (['base', 'accent'] as const);
  return new Intl.Collator(/^[a-z]{2,3}(?![a-z])/.exec(String(locale))?.[0] ?? 'en', {
    sensitivity: levels[Number(strength) - 1] ?? 'variant',
    numeric: numericOrdering === true,
    ignorePunctuation: alternate === 'shifted',
  });
}
