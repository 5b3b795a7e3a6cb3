import assert from 'node:assert/strict';
import { test } from 'node:test';
import { restoreNamespacePatterns } from '../mongo/in-place/restore-names.ts';
import type { NamedEvent } from '../revert/ledger/saved-events.ts';
import { hashedNames, runThatWrote } from './data-changes.ts';

function ownerOf(event: NamedEvent, pattern: string, runbookId = 'redis.invalidate-keys'): string | undefined {
  const run = { runId: 'run', runbookId, operator: 'dba', fromMs: 100_000, toMs: 101_000 };
  return runThatWrote([{ ...run, mongo: [], redis: hashedNames('run', [pattern]) }], event)?.runId;
}

const FLUSH: NamedEvent = { database: 'redis', kind: 'flushall', atMs: 100_500, toMs: 100_500, count: 1 };

/** Its keys expire a minute after the commands. */
const expiryOf = (keys: string[], sentMs = 100_500): NamedEvent => ({
  ...{ ...FLUSH, kind: 'updates', atMs: sentMs, toMs: sentMs + 60_000, families: ['cart:*'] },
  burst: { fromMs: sentMs, toMs: sentMs, shapes: [], usualCount: 0, examples: new Map([['cart:*', keys]]) },
});

test('a run owns the keys that expire later because of it, and no later commands', () => {
  assert.equal(ownerOf(expiryOf(['cart:1']), 'cart:*'), 'run');
  assert.equal(ownerOf(expiryOf(['cart:1'], 110_000), 'cart:*'), undefined);
});

test('a run on a part of a family owns the writes to that part', () => {
  assert.equal(ownerOf(expiryOf(['cart:10', 'cart:11']), 'cart:1*'), 'run');
  assert.equal(ownerOf(expiryOf(['cart:10', 'cart:21']), 'cart:1*'), undefined);
});

test('a flush during a restore of all keys is not that restore’s', () => {
  assert.deepEqual([ownerOf(FLUSH, '*', 'backup.restore'), ownerOf(FLUSH, '*', 'redis.command')], [undefined, 'run']);
});

test('a drop beside a restore or during a revert is a client’s', () => {
  const ownsDrop = (runbookId: string, patterns: readonly string[], collection: string): boolean => {
    const run = { runId: 'run', runbookId, operator: 'dba', fromMs: 100_000, toMs: 101_000 };
    const drop: NamedEvent = { ...FLUSH, database: 'mongo', kind: 'drop', collections: [collection] };
    return runThatWrote([{ ...run, redis: [], mongo: hashedNames('run', patterns) }], drop) !== undefined;
  };
  const owned = (isInPlace: boolean): string[] =>
    ['shop.orders', 'shop.__restore_1234abcd.orders', 'shop__restore_1234abcd.*', 'shops.orders'].filter((name) =>
      ownsDrop('backup.restore', restoreNamespacePatterns(['shop'], isInPlace), name),
    );
  assert.deepEqual(owned(false), ['shop.__restore_1234abcd.orders', 'shop__restore_1234abcd.*']);
  assert.deepEqual(owned(true), ['shop.orders', ...owned(false)]);
  assert.equal(ownsDrop('backup.revert', ['shop.orders'], 'shop.orders'), false);
});
