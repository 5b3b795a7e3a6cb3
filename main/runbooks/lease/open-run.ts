// Opens a run's connections to its servers. Takes all leases or none, in the same order everywhere. The connections send commands that
// change a server only while the leases are held, the profile is not read-only, and it is no dry run.

import { setTimeout as delay } from 'node:timers/promises';
import { randomBytes } from 'node:crypto';
import { AppError } from '../../../shared/errors.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import { isError } from '../../../shared/errors/kinds.ts';
import { Lifetime } from '../../../shared/lifetime.ts';
import { readOnlySessionError } from '../../servers/connect/server-error.ts';
import type { RedisAccess } from '../../servers/redis/redis-access.ts';
import type { LeaseName, LeasedRun, OpenLeasedRun, TakeLeaseOptions, LeaseTarget, AcquiredLease } from './lease.ts';
import { type LeaseFenceWatch, watchLeaseFence, takeMongoLease } from './mongo-lease.ts';
import { runConnectionName } from './redis-lease-names.ts';
import { takeRedisLease } from './redis-lease.ts';
import { appError, errorPart, errorWording } from '../../kit/app-error.ts';
import { LEASE_TARGET_LABELS } from './lease-errors.ts';
import type { Wording } from '../../../shared/text.ts';
import { isRedisError } from '../../servers/redis/errors.ts';

export interface OpenLeasedRunOptions<Context extends LeaseTarget> {
  /** The connections used for planning, which only read. */
  contextOf(profileId: string, signal: AbortSignal): Context | Promise<Context>;
  /** Asked again before every command that changes a server. */
  isReadOnly(profileId: string): boolean;
  /** The session stays as it is until the result is called: the leases are given back through it. */
  keepSession?(profileId: string): () => Promise<void>;
}

/** The leases on one kind of servers. Every console takes them in the order of these names. */
interface Part {
  readonly area: LeaseName['area'];
  readonly scopes: readonly LeaseName['scope'][];
  readonly writes: boolean;
}

interface Taken {
  readonly part: Part;
  readonly isExempt?: boolean;
  readonly lease: AcquiredLease | null;
  readonly reader: LeaseFenceWatch | null;
  readonly remarks: readonly Wording[];
}

/** A lease that cannot be given back in this time expires by itself. */
const CLOSE_MS = 10_000;

/** Servers that fall silent at the end of a run must not keep the console from closing. */
async function atMost(work: Promise<void> | undefined): Promise<void> {
  await Promise.race([work, delay(CLOSE_MS, undefined, { ref: false })]);
}

export function createOpenLeasedRun<Context extends LeaseTarget>(
  options: OpenLeasedRunOptions<Context>,
): OpenLeasedRun<Context> {
  return async (request) => {
    const { profileId, mayWrite, signal } = request;
    const isReadOnly = (): boolean => !request.isAllowed && options.isReadOnly(profileId);
    const base = await options.contextOf(profileId, signal);
    // A move writes to servers that it has fenced.
    const passesWriteBlock = request.names.some(({ scope }) => scope === 'move');
    if (passesWriteBlock) base.mongo?.expectWriteBlock();
    const parts = partsOf(request.names);
    if (mayWrite && isReadOnly()) throw readOnlyError(base);
    let connections: Lifetime | undefined;
    const token = randomBytes(9).toString('base64url');
    const taken: Taken[] = [];
    const leaveSession = options.keepSession?.(profileId);
    let isLost = false;
    const onLost = (error: AppError): void => {
      if (isLost) return;
      isLost = true;
      request.onLost(error);
    };

    // Connections that would not close go with the process.
    const disconnect = (): Promise<void> => atMost(connections?.dispose().catch(discardAs('clean-up')));

    async function close(): Promise<void> {
      await disconnect();
      for (const { lease } of [...taken].reverse()) await atMost(lease?.release());
      await atMost(leaveSession?.());
    }

    try {
      for (const part of parts)
        taken.push(await takeStrictest(part, base, { ...request, token, scopes: part.scopes, onLost }));
    } catch (error) {
      await close();
      throw error;
    }

    const leaseOf = (area: Part['area']): Taken | undefined => taken.find(({ part }) => part.area === area);

    function connect(): Context {
      const lifetime = (connections = new Lifetime(`run ${request.holder.runId}`));
      function assertMayChange(): void {
        if (lifetime.ended) throw appError('cancelled', 'lease.run-ended');
        if (!mayWrite) throw appError('denied', 'lease.run-may-only-read-nothing');
        if (isReadOnly()) throw readOnlyError(base);
      }
      /** Called right before a command that changes a server is sent. */
      function permit(area: Part['area']): void {
        assertMayChange();
        const mine = leaseOf(area);
        if (!mine?.part.writes || mine.lease === null) throw readOnlySessionError();
        mine.lease.assertHeld();
      }

      // A busy server refuses CLIENT SETNAME, so the connections of a healing run have no name.
      const armed = { lifetime, token: leaseOf('redis')?.isExempt ? null : token, permit: () => permit('redis') };
      return {
        ...base,
        assertMayChange,
        redis: base.redis && redisOf(base.redis, leaseOf('redis'), armed),
        mongo: leaseOf('mongo')?.part.writes
          ? (base.mongo?.forRun({ lifetime, permit: () => permit('mongo'), passesWriteBlock }) ?? null)
          : base.mongo,
      };
    }

    let context = connect();
    return {
      get context() {
        return context;
      },
      disconnect,
      async reconnect() {
        await disconnect();
        if (mayWrite) for (const { lease } of taken) await lease?.fenceOwnConnections?.();
        context = connect();
        // A command on the run's own client waits for its unanswered changes. A step may read through the session instead.
        if (mayWrite && leaseOf('mongo')?.part.writes) await Promise.allSettled([pingPrimary(context)]);
      },
      leases: taken.flatMap(({ lease }) => lease?.views ?? []),
      remarks: taken.flatMap(({ remarks }) => remarks),
      assertHeld() {
        for (const { lease } of taken) lease?.assertHeld();
      },
      async verify() {
        for (const { lease, reader } of taken) {
          lease?.assertHeld();
          await reader?.verify();
        }
      },
      close,
    } satisfies LeasedRun<Context>;
  };
}

