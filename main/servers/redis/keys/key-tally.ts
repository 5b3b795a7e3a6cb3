// Counts keys by family, and reckons from those seen what all of them are. Keys come in groups: some neighbours in a hash table, or a slot.
// How much the groups differ tells how sure a figure is, which single keys would not: keys of one hash tag all lie in one slot.

import { TTL_BUCKET_NAMES, ttlBucketIndex } from '../../../../shared/readings/expiry-outlook.ts';
import { topLevelKeyFamily, keyFamilyPattern, KEY_FAMILY_BUFFER, writeKeyFamilyFastPath } from './key-family.ts';
import type { PackedKeyNames } from './key-names.ts';
import { TopKeys, type KeyUsageStats, type KeyWithUsageStats } from './top-keys.ts';

const MAX_FAMILIES = 5_000;
const MAX_COARSE = 1_000;
/** So many keys of each family are all asked for their type and expiry, because a sample says little of a small family. */
const ALL_ASKED = 100;

/** A figure over the groups: what is needed for its sum and for its margin. */
class Figure {
  sum = 0;
  #inGroup = 0;
  #squares = 0;
  #bySize = 0;

  add(value: number): void {
    this.#inGroup += value;
  }

  get inGroup(): number {
    return this.#inGroup;
  }

  endGroup(size: number): void {
    this.sum += this.#inGroup;
    this.#squares += this.#inGroup ** 2;
    this.#bySize += this.#inGroup * size;
    this.#inGroup = 0;
  }

  /** The variance of `sum` reckoned up to all keys (a ratio estimate over groups of different sizes). Null: too few groups. */
  variance({ seen, groups, sizeSquares }: KeySampleGroupStats, total: number): number | null {
    if (seen >= total) return 0;
    if (groups < 2) return null;
    const rate = this.sum / seen;
    const spread = Math.max(0, this.#squares - 2 * rate * this.#bySize + rate ** 2 * sizeSquares);
    return (total / seen) ** 2 * (groups / (groups - 1)) * (1 - seen / total) * spread;
  }
}

export interface KeySampleGroupStats {
  readonly seen: number;
  readonly groups: number;
  readonly sizeSquares: number;
}

export class KeyFamilyTally {
  readonly keys = new Figure();
  readonly bytes = new Figure();
  readonly withoutExpiry = new Figure();
  readonly types = new Map<string, number>();
  /** Keys that expire, by the span within which they do. */
  readonly expiries = new Array<number>(TTL_BUCKET_NAMES.length + 1).fill(0);
  /** How many keys those stand for that were asked for their expiry. By chance that is more or fewer than were seen. */
  asked = 0;
  /** The sum of w·(w − 1) over them, where each stands for w. It is 0 if all were asked. */
  askedSpread = 0;
}

const FIGURES = ['keys', 'bytes', 'withoutExpiry'] as const;

export class KeyTally {
  /** How many keys there are; it may change while they are looked at. */
  total: number;
  readonly all = new KeyFamilyTally();
  readonly families = new Map<string, KeyFamilyTally>();
  readonly #usual = new UsualFamilies();
  #seen = 0;
  #groups = 0;
  #sizeSquares = 0;
  #inGroup = 0;
  #touched: KeyFamilyTally[] = [];
  #unasked: (readonly [name: Buffer, family: KeyFamilyTally])[] = [];
  readonly #largest = new TopKeys(({ bytes }) => bytes);
  /** The counter of an LFU policy; 0 is no heat. */
  readonly #hottest = new TopKeys(({ frequency }) => frequency ?? 0);

  /** What was used a moment ago comes first. */
  readonly #latest = new TopKeys(({ idleMs }) => (idleMs == null ? 0 : 1 / (1 + idleMs)));

  constructor(total: number) {
    this.total = total;
  }

