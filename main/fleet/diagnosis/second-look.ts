// Decides when the servers are asked for their own views. Without a symptom or a sign they never are.

import { formatAddress, isSocketPath } from '../../../shared/address.ts';
import type { Clock } from '../../../shared/clock.ts';
import { AppError } from '../../../shared/errors.ts';
import type { FleetState } from '../../../shared/model/fleet.ts';
import { presentIn } from '../../../shared/model/health.ts';
import type { MongoMember } from '../../../shared/model/mongo.ts';
import { Profile } from '../../../shared/model/profile.ts';
import type { RedisNode } from '../../../shared/model/redis.ts';
import type { MongoAccess } from '../../servers/mongo/mongo-access.ts';
import type { RedisAccess } from '../../servers/redis/redis-access.ts';
import type { PollTick } from '../areas/area.ts';
import { needsSecondLook } from './clues.ts';
import { findCauses } from './diagnose.ts';
import { NO_VIEWS, subjectOfProblem, type ServerViews } from './evidence.ts';
import { diagnosisRowOf } from './links.ts';

export interface SecondLook {
  readonly views: ServerViews;
  /** From a moment before. */
  readonly earlier: ServerViews;
}

export interface LookSources {
  readonly profile: Profile;
  readonly redis: RedisAccess | null;
  readonly mongo: MongoAccess | null;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** By area, from its last reading. */
export type Signs = Readonly<Record<keyof ServerViews, readonly string[] | undefined>>;

export function signsIn({ redis, mongo }: Pick<PollTick, 'redis' | 'mongo'>): Signs {
  return {
    redis: redis.kind === 'read' ? redis.reading.signs : [],
    mongo: mongo.kind === 'read' ? mongo.reading.signs : [],
  };
}

export const NO_LOOK: SecondLook = { views: NO_VIEWS, earlier: NO_VIEWS };

const AREAS = ['redis', 'mongo'] as const;
/** Longer than the pause between two heartbeats of MongoDB, or two greetings of Sentinels. */
const CONFIRM_MS = 2200;
const REST_MS = { least: 2000, afterSign: 30_000, most: 300_000 } as const;
const MAX_SERVERS = 24;

/** Another login with a wrong password would only fill the servers' logs. */
function symptomsIn(state: FleetState, area: keyof ServerViews): readonly string[] {
  if (state.trouble[area]?.code === 'denied') return [];
  const { split, unlisted = [] } = state[area] ?? {};
  return [
    ...Object.values(state.problems).flatMap((problem) =>
      problem.area === area && needsSecondLook(problem) ? [problem.id] : [],
    ),
    ...unlisted.flatMap(({ address, answers }) => (answers ? [address] : [])),
    ...(split ? ['split'] : []),
    ...(area === 'redis' && hasOnlyReplicas(state) ? ['only-replicas'] : []),
  ];
}

/** Replicas of each other can all report a working link, so that no server has a problem of its own. */
function hasOnlyReplicas({ redis, redisNodes }: FleetState): boolean {
  const nodes = redis?.mode === 'cluster' ? [] : presentIn(redisNodes);
  return nodes.length > 1 && nodes.every(({ role }) => role === 'replica');
}

const hasCause = ({ problems }: FleetState, area: string): boolean =>
  Object.values(problems).some((problem) => problem.area === area && diagnosisRowOf(problem).find);

/** In a large cluster, the servers that problems name and their primaries come first. */
function addressesIn(state: FleetState, area: keyof ServerViews, profile: Profile): readonly string[] {
  const rows = presentIn<RedisNode | MongoMember>(area === 'redis' ? state.redisNodes : state.mongoMembers);
  const named = Object.values(state.problems).flatMap((problem) => state.redisNodes[subjectOfProblem(problem)] ?? []);
  const first =
    area === 'redis' && rows.length > MAX_SERVERS
      ? named.flatMap((node) => [node, state.redisNodes[node.primary ?? ''] ?? node])
      : [];
  const { split = [], unlisted = [] } = state[area] ?? {};
  const needsSeeds =
    (rows.length === 0 || rows.some(({ presence }) => presence !== 'live')) &&
    !(area === 'redis' && profile.redis?.sentinel);
  const addresses = [
    ...[...first, ...rows]
      .filter(
        (row) => (row.port > 0 || isSocketPath(row.host)) && !('troubleCode' in row && row.troubleCode === 'denied'),
      )
      .map(formatAddress),
    ...split.flatMap(({ primary }) => primary ?? []),
    ...unlisted.map(({ address }) => address),
    ...(needsSeeds ? (profile[area]?.seeds ?? []) : []),
  ];
  return [...new Set(addresses)].slice(0, MAX_SERVERS);
}

/** Reads the areas that give a reason. Where it finds a cause that `state` does not have yet, it reads once more. */
export async function takeSecondLook(sources: LookSources, state: FleetState, signs: Signs): Promise<SecondLook> {
  const wanted = (area: keyof ServerViews): readonly string[] =>
    symptomsIn(state, area).length > 0 || signs[area]?.length || hasCause(state, area)
      ? addressesIn(state, area, sources.profile)
      : [];
  async function read(): Promise<ServerViews> {
    const [redis = [], mongo = []] = await Promise.all([
      sources.redis?.serverViews(wanted('redis')),
      sources.mongo?.serverViews(wanted('mongo')),
    ]);
    return { redis, mongo };
  }
  /** A new connection takes longer than a poll, so a server that answers polls gets a second try. */
  async function readPatiently(): Promise<ServerViews> {
    const views = await read();
    const polled = [
      ...presentIn(state.redisNodes).filter(({ troubleCode }) => troubleCode === null),
      ...presentIn(state.mongoMembers).filter(({ presence }) => presence === 'live'),
    ].map(formatAddress);
    return [...views.redis, ...views.mongo].some(({ address, failure }) => failure && polled.includes(address))
      ? read()
      : views;
  }
  const earlier = await readPatiently();
  const causes = findCauses({ ...earlier, state, isResharding: false, redisBackups: [] });
  if (causes.every(({ id }) => id in state.problems)) return { views: earlier, earlier };
  await sources.clock.sleep(CONFIRM_MS, sources.signal);
  return { views: await readPatiently(), earlier };
}

/** Looks again when the symptoms change, and ever more rarely while they stay. No tick waits for it. */
export class SecondLookScheduler {
  latest = NO_LOOK;
  readonly #sources: LookSources;
  readonly #report: (error: unknown) => void;
  #isLooking = false;
  #seen = { symptoms: '', signs: new Set<string>(), sinceMs: 0, atMs: -Infinity };