async function pingPrimary({ mongo }: LeaseTarget): Promise<void> {
  await mongo?.client().db('admin').command({ ping: 1 });
}

/** Sorted, so that two consoles that want the same leases meet at the first one, and neither holds what the other waits for. */
function partsOf(names: readonly LeaseName[]): readonly Part[] {
  return (['mongo', 'redis'] as const).flatMap((area) => {
    const own = names.filter((name) => name.area === area);
    const scopes = [...new Set(own.map(({ scope }) => scope))].toSorted();
    return own.length === 0 ? [] : [{ area, scopes, writes: own.some(({ writes }) => writes) }];
  });
}

/** Stands where no server could keep a lease. */
const UNKEPT: AcquiredLease = {
  views: [],
  remarks: [],
  assertHeld: () => undefined,
  confirm: async () => undefined,
  release: async () => undefined,
};

/** A repair beside other changes is exempt from the lease only if the servers cannot keep one. */
async function takeStrictest(part: Part, servers: LeaseTarget, options: TakeLeaseOptions): Promise<Taken> {
  // A lease in Redis is a connection, which a restart beside the watch would close.
  if (part.area === 'redis' && part.scopes.includes('watch'))
    return { part, lease: UNKEPT, reader: null, remarks: [], isExempt: true };
  const isExempt = (part.area === 'redis' ? options.healsRedis : options.bringsPrimary) === true;
  if (isExempt && options.alsoChanges?.includes(part.area)) {
    try {
      return await take(part, servers, { ...options, healsRedis: false, bringsPrimary: false });
    } catch (error) {
      if (!(error instanceof AppError) || error.code === 'conflict' || options.signal.aborted) throw error;
    }
  }
  return { ...(await take(part, servers, options)), isExempt };
}

async function take(part: Part, { redis, mongo }: LeaseTarget, options: TakeLeaseOptions): Promise<Taken> {
  const none: Taken = { part, lease: null, reader: null, remarks: [] };
  try {
    if (part.area === 'redis') {
      if (redis === null) return none;
      if (redis.isBehindProxy()) return { ...none, lease: UNKEPT, remarks: [errorPart('lease.withheld')] };
      const lease = await takeRedisLease(redis, options);
      if (options.restartsRedis) {
        await lease.release(); // taking it has shown that no other run is at work
        return { ...none, lease: UNKEPT };
      }
      return { ...none, lease, remarks: lease.remarks };
    }
    if (mongo === null) return none;
    if (options.bringsPrimary) return { ...none, lease: UNKEPT };
    if (!part.writes) return { ...none, reader: await watchLeaseFence(mongo, options) };
    const lease = await takeMongoLease(mongo, options);
    return { ...none, lease, remarks: lease.remarks };
  } catch (error) {
    // No console can hold a lease on such a server, so the locks of this machine are all there is. The plan has warned of that.
    if (part.area === 'redis' && isRedisError(error, 'withheld'))
      return { ...none, lease: UNKEPT, remarks: [errorPart('lease.withheld')] };
    // Such a user can make the same change with any other client. A lease that it may read is still respected.
    if (mongo && options.changesOnlyCollections && isError(error, 'lease.mongodb-does-not-let-user')) {
      await watchLeaseFence(mongo, options).catch((unread: unknown) => {
        if (!isError(unread, 'lease.mongodb-does-not-let-user')) throw unread;
      });
      return { ...none, lease: UNKEPT, remarks: [errorPart('lease.denied')] };
    }
    // A run that only copies may go on while the other kind of server is down, and as a user who may not see leases.
    const isPassable =
      error instanceof AppError &&
      (['unreachable', 'timeout', 'denied', 'unsupported'].includes(error.code) ||
        (options.noRestoreOn?.includes(part.area) === true && isUnavailable(error)));
    const isHealing = part.area === 'redis' && options.healsRedis === true && isUnavailable(error);
    if (!isHealing && (part.writes || !isPassable)) throw error;
    return {
      ...none,
      lease: isHealing ? UNKEPT : null,
      remarks: [
        errorPart('lease.none', { target: LEASE_TARGET_LABELS[part.area], message: errorWording(error as AppError) }),
      ],
    };
  }
}

function isUnavailable(error: unknown): boolean {
  return error instanceof AppError && ['unreachable', 'timeout', 'limited'].includes(error.code);
}

interface Armed {
  readonly lifetime: Lifetime;
  readonly token: string | null;
  permit(): void;
}

/** The session's own connection if the run has no part in Redis. It only reads, and has no raw sockets. */
function redisOf(redis: RedisAccess, taken: Taken | undefined, { lifetime, token, permit }: Armed): RedisAccess {
  if (taken === undefined) return redis;
  const { lease, part } = taken;
  const connectionName = lease === null || token === null ? null : runConnectionName(part.scopes, token);
  return redis.forRun({
    lifetime,
    permit,
    connectionName,
    confirm: async () => lease?.confirm(),
    onOwnKill: () => lease?.onOwnKill?.(),
  });
}

function readOnlyError({ profile }: LeaseTarget): AppError {
  return appError('denied', 'lease.read-only-nothing-can-changed', { name: profile.name });
}
