// How far away a client's servers are. Over a VPN, round trips and bytes decide the speed. Next to the servers the processors do, and
// compression or more connections would only cost time.

import type { MongoClient } from 'mongodb';
import { limits } from '../../../../shared/limits.ts';

/** A run may open so many connections to one member. */
export const MAX_RUN_CONNECTIONS = 32;

/** By the class of its connections, which each client has to itself. */
const fastestReplyMs = new WeakMap<object, number>();

/** A busy server or console only makes replies slower, so the fastest one shows the link. */
export function noteReplyTime(connectionType: object, ms: number): void {
  fastestReplyMs.set(connectionType, Math.min(ms, fastestReplyMs.get(connectionType) ?? Infinity));
}

export function hasSlowLink(connectionType: object): boolean {
  return (fastestReplyMs.get(connectionType) ?? 0) > limits.slowLinkMs;
}

/** False until the client has had a reply. */
export function isFarAway({ options }: MongoClient): boolean {
  return hasSlowLink((options as { readonly connectionType?: object }).connectionType ?? options);
}

/** How many collections to work on at once. `nearby` is the number for servers that are not far away. */
export function collectionsAtOnce(client: MongoClient, nearby: number): number {
  return isFarAway(client) ? MAX_RUN_CONNECTIONS : nearby;
}
