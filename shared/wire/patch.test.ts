import { test } from 'node:test';
import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { applyStreamPatch, diffStreamState, type StreamStatePatch } from './patch.ts';
import { isJsonEqual } from './same.ts';

interface State {
  readonly clock: unknown;
  readonly note: unknown;
  readonly nodes: Readonly<Record<string, unknown>>;
  readonly events: Readonly<Record<string, unknown>>;
}
const TABLES = ['nodes', 'events'] as const;

/** Few ids, so that rows come, change and go; and the ones that break naive code. */
const id = fc.constantFrom('a', 'b', '1', '10', '__proto__', 'constructor', 'toString', '');
const row = fc.jsonValue({ maxDepth: 2 });
const table = fc.array(fc.tuple(id, row), { maxLength: 6 }).map((rows): Record<string, unknown> => {
  const made: Record<string, unknown> = {};
  for (const [name, value] of rows)
    Object.defineProperty(made, name, { value, enumerable: true, configurable: true, writable: true });
  return made;
});
const state: fc.Arbitrary<State> = fc.record(
  { clock: fc.jsonValue({ maxDepth: 1 }), note: row, nodes: table, events: table },
  { noNullPrototype: true },
);

/** As it arrives on the other side of a wire. */
function overTheWire(patch: StreamStatePatch): StreamStatePatch {
  return JSON.parse(JSON.stringify(patch)) as StreamStatePatch;
}

/** JSON text with sorted keys: equal exactly when two states are the same on a wire. */
function canonical(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(canonical).join()}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(Object.is(value, -0) ? 0 : value);
  const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${entries.map(([key, part]) => `${JSON.stringify(key)}:${canonical(part)}`).join()}}`;
}

test('apply(a, diff(a, b)) is b, over a wire too', () => {
  fc.assert(
    fc.property(state, state, (a, b) => {
      const patch = diffStreamState(a, b, TABLES);
      const arrived = patch === undefined ? a : applyStreamPatch(a, overTheWire(patch));
      assert.equal(canonical(arrived), canonical(b));
    }),
    { numRuns: 2000 },
  );
});

test('figures arrive exactly, tick after tick, whether they are whole, huge, broken or missing', () => {
  const whole = fc.oneof(
    fc.integer({ min: -3, max: 3 }).map((thousands) => thousands * 1000),
    fc.integer(),
    fc.constant(null),
  );
  const any = fc.oneof(whole, fc.maxSafeInteger(), fc.double({ noNaN: true, noDefaultInfinity: true }));
  const figures = fc.tuple(whole, any);
  const ids = fc.shuffledSubarray(['a', 'b', 'c', '10', '9'], { minLength: 4 });
  const tick = fc.tuple(ids, fc.array(figures, { minLength: 5, maxLength: 5 })).map(([names, rows]): State => {
    const nodes = Object.fromEntries(names.map((name, place) => [name, rows[place]]));
    return { clock: 1, note: null, nodes, events: {} };
  });
  fc.assert(
    fc.property(fc.array(tick, { minLength: 2, maxLength: 5 }), (ticks) => {
      let shown = JSON.parse(JSON.stringify(ticks[0])) as State;
      for (const [index, now] of ticks.slice(1).entries()) {
        shown = applyStreamPatch(shown, overTheWire(diffStreamState(ticks[index]!, now, TABLES) ?? {}));
        assert.equal(canonical(shown), canonical(now));
      }
    }),
    { numRuns: 2000 },
  );
});

test('no difference, no patch', () => {
  fc.assert(fc.property(state, (a) => assert.equal(diffStreamState(a, structuredClone(a), TABLES), undefined)));
});

test('neither input of a patch is changed', () => {
  fc.assert(
    fc.property(state, state, (a, b) => {
      const before = canonical([a, b]);
      const patch = diffStreamState(a, b, TABLES);
      if (patch !== undefined) applyStreamPatch(a, patch);
      assert.equal(canonical([a, b]), before);
    }),
  );
});

test('what a patch does not name keeps its identity', () => {
  const a: State = { clock: 1, note: null, nodes: { x: { n: 1 }, y: { n: 2 } }, events: { e: { n: 3 } } };
  const b = applyStreamPatch(a, { put: { nodes: { x: { n: 9 } } } });
  assert.equal(b.nodes['y'], a.nodes['y']);
  assert.equal(b.events, a.events);
  assert.deepEqual(b.nodes['x'], { n: 9 });
});

test('a row called __proto__ is a row, and no prototype is touched', () => {
  const hostile = JSON.parse('{"put":{"nodes":{"__proto__":{"polluted":true}}}}') as StreamStatePatch;
  const a: State = { clock: 1, note: null, nodes: {}, events: {} };
  const b = applyStreamPatch(a, hostile);
  assert.deepEqual(Object.keys(b.nodes), ['__proto__']);
  assert.equal(Object.getPrototypeOf(b.nodes), Object.prototype);
  assert.equal(({} as { polluted?: boolean }).polluted, undefined);
});

test('of a row that was there, only what changed is told; of most rows, whole columns without ids', () => {
  const rows = (ops: readonly number[]) =>
    Object.fromEntries(ops.map((each, index) => [`node ${index}`, [each, 2_147_483_648, null]]));
  const a: State = { clock: 1, note: null, nodes: rows([1, 2, 3, 4]), events: {} };
  const b: State = { ...a, nodes: rows([1, 2, 9, 4]) };
  const c: State = { ...a, nodes: rows([5, 6, 7, 4]) };
  assert.deepEqual(diffStreamState(a, b, TABLES), { change: { nodes: { 0: { steps: [2], values: [1], unit: 6 } } } });
  assert.deepEqual(diffStreamState(a, c, TABLES), { change: { nodes: { 0: { values: [1, 1, 1, 0], unit: 4 } } } });
  const arrived = applyStreamPatch(a, overTheWire(diffStreamState(a, c, TABLES)!));
  assert.deepEqual(arrived, c);
  assert.equal(arrived.nodes['node 3'], a.nodes['node 3'], 'a row without a change keeps its identity');
});

test('equality is by value and kind', () => {
  assert.ok(isJsonEqual({ a: [1, { b: null }] }, { a: [1, { b: null }] }));
  assert.ok(isJsonEqual(Number.NaN, Number.NaN));
  assert.ok(!isJsonEqual([], {}));
  assert.ok(!isJsonEqual({ a: undefined }, { b: undefined }));
  assert.ok(!isJsonEqual(null, {}));
  assert.ok(!isJsonEqual(1, '1'));
});
