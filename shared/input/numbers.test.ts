import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { parseDuration, parseNumberInUnit, parseNumber, parsePercent, parseSize, parseInteger } from './numbers.ts';

/** `Intl` is the oracle: it writes numbers as people of these places do, with its own direction marks. */
const locales = fc.constantFrom('en', 'ar-SA-u-nu-arab', 'ar-EG', 'ar-u-nu-latn', 'fa');
const marks = fc.constantFrom('', ' ', '\u200f', '\u061c', '\u2066', '\u202b', '\u00a0');
const write = (value: number, locale: string, useGrouping = false): string =>
  new Intl.NumberFormat(locale, { useGrouping, maximumFractionDigits: 2 }).format(value);

test('a number is read back from the way each place writes it', () => {
  fc.assert(
    fc.property(fc.integer().filter(Boolean), locales, marks, fc.boolean(), (whole, locale, mark, isGrouped) => {
      assert.equal(parseInteger(mark + write(whole, locale, isGrouped) + mark, -Infinity), whole);
      assert.equal(parseNumber(mark + write(whole / 100, locale) + mark), whole / 100);
      assert.equal(
        parsePercent(new Intl.NumberFormat(locale, { style: 'percent', useGrouping: false }).format(whole)),
        whole * 100,
      );
    }),
  );
});

test('a number with a decimal comma is refused or read right, never as another number', () => {
  fc.assert(
    fc.property(fc.nat(5_000_000), fc.constantFrom(1, 10, 100, 1000), (count, divisor) => {
      const typed = new Intl.NumberFormat('fr').format(count / divisor);
      assert.ok([undefined, count / divisor].includes(parseNumber(typed)), typed);
    }),
  );
});

test('a duration is the sum of its parts', () => {
  const units = [
    [86_400_000, 'd', 'days', 'أيام', 'يومًا'],
    [3_600_000, 'h', 'H', 'hours', 'ساعة'],
    [60_000, 'm', 'min', 'minutes', 'دقائق'],
    [1000, 's', 'sec', 'ثانية'],
    [1, 'ms'],
  ] as const;
  const parts = fc
    .subarray([...units], { minLength: 1 })
    .chain((chosen) =>
      fc.tuple(
        ...chosen.map(([ms, ...names]) =>
          fc.record({ ms: fc.constant(ms), count: fc.nat(999), name: fc.constantFrom(...names) }),
        ),
      ),
    );
  fc.assert(
    fc.property(parts, locales, marks, (all, locale, gap) => {
      const typed = all.map(({ count, name }) => write(count, locale) + gap + name).join(gap);
      assert.equal(
        parseDuration(typed),
        all.reduce((sum, { count, ms }) => sum + count * ms, 0),
        typed,
      );
    }),
  );
});

test('a size is decimal, and binary with an i', () => {
  const units = fc.constantFrom(
    ...Object.entries({ B: 1, kB: 1e3, KB: 1e3, mb: 1e6, GB: 1e9, TB: 1e12, KiB: 2 ** 10, MiB: 2 ** 20, gib: 2 ** 30 }),
  );
  fc.assert(
    fc.property(fc.nat(4000), units, locales, marks, (quarters, [name, bytes], locale, gap) => {
      assert.equal(parseSize(write(quarters / 4, locale) + gap + name), (quarters * bytes) / 4);
    }),
  );
});

test('a field converts another unit into its own', () => {
  assert.deepEqual(
    [
      parseNumberInUnit('MB/s', '10'),
      parseNumberInUnit('MB/s', '10 MB'),
      parseNumberInUnit('MB/s', '1.5 GB/s'),
      parseNumberInUnit('MiB', '2 GB'),
      parseNumberInUnit('s', '1.1h'),
      parseNumberInUnit('s', '10 MB'),
    ],
    [10, 10, 1500, 2048, 3960, undefined],
  );
});

test('what is unclear is refused', () => {
  for (const [parse, refused] of [
    [parseNumber, ['', ' ', '1,5', '1,500', '1.2.3', '1 2', '12abc', 'Infinity', '1e999', '1,000 000']],
    [parseInteger, ['', '1.5', '1.000', '-1', '9007199254740993']],
    [parseDuration, ['', '5', 'h', '1M', '1 month', '1,5 h', '30m 1h', '1h 1h', '1h 30', '1h-5m', '1 constructor']],
    [parseSize, ['', '5', 'MB', '10 M', '10 Mb', '1,5 GB', '1 GB 5 MB']],
  ] as const) {
    for (const typed of refused) assert.equal(parse(typed), undefined, typed);
  }
});
