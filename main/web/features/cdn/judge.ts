// Whether the answers to one address follow its rule. Pure. How long an answer may be kept, http-cache-semantics says.

import CachePolicy from 'http-cache-semantics';
import { isCdnCacheHit, cdnRuleForPath, type CdnAuditedUrl, type CdnRule } from '../../../../shared/model/web/cdn.ts';
import { wordingsOf, type Wording } from '../../../../shared/text.ts';
import { cacheStatusFromHeaders } from './cache-status.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const words = wordingsOf(en, ar);

/** A lifetime from `Expires` and `Date` may be off by the second in which they were written. */
const SLACK_SECONDS = 2;

type Verdict = readonly [CdnAuditedUrl['state'], Wording | null];

/** Cloudflare adds cookies of its own behind its cache. */
const cookiesOf = (headers: Headers): string =>
  headers
    .getSetCookie()
    .filter((cookie) => !/^_{1,2}cf/.test(cookie))
    .join(', ');

/** A CDN obeys the first of these that is present, and then ignores Cache-Control and Expires (RFC 9213). */
const TARGETED_HEADERS = ['Cloudflare-CDN-Cache-Control', 'CDN-Cache-Control', 'Surrogate-Control'];

const targetedHeaderOf = (headers: Headers): string | undefined =>
  TARGETED_HEADERS.find((name) => /max-?age|no-store|no-cache|private/i.test(headers.get(name) ?? ''));

function asSeenByCdn(headers: Headers): Headers {
  const [name, seen] = [targetedHeaderOf(headers), new Headers(headers)];
  if (name === undefined) return seen;
  seen.set('cache-control', headers.get(name)!);
  seen.delete('expires');
  return seen;
}

function lifetimeOf(headers: Headers, shared: boolean): number {
  const { 'set-cookie': _all, ...others } = Object.fromEntries(headers);
  const cookies = cookiesOf(headers);
  // The library knows directives in lower case only.
  const control = others['cache-control'] && { 'cache-control': others['cache-control'].toLowerCase() };
  const answer = { status: 200, headers: { ...others, ...control, ...(cookies && { 'set-cookie': cookies }) } };
  // No guess from `Last-Modified`: a rule wants it said.
  return new CachePolicy({ method: 'GET', headers: {} }, answer, { shared, cacheHeuristic: 0 }).maxAge();
}

/** `answers`: the headers of requests that all ended with 200, in their order. */
export function evaluateCacheHeaders(
  path: string,
  answers: readonly Headers[],
): Omit<CdnAuditedUrl, 'address' | 'leadsTo'> {
  const last = answers.at(-1)!;
  const rule = cdnRuleForPath(path);
  const statuses = answers.map(cacheStatusFromHeaders);
  const cacheControl = last.get('cache-control');
  const lifetimeSeconds = lifetimeOf(asSeenByCdn(last), true);
  const isPrivate = /\b(?:private|no-store)\b(?!=)/i.test(cacheControl ?? '');
  const cookies = cookiesOf(last);

  function leak(): Verdict | undefined {
    if (!isCdnCacheHit(statuses.at(-1)!)) return undefined;
    if (isPrivate) return ['leaks', words('why.private-hit')];
    const isRepeated = cookies !== '' && answers.slice(0, -1).some((earlier) => cookiesOf(earlier) === cookies);
    if (isRepeated) return ['leaks', words('why.cookie-hit')];
    return rule?.seconds === 0 ? ['leaks', words('why.api-hit')] : undefined;
  }

  function against({ name, seconds }: CdnRule): Verdict {
    const wanted = seconds === 0 ? 'no-cache' : `max-age=${seconds}`;
    if (seconds > 0 && (isPrivate || (cookies !== '' && lifetimeSeconds === 0)))
      return [name === 'pages' ? 'private' : 'differs', words(isPrivate ? 'why.private' : 'why.cookie')];
    if (seconds > 0 && last.get('vary')?.includes('*')) return ['differs', words('why.vary')];
    if (cacheControl === null && !last.has('expires')) return ['differs', words('why.silent', { wanted })];
    if (Math.abs(lifetimeSeconds - seconds) > (seconds === 0 ? 0 : SLACK_SECONDS))
      return [
        'differs',
        words('why.lifetime', {
          wanted,
          header: targetedHeaderOf(last) ?? 'Cache-Control',
          keptMs: lifetimeSeconds * 1000,
        }),
      ];
    const inBrowser = lifetimeOf(last, false);
    if (inBrowser > seconds + (seconds === 0 ? 0 : SLACK_SECONDS))
      return ['differs', words('why.browser', { wanted, keptMs: inBrowser * 1000 })];
    const isNeverKept = seconds > 0 && !statuses.some(isCdnCacheHit) && statuses.some((status) => status !== 'NONE');
    return isNeverKept ? ['differs', words('why.never-hit')] : ['follows', null];
  }

  const [state, why] = leak() ?? (rule === undefined ? ['no-rule', null] : against(rule));
  return { rule: rule?.path ?? null, state, why, cacheControl, lifetimeSeconds, statuses };
}
