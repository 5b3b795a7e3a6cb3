import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cacheStatusFromHeaders } from './cache-status.ts';
import { evaluateCacheHeaders } from './judge.ts';

test('the cache status is read from the header of each kind of cache', () => {
  const cases: readonly (readonly [Record<string, string>, string])[] = [
    [{}, 'NONE'],
    [{ 'cf-cache-status': 'DYNAMIC' }, 'DYNAMIC'],
    [{ 'cf-cache-status': 'MISS', 'x-cache-status': 'HIT' }, 'MISS'],
    [{ 'cf-cache-status': 'DYNAMIC', 'x-cache-status': 'HIT' }, 'HIT'],
    [{ 'x-cache-status': 'UPDATING' }, 'STALE'],
    [{ 'x-cache': 'Miss from cloudfront' }, 'MISS'],
    [{ 'x-cache': 'RefreshHit from cloudfront' }, 'REVALIDATED'],
    [{ 'x-cache': 'MISS, HIT' }, 'HIT'],
    [{ 'x-cache': 'TCP_MEM_HIT from a23' }, 'HIT'],
    [{ 'cache-status': 'Origin; fwd=uri-miss, "Edge, Inc; fwd=miss"; hit; ttl=30' }, 'HIT'],
    [{ 'cache-status': 'Edge; hit; ttl=-4' }, 'STALE'],
    [{ 'cache-status': 'Edge; hit=?0; fwd=vary-miss' }, 'MISS'],
    [{ 'cache-status': 'Edge; fwd=stale; fwd-status=304' }, 'REVALIDATED'],
    [{ 'cache-status': 'Edge; fwd=bypass' }, 'BYPASS'],
  ];
  for (const [headers, status] of cases)
    assert.equal(cacheStatusFromHeaders(new Headers(headers)), status, JSON.stringify(headers));
});

test('an address is judged by how long caches may keep it, and by what they did', () => {
  const HIT = { 'x-cache': 'HIT' };
  const cases: readonly (readonly [string, string | null, Record<string, string>, string])[] = [
    ['/assets/a.js', 'Public, Max-Age=31536000, immutable', HIT, 'follows'],
    ['/assets/a.html', 'max-age=3600', {}, 'differs'],
    ['/assets/a.js', 'max-age=31536000', { 'cf-cache-status': 'DYNAMIC' }, 'differs'],
    ['/assets/a.js', 'max-age=31536000', { ...HIT, 'set-cookie': '__cf_bm=1' }, 'follows'],
    ['/assets/a.js', 'public, max-age=31536000', { ...HIT, 'set-cookie': 'session=1' }, 'leaks'],
    ['/images/a.png', 'private, max-age=2592000', {}, 'differs'],
    ['/a/b.html', 's-maxage=3600, max-age=0', {}, 'follows'],
    ['/a.html', 's-maxage=3600, max-age=86400', {}, 'differs'],
    ['/a.html', null, { date: 'Tue, 01 Dec 2026 10:00:00 GMT', expires: 'Tue, 01 Dec 2026 11:00:00 GMT' }, 'follows'],
    ['/a.html', 'private', {}, 'private'],
    ['/account', 'private', HIT, 'leaks'],
    ['/account', 'max-age=5', HIT, 'no-rule'],
    ['/api/a', 'no-store', {}, 'follows'],
    ['/api/a', 'private, max-age=60', {}, 'differs'],
    ['/api/a', null, {}, 'differs'],
    ['/api/a', 'no-cache', { 'x-cache-status': 'REVALIDATED' }, 'follows'],
    ['/api/a', 'no-cache', HIT, 'leaks'],
  ];
  for (const [path, control, others, state] of cases) {
    const headers = new Headers({ ...others, ...(control && { 'cache-control': control }) });
    assert.equal(
      evaluateCacheHeaders(path, [headers, headers]).state,
      state,
      `${path} ${control} ${JSON.stringify(others)}`,
    );
  }
});

test('the advice names the header that decides', () => {
  const adviceFor = (path, headers) => evaluateCacheHeaders(path, [new Headers(headers)]).why?.en;
  for (const name of ['CDN-Cache-Control', 'Cloudflare-CDN-Cache-Control', 'Surrogate-Control'])
    assert.match(adviceFor('/api/a', { 'cache-control': 'no-store', [name]: 'max-age=600' }), RegExp(`in ${name}`));
  assert.match(adviceFor('/assets/a.js', { 'cache-control': 'max-age=31536000', vary: '*' }), /Vary: \*/);
});