  get groups(): KeySampleGroupStats {
    return { seen: this.#seen, groups: this.#groups, sizeSquares: this.#sizeSquares };
  }

  /**
   * How many of the keys seen have no expiry, and the variance that comes from asking only some. Each family counts with its own share, so one in
   * which no key expires is told exactly. A family of which none was asked is taken to be like the rest.
   */
  lastingIn(family: KeyFamilyTally): { readonly keys: number; readonly variance: number } {
    const keys = family.keys.sum;
    if (family === this.all) {
      const each = [...this.families.values()].map((one) => this.lastingIn(one));
      return each.reduce((a, b) => ({ keys: a.keys + b.keys, variance: a.variance + b.variance }), {
        keys: 0,
        variance: 0,
      });
    }
    const { withoutExpiry, asked } = family.asked > 0 ? family : this.all;
    const share = asked === 0 ? 0 : withoutExpiry.sum / asked;
    return { keys: keys * share, variance: share * (1 - share) * (family.asked > 0 ? family.askedSpread : keys ** 2) };
  }

  /** The largest first. */
  get largest(): readonly KeyWithUsageStats[] {
    return this.#largest.list;
  }

  /** The list is empty where the server does not count. */
  get hottest(): readonly KeyWithUsageStats[] {
    return this.#hottest.list;
  }

  /** Read or written last; empty where nobody asked a primary. */
  get latest(): readonly KeyWithUsageStats[] {
    return this.#latest.list;
  }

  /** `every`: how many keys one stands for whose type and expiry were asked. */
  add(names: PackedKeyNames, index: number, facts: KeyUsageStats, every = 1): void {
    this.#inGroup += 1;
    const family = this.#familyOf(names, index);
    const { keys, bytes } = family;
    if (keys.inGroup === 0) this.#touched.push(family);
    keys.add(1);
    bytes.add(facts.bytes);
    const isAmongFirst = keys.sum + keys.inGroup <= ALL_ASKED;
    if (facts.type !== null) {
      const weight = isAmongFirst ? 1 : every;
      this.#addAsked(family, facts, weight);
      if (facts.ttlMs === null) family.withoutExpiry.add(weight);
    } else if (isAmongFirst) this.#unasked.push([names.at(index), family]);
    this.#largest.add(names, index, facts);
    if (facts.frequency != null) this.#hottest.add(names, index, facts);
    if (facts.idleMs != null) this.#latest.add(names, index, facts);
  }

  /** Asks for the type and expiry of those first keys of a family that the sample has passed over. */
  async askPassedOver(ask: (names: readonly Buffer[]) => Promise<readonly (KeyUsageStats | null)[]>): Promise<void> {
    const unasked = this.#unasked.splice(0);
    if (unasked.length === 0) return;
    for (const [index, facts] of (await ask(unasked.map(([name]) => name))).entries()) {
      const [, family] = unasked[index]!;
      if (facts !== null) this.#addAsked(family, facts, 1);
      // Their group has ended.
      if (facts?.ttlMs === null) for (const each of [family, this.all]) each.withoutExpiry.sum += 1;
    }
  }

  #addAsked(family: KeyFamilyTally, { type, ttlMs }: KeyUsageStats, weight: number): void {
    this.all.asked += weight;
    family.asked += weight;
    family.askedSpread += weight * (weight - 1);
    if (ttlMs !== null) family.expiries[ttlBucketIndex(ttlMs)]! += weight;
    family.types.set(type!, (family.types.get(type!) ?? 0) + 1);
  }

  /** All keys were seen. Those that came or went meanwhile do not turn the count into an estimate. */
  complete(): void {
    this.total = this.#seen;
  }

  /** Keys of this group that are in no figure. */
  addOthers(count: number): void {
    this.#inGroup += count;
  }

  endGroup(): void {
    for (const family of this.#touched) {
      for (const figure of FIGURES) {
        this.all[figure].add(family[figure].inGroup);
        family[figure].endGroup(this.#inGroup);
      }
    }
    for (const figure of FIGURES) this.all[figure].endGroup(this.#inGroup);
    this.#touched = [];
    this.#seen += this.#inGroup;
    this.#sizeSquares += this.#inGroup ** 2;
    this.#groups += 1;
    this.#inGroup = 0;
  }

  #familyOf(names: PackedKeyNames, index: number): KeyFamilyTally {
    const length = writeKeyFamilyFastPath(names.bytes, names.starts[index]!, names.ends[index]!);
    const known = length === 0 ? undefined : this.#usual.find(length);
    if (known) return known;
    const fine = keyFamilyPattern(names.at(index));
    const { size } = this.families;
    const name = this.families.has(fine) || size < MAX_FAMILIES ? fine : topLevelKeyFamily(fine);
    const place = this.families.has(name) || size < MAX_FAMILIES + MAX_COARSE ? name : '*';
    const family = this.families.get(place) ?? new KeyFamilyTally();
    this.families.set(place, family);
    if (length > 0 && place === fine) this.#usual.add(length, family);
    return family;
  }
}

/** Finds a family by the bytes that `writeKeyFamilyFastPath` has just written, without a string for each key. */
class UsualFamilies {
  readonly #byHash = new Map<number, { readonly pattern: Buffer; readonly family: KeyFamilyTally }[]>();

  find(length: number): KeyFamilyTally | undefined {
    const candidates = this.#byHash.get(hashOf(length));
    if (candidates !== undefined)
      for (const { pattern, family } of candidates) if (isWritten(pattern, length)) return family;
    return undefined;
  }

  add(length: number, family: KeyFamilyTally): void {
    const hash = hashOf(length);
    const pattern = Buffer.from(KEY_FAMILY_BUFFER.subarray(0, length));
    this.#byHash.set(hash, [...(this.#byHash.get(hash) ?? []), { pattern, family }]);
  }
}

function hashOf(length: number): number {
  let hash = length;
  for (let at = 0; at < length; at += 1) hash = (Math.imul(hash, 31) + KEY_FAMILY_BUFFER[at]!) | 0;
  return hash;
}

function isWritten(pattern: Buffer, length: number): boolean {
  if (pattern.length !== length) return false;
  for (let at = 0; at < length; at += 1) if (pattern[at] !== KEY_FAMILY_BUFFER[at]) return false;
  return true;
}
