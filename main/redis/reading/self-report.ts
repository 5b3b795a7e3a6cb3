// What a node says of itself, besides its figures. It is taken from its replies as they arrive, so that little is left to do when the
// last node has answered.

import type { RedisNode } from '../../../shared/model/redis.ts';
import { isEmpty, numberOf, interned, type RedisInfo } from './parse-info.ts';
import { knowledgeOf, type ClusterKnowledge } from './peer-views.ts';

export interface SelfReport extends Pick<
  RedisNode,
  'version' | 'replicationId' | 'maxMemoryPolicy' | 'replicationLink' | 'loadingMs'
> {
  /** False where it may not tell its INFO. */
  readonly hasInfo: boolean;
  /** How far it has written its stream. Null unless it calls itself a primary. */
  readonly primaryOffset: number | null;
  /** How far it has applied the stream of its primary. */
  readonly replicaOffset: number | null;
  readonly isLinkUp: boolean;
  /** Null outside a cluster, and where it may not tell. */
  readonly knowledge: ClusterKnowledge | null;
  readonly clusterState: 'ok' | 'fail' | null;
}

/** Texts that are as `before` stay the very same ones: those are compared at a glance. */
export function parseSelfReport(info: RedisInfo, clusterInfo: RedisInfo | null, before?: SelfReport): SelfReport {
  const steady = (was: string | undefined, is = ''): string => (was === is ? was : interned(is));
  const link = info.get('master_link_status');
  const state = clusterInfo?.get('cluster_state');
  return {
    // Valkey names a Redis it is compatible with beside its own version.
    version: steady(before?.version, info.get('valkey_version') ?? info.get('redis_version')),
    replicationId: steady(before?.replicationId, info.get('master_replid')),
    maxMemoryPolicy: steady(before?.maxMemoryPolicy, info.get('maxmemory_policy')),
    replicationLink: info.get('master_sync_in_progress') === '1' ? 'syncing' : oneOf(link, 'up', 'down'),
    // A server that loads answers INFO, and nothing else.
    loadingMs: info.get('loading') === '1' ? Math.max(0, numberOf(info, 'loading_eta_seconds') ?? 0) * 1000 : null,
    hasInfo: !isEmpty(info),
    primaryOffset: info.get('role') === 'master' ? numberOf(info, 'master_repl_offset') : null,
    replicaOffset: numberOf(info, 'slave_repl_offset'),
    isLinkUp: link === 'up',
    knowledge: knowledgeOf(clusterInfo),
    clusterState: oneOf(state, 'ok', 'fail'),
  };
}

function oneOf<const Word extends string>(said: string | undefined, ...words: readonly Word[]): Word | null {
  return words.find((word) => word === said) ?? null;
}
