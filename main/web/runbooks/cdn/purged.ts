// What a purge is asked to remove, read the same way for every cache.

import { z } from 'zod';
import type { WebsiteConfig } from '../../../../shared/model/places/site.ts';
import { isUrlOnSite } from '../../../fleet/profiles/site-of.ts';
import { appError } from '../../../kit/app-error.ts';
import { parameter } from '../../../../shared/input/parameter-form.ts';

export const CachePurgeParameters = z.strictObject({
  paths: parameter(z.string().max(100_000).default(''), { kind: 'list' }),
});

export interface CachePurgeTarget {
  /** Null: on every host of the site. */
  readonly origin: string | null;
  /** With its query, encoded as a browser sends it. It may hold one `*`. */
  readonly path: string;
}

/** Paths, or whole addresses of the site; none: its listed addresses. Throws `bad_request`. */
export function parseCachePurgeTargets(site: WebsiteConfig, typed: string): readonly CachePurgeTarget[] {
  const named = typed.split(/[\s,]+/).filter(Boolean);
  return [...new Set(named.length > 0 ? named : site.addresses)].map((one) => {
    const isPath = /^\/(?![/\\])/.test(one);
    const url = URL.parse(one, isPath ? site.addresses[0] : undefined);
    if (url === null || one.split('*').length > 2) throw appError('bad_request', 'edge.no-path', { path: one });
    if (!isUrlOnSite(site, url)) throw appError('bad_request', 'edge.not-on-site', { address: url.origin });
    return { origin: isPath ? null : url.origin, path: url.pathname + url.search };
  });
}