  constructor(sources: LookSources, report: (error: unknown) => void) {
    this.#sources = sources;
    this.#report = report;
  }

  /** True while the views are behind the symptoms. */
  notice(state: FleetState, signs: Signs): boolean {
    if (this.#isLooking) return true;
    const nowMs = this.#sources.clock.now();
    const symptoms = AREAS.flatMap((area) => symptomsIn(state, area))
      .toSorted()
      .join();
    const allSigns = AREAS.flatMap((area) => signs[area] ?? []);
    const isExplained = AREAS.some((area) => hasCause(state, area));
    const isUnwell = symptoms !== '' || isExplained;
    // What a sign points to, such as the summary of a rollback, may be written only as the servers recover.
    if (!isUnwell && this.#seen.symptoms !== '') this.#seen.signs.clear();
    if (!isUnwell) [this.latest, this.#seen.symptoms] = [NO_LOOK, ''];
    const isNews = symptoms !== this.#seen.symptoms;
    const steadyMs = Math.min(
      isExplained ? REST_MS.afterSign : REST_MS.most,
      2 * REST_MS.least + (nowMs - this.#seen.sinceMs) / 4,
    );
    const restMs = Math.min(
      isNews ? REST_MS.least : isUnwell ? steadyMs : Infinity,
      allSigns.some((sign) => !this.#seen.signs.has(sign)) ? REST_MS.afterSign : Infinity,
    );
    if (restMs === Infinity || Math.abs(nowMs - this.#seen.atMs) < restMs) return isNews && !isExplained;
    this.#seen = {
      symptoms,
      signs: new Set(allSigns),
      sinceMs: isNews || !isUnwell ? nowMs : this.#seen.sinceMs,
      atMs: nowMs,
    };
    void this.#look(state, signs);
    return true;
  }

  async #look(state: FleetState, signs: Signs): Promise<void> {
    this.#isLooking = true;
    try {
      this.latest = await takeSecondLook(this.#sources, state, signs);
    } catch (error) {
      // The poll reports what keeps Marsad from the servers.
      this.latest = NO_LOOK;
      if (!(error instanceof AppError) && !this.#sources.signal.aborted) this.#report(error);
    } finally {
      this.#isLooking = false;
      this.#seen.atMs = this.#sources.clock.now();
    }
  }
}
