// MurmurHash3, x86, 128 bits: Austin Appleby's public-domain hash, as SMHasher defines it. It is written here because it is part of the format
// of a set, and because it runs on millions of small documents: a call into a library costs more than hashing one of them.

const C1 = 0x239b961b | 0;
const C2 = 0xab0e9789 | 0;
const C3 = 0x38b34ae5 | 0;
const C4 = 0xa1e38b93 | 0;
const BLOCK_BYTES = 16;

const { imul } = Math;
const rotated = (value: number, bits: number): number => (value << bits) | (value >>> (32 - bits));
const scrambled = (word: number, first: number, bits: number, second: number): number =>
  imul(rotated(imul(word, first), bits), second);

/** Adds the four words of the hash of `view[from, to)` to `lanes`, each modulo 2³². */
export function addMurmur3(lanes: Uint32Array, view: DataView, from: number, to: number, seed = 0): void {
  let h1 = seed;
  let h2 = seed;
  let h3 = seed;
  let h4 = seed;
  let at = from;
  for (; at + BLOCK_BYTES <= to; at += BLOCK_BYTES) {
    h1 ^= scrambled(view.getInt32(at, true), C1, 15, C2);
    h1 = (imul(rotated(h1, 19) + h2, 5) + 0x561ccd1b) | 0;
    h2 ^= scrambled(view.getInt32(at + 4, true), C2, 16, C3);
    h2 = (imul(rotated(h2, 17) + h3, 5) + 0x0bcaa747) | 0;
    h3 ^= scrambled(view.getInt32(at + 8, true), C3, 17, C4);
    h3 = (imul(rotated(h3, 15) + h4, 5) + (0x96cd1c35 | 0)) | 0;
    h4 ^= scrambled(view.getInt32(at + 12, true), C4, 18, C1);
    h4 = (imul(rotated(h4, 13) + h1, 5) + 0x32ac3b17) | 0;
  }
  const length = to - from;
  h1 ^= scrambled(lastWord(view, at, to), C1, 15, C2) ^ length;
  h2 ^= scrambled(lastWord(view, at + 4, to), C2, 16, C3) ^ length;
  h3 ^= scrambled(lastWord(view, at + 8, to), C3, 17, C4) ^ length;
  h4 ^= scrambled(lastWord(view, at + 12, to), C4, 18, C1) ^ length;

  const sum = (h1 + h2 + h3 + h4) | 0;
  h2 = mixed(h2 + sum);
  h3 = mixed(h3 + sum);
  h4 = mixed(h4 + sum);
  h1 = (mixed(sum) + h2 + h3 + h4) | 0;
  lanes[0]! += h1;
  lanes[1]! += h2 + h1;
  lanes[2]! += h3 + h1;
  lanes[3]! += h4 + h1;
}

/** Little-endian, with zeros for what lies beyond `to`. */
function lastWord(view: DataView, at: number, to: number): number {
  let word = 0;
  for (let place = Math.min(at + 4, to) - 1; place >= at; place -= 1) word = (word << 8) | view.getUint8(place);
  return word;
}

/** Lets every bit change all others. */
function mixed(word: number): number {
  const first = imul(word ^ (word >>> 16), 0x85ebca6b);
  const second = imul(first ^ (first >>> 13), 0xc2b2ae35);
  return second ^ (second >>> 16);
}
