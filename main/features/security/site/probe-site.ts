// Probes the site of a profile, origin by origin. A public one gets plain GETs alone until it shows the token: Marsad is no scanner for other
// people's systems.

import { AppError } from '../../../../shared/errors.ts';
import { PROOF_PATH, type Finding, type ProbeId } from '../../../../shared/model/ready/security.ts';
import type { Wording } from '../../../../shared/text.ts';
import { errorAdvice } from '../../../kit/app-error.ts';
import { atOnce } from '../../../kit/at-once.ts';
import {
  failed,
  lazily,
  passed,
  runProbes,
  unknown,
  type ProbeOutcome,
  type SecurityProbes,
  type ProbeContext,
} from '../finding.ts';
import { isPrivate } from '../networks.ts';
import { tlsProbes, type TlsFixes } from '../tls-probes.ts';
import { missingPage, probeCors, probeErrorPages, probeLogins, probeRateLimit } from './own-site-probes.ts';
import { probeBanner, probeCookies, probeHeaders, probePolicy, w } from './page-probes.ts';
import { seen, shown, visitorOf, type VisitedPage, type SiteVisitor } from './visitor.ts';

const MAX_ORIGINS = 10;
const MAX_ADDRESSES = 10;
const AT_ONCE = 3;

export interface SiteProbing extends ProbeContext {
  readonly proofToken: string;
  readonly loginPaths: readonly string[];
  readonly burstPath?: string | undefined;
  /** Which addresses need no proof. Default: this machine and private networks. */
  readonly isOwn?: (address: string) => boolean;
}

const TLS_FIXES: TlsFixes = {
  protocols: { says: w('fix.nginx'), lines: 'ssl_protocols TLSv1.2 TLSv1.3;' },
  ciphers: { says: w('fix.nginx'), lines: 'ssl_ciphers ECDHE+AESGCM:ECDHE+CHACHA20;' },
  certificate: { says: w('fix.certificate'), lines: 'ssl_certificate /etc/nginx/fullchain.pem;' },
};
const TO_HTTPS = {
  says: w('fix.https'),
  lines: 'server {\n    listen 80;\n    return 301 https://$host$request_uri;\n}',
};

export async function probeSite(
  addresses: readonly string[],
  probing: SiteProbing,
): Promise<{ readonly findings: readonly Finding[]; readonly limits: readonly Wording[] }> {
  const urls = [...new Set(addresses.map((address) => new URL(address).href))].map((href) => new URL(href));
  const origins = Map.groupBy(urls, ({ origin }) => origin);
  const chosen = [...origins.values()].slice(0, MAX_ORIGINS).map((all) => all.slice(0, MAX_ADDRESSES));
  const probeOne = async (some: readonly URL[]): Promise<readonly Finding[]> => {
    const own = { ...probing, burstPath: some === chosen[0] ? probing.burstPath : undefined };
    const probes = await probesOf(some, [...origins.keys()], own).catch((error: unknown): SecurityProbes => {
      if (!(error instanceof AppError)) throw error;
      return allUnknown(own, errorAdvice(error));
    });
    return runProbes({ kind: 'site', target: some[0]!.origin }, probes, probing);
  };
  const left = urls.length - chosen.flat().length;
  // A burst would make the probes beside it meet the limit, so its origin has the site to itself, and comes last.
  const others = await atOnce(chosen.slice(1), AT_ONCE, probeOne, probing.signal);
  return {
    findings: [...others.flat(), ...(await probeOne(chosen[0]!))],
    limits: [
      ...(left > 0 ? [w('limit.addresses', { left, origins: MAX_ORIGINS, each: MAX_ADDRESSES })] : []),
      ...(probing.burstPath === undefined ? [w('limit.burst')] : []),
      w('limit.code'),
    ],
  };
}

function allUnknown({ burstPath }: SiteProbing, why: Wording, evidence: ProbeOutcome['evidence'] = []): SecurityProbes {
  const ids: readonly ProbeId[] = ['https', 'headers', 'cookies', 'cors', 'error-pages', 'needs-login'];
  const asked = burstPath === undefined ? ids : [...ids, 'rate-limit'];
  return Object.fromEntries(asked.map((id) => [id, () => unknown(why, evidence)]));
}

