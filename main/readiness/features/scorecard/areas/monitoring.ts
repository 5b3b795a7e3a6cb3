// Monitoring: whether somebody would hear of trouble, day and night. A setting earns nothing here; what was recorded or delivered does.

import { formatAddress } from '../../../../../shared/address.ts';
import { presentIn } from '../../../../../shared/model/health.ts';
import type { ScorecardRemedy } from '../../../../../shared/model/readiness/scorecard.ts';
import { wordingsOf } from '../../../../../shared/text.ts';
import { sortProblemsBySeverity } from '../../../../../shared/texts/problem-order.ts';
import { engineTextToWording } from '../../../../../shared/texts/say-server.ts';
import { findScrapeTargets } from '../../../../features/monitoring/figures-there.ts';
import { openNotificationDeliveryLog } from '../../../../fleet/notifications/deliveries.ts';
import {
  DAY_MS,
  pointEarned,
  HOUR_MS,
  pointMissing,
  pointNotApplicable,
  pointUnknown,
  type ScorecardPoint,
} from '../point.ts';
import ar from './monitoring.ar.json' with { type: 'json' };
import en from './monitoring.en.json' with { type: 'json' };

const w = wordingsOf(en, ar);

const WEEK_MS = 7 * DAY_MS;
const STEP_MS = 10 * 60_000;
const MIN_WATCHED = 0.99;
const TEST_CHANNEL: ScorecardRemedy = { place: '#/alerts', says: w('channel.test') };

const watched: ScorecardPoint = {
  id: 'monitoring.watched',
  worth: 3,
  title: w('watched'),
  risk: w('watched.risk'),
  effort: 'week',
  remedy: { place: '#/recorder', says: w('watched.keep-open') },
  freshMs: DAY_MS,
  async read({ call, profileId, nowMs, session }) {
    // The recorder writes its minutes when a quarter hour is over.
    const toMs = Math.floor(nowMs / STEP_MS) * STEP_MS - 2 * STEP_MS;
    const span = { profileId, fromMs: toMs - WEEK_MS, toMs, points: WEEK_MS / STEP_MS };
    // Figures that a Prometheus has, too: what it recorded while this console was closed counts.
    const figures = [
      ...(session.redis === null ? [] : (['redis.usedMemoryBytes'] as const)),
      ...(session.redis !== null && session.mongo === null ? [] : (['mongo.connections'] as const)),
    ];
    const kinds = await Promise.all(
      figures.map(async (figure) => {
        const { lines, stepMs, prometheus } = await call('recorder.lines', { ...span, figure, most: 20 });
        const steps = lines[0]?.mean.map((_, step) => lines.some(({ mean }) => mean[step] !== null)) ?? [];
        return { share: steps.filter(Boolean).length / Math.max(1, steps.length), stepMs, prometheus };
      }),
    );
    const { share, stepMs, prometheus } = kinds.toSorted((a, b) => a.share - b.share)[0]!;
    const said = share === 0 ? w('watched.nothing') : w('watched.share', { share, stepMs });
    if (share >= MIN_WATCHED) return pointEarned(said);
    return prometheus === 'silent' ? pointUnknown(said, w('watched.silent')) : pointMissing(said);
  },
};

const channel: ScorecardPoint = {
  id: 'monitoring.channel',
  worth: 3,
  title: w('channel'),
  risk: w('channel.risk'),
  effort: 'hour',
  remedy: TEST_CHANNEL,
  freshMs: DAY_MS,
  // A weekly report keeps it, also when it comes some hours late.
  holdsMs: WEEK_MS + DAY_MS,
  async read({ engine }) {
    const { settings } = engine.notifier.state.get().state;
    // A notice on the desktop reaches nobody at night.
    const chosen = settings.alerts.channels.filter((id) => id !== 'desktop' && settings[id] !== null);
    if (chosen.length === 0) return pointMissing(w('channel.none'));
    const known = await openNotificationDeliveryLog(engine.host.paths.data, engine.report).lastOf(settings);
    const tried = known.filter((each) => chosen.includes(each.channel)).toSorted((a, b) => b.atMs - a.atMs);
    const delivered = tried.find(({ isDelivered }) => isDelivered);
    const last = delivered ?? tried[0];
    if (last === undefined) return { ...pointMissing(w('channel.untried')), effort: 'minutes' };
    const about = { channel: last.channel, atMs: last.atMs };
    if (delivered === undefined) return pointMissing(w('channel.failed', about));
    return { ...pointEarned(w('channel.delivered', about)), happenedAtMs: last.atMs, effort: 'minutes' };
  },
};

const prometheus: ScorecardPoint = {
  id: 'monitoring.prometheus',
  worth: 2,
  title: w('prometheus'),
  risk: w('prometheus.risk'),
  effort: 'day',
  remedy: { place: '#/alerts', says: w('prometheus.set-up') },
  freshMs: DAY_MS,
  needs: 'servers',
  async read({ engine, session, fleet }) {
    const url = engine.notifier.state.get().state.settings.monitoring.prometheus;
    if (url === null) return pointMissing(w('prometheus.none'));
    const { redis, mongo } = await findScrapeTargets(url, session);
    const scraped = new Set([...redis.values(), ...mongo.values()]);
    const servers = [
      ...presentIn(fleet.redisNodes),
      ...presentIn(fleet.mongoMembers).map((member) => ({ ...member, id: member.key })),
    ];
    const unseen = servers.filter(({ id }) => !scraped.has(id));
    if (unseen.length === 0) return pointEarned(w('prometheus.all', { servers: servers.length }));
    // Figures are matched to a member by its name in the replica set.
    const nameless = fleet.mongo?.mode === 'standalone' ? presentIn(fleet.mongoMembers).map(formatAddress) : [];
    const known = unseen.map(formatAddress).filter((server) => !nameless.includes(server));
    if (known.length === 0) return pointUnknown(w('prometheus.standalone'));
    return pointMissing(...known.map((server) => w('prometheus.unseen', { server })));
  },
};

const noCritical: ScorecardPoint = {
  id: 'monitoring.no-critical',
  worth: 2,
  title: w('no-critical'),
  risk: w('no-critical.risk'),
  effort: 'hour',
  remedy: { place: '#/fleet', says: w('no-critical.look') },
  freshMs: 6 * HOUR_MS,
  read({ fleet, session }) {
    const problems = sortProblemsBySeverity(fleet.problems);
    const critical = problems.filter(({ health }) => health === 'critical');
    // A cure has steps and conditions, which only the board shows.
    if (critical.length > 0) return pointMissing(...critical.map(({ title }) => engineTextToWording(title)));
    const unread = problems.filter(({ health }) => health === 'unknown');
    if (unread.length > 0) return pointUnknown(...unread.map(({ title }) => engineTextToWording(title)));
    if (session.redis === null && session.mongo === null) return pointNotApplicable(w('no-critical.no-servers'));
    return pointEarned(w('no-critical.none', { lesser: problems.length }));
  },
};

export const monitoringScorecardPoints: readonly ScorecardPoint[] = [watched, channel, prometheus, noCritical];
