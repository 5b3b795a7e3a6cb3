// Finds the problems of the user's own alert rules: a figure of a server, or of the application, is past the rule's limit.

import { formatAddress } from '../../../shared/address.ts';
import { breachesAlertThreshold, thresholdInputUnit, type AlertRule } from '../../../shared/model/alerting/alert.ts';
import type { AppFigures } from '../../../shared/model/apps/app-tier.ts';
import type { FleetState } from '../../../shared/model/fleet.ts';
import {
  figuresToRecord,
  alertRuleAppliesTo,
  type RecordedFigureValues,
} from '../../../shared/readings/recorded-figures.ts';
import { RECORDED_FIGURE_DEFINITIONS } from '../../../shared/readings/recorded.ts';
import { inBothLanguages, type Wording } from '../../../shared/text.ts';
import type { ProblemKind } from '../../../shared/texts/texts.ts';
import { engineTextToWording } from '../../../shared/texts/say-server.ts';
import { problemFinding, type ProblemFinding, type ProblemRule } from './finding.ts';

const MINUTE_MS = 60_000;
/** A problem ends when its figure is this share of the limit away from it. Nearer to the limit, it would come and go. */
const WELL_SHARE = 0.05;

export const customAlertRuleProblems: ProblemRule = ({ state, rules = [], wasProblem }) => {
  if (rules.length === 0) return [];
  const figures: ReadonlyMap<string, RecordedFigureValues[number][1]> = new Map(figuresToRecord(state));
  return rules.flatMap((rule): ProblemFinding[] => {
    const kind = kindOf(rule);
    const limit = wasProblem(`${kind}/${rule.id}`) ? wellAt(rule) : rule.limit;
    // Past the limit with the least that it lags, a replica is past it for sure.
    const least = rule.figure === 'redis.lagMs' && rule.side === 'above' ? figures.get('redis.leastLagMs') : undefined;
    const past = [...(figures.get(rule.figure) ?? []), ...(least ?? [])]
      .flatMap(([subject, value]) =>
        value !== null && alertRuleAppliesTo(rule, subject, state) && breachesAlertThreshold({ ...rule, limit }, value)
          ? [{ subject, value }]
          : [],
      )
      .sort((a, b) => (rule.side === 'above' ? b.value - a.value : a.value - b.value));
    const [worst] = past;
    if (worst === undefined) return [];
    const source = state.appFigures?.[rule.figure.replace('app.', '') as keyof AppFigures]?.source;
    const values = {
      figure: engineTextToWording({ key: `figure.${rule.figure}` }),
      server: nameOf(worst.subject, state),
      value: wordedBesideLimit(rule, worst.value),
      limit: wordedBesideLimit(rule, rule.limit),
      servers: past.length,
      ...(source && { source: engineTextToWording({ key: `app.source.${source}` }) }),
    };
    const cause = !breachesAlertThreshold(rule, worst.value)
      ? 'near'
      : past.length > 1
        ? `${rule.side}-several`
        : rule.side;
    const level = rule.escalates ? 'page' : rule.level;
    return [
      {
        ...problemFinding(level === 'page' ? 'critical' : 'attention', kind, {
          subject: rule.id,
          cause,
          facts: { metric: rule.figure },
          values,
        }),
        tell: { level, lastsMs: rule.minutes * MINUTE_MS, ...(rule.escalates && { escalates: true }) },
        measured: { value: worst.value, limit: rule.limit, as: RECORDED_FIGURE_DEFINITIONS[rule.figure].as },
      },
    ];
  });
};

function kindOf({ figure }: AlertRule): ProblemKind {
  if (figure.startsWith('app.')) return 'apps.own-rule';
  return /^(redis|cluster)\./.test(figure) ? 'redis.own-rule' : 'mongo.own-rule';
}

function wellAt({ side, limit, figure }: AlertRule): number {
  const margin = Math.abs(limit) * WELL_SHARE;
  if (side === 'above') return limit - margin;
  return RECORDED_FIGURE_DEFINITIONS[figure].as === 'percent'
    ? Math.min(limit + margin, (limit + 1) / 2)
    : limit + margin; // no share is above 1
}

/** In its usual format, 99.87 % would read like the limit of 99.9 % that it misses. Then it gets the digits that tell them apart. */
function wordedBesideLimit({ figure, limit }: AlertRule, value: number): Wording {
  const format = RECORDED_FIGURE_DEFINITIONS[figure].as;
  const worded = (number: number): Wording =>
    engineTextToWording({ key: `value.${format}`, values: { value: number } });
  if (value === limit || worded(value).en !== worded(limit).en) return worded(value);
  const { sign, size } = thresholdInputUnit(figure);
  const digits = [4, 6, 9].find((each) => (value / size).toPrecision(each) !== (limit / size).toPrecision(each));
  return inBothLanguages(() => `${Number((value / size).toPrecision(digits))} ${sign}`.trim());
}

function nameOf(subject: string, { redisNodes, mongoMembers }: FleetState): string {
  const server = redisNodes[subject] ?? mongoMembers[subject];
  return server === undefined ? subject : formatAddress(server);
}