async function probesOf(
  urls: readonly URL[],
  listed: readonly string[],
  probing: SiteProbing,
): Promise<SecurityProbes> {
  const { burstPath, loginPaths, signal } = probing;
  const visitor = await visitorOf(urls[0]!, listed, signal);
  const ways: (readonly VisitedPage[])[] = [];
  for (const url of urls) ways.push(await visitor.follow(url));
  const pages = ways.map((way) => way.at(-1)!).filter(({ next }) => next === null);
  const https = () => probeHttps(visitor, ways, listed);
  const [front] = pages;
  if (front === undefined) {
    const last = ways[0]!.at(-1)!;
    // Its findings stand under the origin that it leads to.
    const isListed = last.next!.origin !== last.url.origin && listed.includes(last.next!.origin);
    if (isListed && burstPath === undefined) return { https };
    return { ...allUnknown(probing, w('elsewhere', { address: shown(last.next!) }), [seen(last)]), https };
  }
  const { url } = front;
  const here = pages.filter((page) => page.url.origin === url.origin);
  const refusal = lazily(() => lacksProof(visitor, url, probing));
  const ifOwn = (probe: () => Promise<ProbeOutcome>) => async () => (await refusal()) ?? probe();
  const missing = lazily(() => missingPage(visitor, url));
  const tls = url.protocol === 'https:' ? tlsProbes(visitor.probeEndpoint(url), TLS_FIXES, probing) : null;
  // An error page may be of a proxy or a firewall, and says nothing of the headers of the site.
  const served = pages.filter(({ status }) => status < 400 || status === 401);
  const ofPages = (probe: (all: readonly VisitedPage[]) => ProbeOutcome | null) => () =>
    served.length > 0
      ? probe(served)
      : unknown(
          w('failing'),
          pages.map((page) => seen(page)),
        );
  return {
    https,
    headers: ofPages(probeHeaders),
    'content-policy': ofPages(probePolicy),
    banner: () => probeBanner(pages),
    cookies: () => probeCookies(ways.flat()),
    ...(tls && { ...tls, 'old-protocols': ifOwn(tls['old-protocols']), 'weak-ciphers': ifOwn(tls['weak-ciphers']) }),
    cors: ifOwn(() => probeCors(visitor, here)),
    'error-pages': ifOwn(async () => probeErrorPages(visitor, await missing(), here)),
    'needs-login': ifOwn(async () => probeLogins(visitor, front, await missing(), loginPaths)),
    ...(burstPath !== undefined && {
      'rate-limit': ifOwn(() => probeRateLimit(visitor, new URL(url.origin + burstPath))),
    }),
  };
}

/** Null where the site is the user's. The token is in no request, so a site that repeats what it is asked cannot show it. */
async function lacksProof(visitor: SiteVisitor, { origin }: URL, probing: SiteProbing): Promise<ProbeOutcome | null> {
  const { proofToken, isOwn = isPrivate } = probing;
  if (visitor.addresses.every(isOwn)) return null;
  const page = await visitor.get(new URL(origin + PROOF_PATH));
  if (page.status === 200 && page.body.match(/\S+/g)?.includes(proofToken)) return null;
  const lines = `location = ${PROOF_PATH} { return 200 "${proofToken}"; }`;
  return unknown(w('proof.missing'), [seen(page)], { says: w('fix.proof', { address: origin + PROOF_PATH }), lines });
}

async function probeHttps(
  visitor: SiteVisitor,
  ways: readonly (readonly VisitedPage[])[],
  listed: readonly string[],
): Promise<ProbeOutcome> {
  const endsPlain = (way: readonly VisitedPage[]): boolean =>
    (way.at(-1)!.next ?? way.at(-1)!.url).protocol !== 'https:';
  const plain = ways.filter(endsPlain);
  if (plain.length > 0)
    return failed(
      w('https.plain'),
      plain.flat().map((page) => seen(page)),
      TO_HTTPS,
    );
  const evidence = ways.flat().map((page) => seen(page));
  const { url } = ways[0]![0]!;
  if (url.protocol === 'http:') return passed(w('https.redirects'), evidence);
  const twin = new URL(`http://${url.hostname}/`);
  // Beside another port, port 80 may be another site's.
  if (url.port !== '' || listed.includes(twin.origin)) return passed(w('https.secure'), evidence);
  const way = await visitor.follow(twin).catch((error: unknown) => {
    if (error instanceof AppError) return null;
    throw error;
  });
  if (way === null) return passed(w('https.alone'), evidence);
  const reported = way.map((page) => seen(page));
  if (!endsPlain(way)) return passed(w('https.redirects'), reported);
  return way.at(-1)!.status >= 400 ? passed(w('https.alone'), reported) : failed(w('https.plain'), reported, TO_HTTPS);
}
