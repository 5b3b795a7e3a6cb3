import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NGINX_CACHE_RULES, nginxConfigTestError, requireOnlyCacheDirectives } from './cache-rules.ts';

test('rules of caching may come over the wire', () => {
  const own = 'location /a/ { proxy_pass http://shop; add_header Cache-Control "public, max-age=60"; } # why;{';
  for (const text of [NGINX_CACHE_RULES.seed, NGINX_CACHE_RULES.none, own, own.replaceAll('; ', ';\r\n'), ''])
    requireOnlyCacheDirectives(text);
});

test('nothing else may, however it is hidden', () => {
  for (const text of [
    'location /x { alias /; }',
    'access_log /tmp/x;',
    'expires 1h; include /etc/passwd;',
    'location /x { proxy_pass http://127.0.0.1:22; }',
    '"root" /;',
    'location /x { "root" ""; "dav_methods" "PUT"; }',
    '"access_log" expires;',
    'add_header a b#; root /;',
    'add_header a b\u00a0#; root /;',
    'add_header a" "b\n# "; root /;',
    'add_header a b\\ #; root /;',
    '} server { listen 80;',
  ])
    assert.throws(() => requireOnlyCacheDirectives(text), { code: 'bad_request' }, text);
});

test('whichever sign is left out of the rules, it is a syntax error with its line', () => {
  const text = `${NGINX_CACHE_RULES.seed}location /a/ { proxy_pass http://shop; add_header Vary "Accept, Cookie"; expires 1h; }\n`;
  for (const { 0: sign, index } of text.matchAll(/(?<!^#.*)[;{}"]/gm)) {
    const before = text.slice(0, index);
    // A block that is not closed is named by its first line.
    const line = (sign === '}' ? before.slice(0, before.lastIndexOf('{')) : before).split('\n').length;
    const message = new RegExp(`^Syntax error in line ${line}: .*${sign === '}' ? '{' : sign}`);
    assert.throws(
      () => requireOnlyCacheDirectives(before + text.slice(index + 1)),
      { message },
      `${sign} in line ${line}`,
    );
  }
  for (const [wrong, message] of [
    ['\n}', /^Syntax error in line 2/],
    ['expires 1h;;', /^Syntax error in line 1/],
    ['expires 1h؛\nproxy_cache edge;', /^Syntax error in line 1/],
    ['\n\nproxy_pas http://shop;', /line 3 .*proxy_pas /],
  ] as const)
    assert.throws(() => requireOnlyCacheDirectives(wrong), { message }, wrong);
  assert.match(
    nginxConfigTestError('"expires" directive invalid value in cache-rules.conf:4').message,
    /^Syntax error in line 4/,
  );
});
