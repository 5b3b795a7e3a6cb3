// People's own rules: a figure of any server is past the limit that they set.

import { formatAddress } from '../../../shared/address.ts';
import { breachesAlertThreshold, type AlertRule } from '../../../shared/model/alerting/alert.ts';
import type { FleetState } from '../../../shared/model/fleet.ts';
import {
  figuresToRecord,
  alertRuleAppliesTo,
  type RecordedFigureValues,
} from '../../../shared/readings/recorded-figures.ts';
import { RECORDED_FIGURE_DEFINITIONS } from '../../../shared/readings/recorded.ts';
import type { Wording } from '../../../shared/text.ts';
import { engineTextToWording } from '../../../shared/texts/say-server.ts';
import { problemFinding, type ProblemFinding, type ProblemRule } from './finding.ts';

const MINUTE_MS = 60_000;
/** A figure is well again when it is this part of the limit away from it: near it the problem would blink. */
const WELL_SHARE = 0.05;

export const customAlertRuleProblems: ProblemRule = ({ state, rules = [], wasProblem }) => {
  if (rules.length === 0) return [];
  const figures: ReadonlyMap<string, RecordedFigureValues[number][1]> = new Map(figuresToRecord(state));
  return rules.flatMap((rule): ProblemFinding[] => {
    const kind = /^(redis|cluster)\./.test(rule.figure) ? 'redis.own-rule' : 'mongo.own-rule';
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
    const values = {
      figure: engineTextToWording({ key: `figure.${rule.figure}` }),
      server: nameOf(worst.subject, state),
      value: worded(rule, worst.value),
      limit: worded(rule, rule.limit),
      servers: past.length,
    };
    const found = problemFinding(rule.level === 'page' ? 'critical' : 'attention', kind, {
      subject: rule.id,
      cause: rule.side,
      values,
    });
    return [{ ...found, tell: { level: rule.level, lastsMs: rule.minutes * MINUTE_MS } }];
  });
};

function wellAt({ side, limit, figure }: AlertRule): number {
  const margin = Math.abs(limit) * WELL_SHARE;
  if (side === 'above') return limit - margin;
  return RECORDED_FIGURE_DEFINITIONS[figure].as === 'percent'
    ? Math.min(limit + margin, (limit + 1) / 2)
    : limit + margin; // no share is above 1
}

/** Writes a value as people know that figure. */
function worded({ figure }: AlertRule, value: number): Wording {
  return engineTextToWording({ key: `value.${RECORDED_FIGURE_DEFINITIONS[figure].as}`, values: { value } });
}

function nameOf(subject: string, { redisNodes, mongoMembers }: FleetState): string {
  const server = redisNodes[subject] ?? mongoMembers[subject];
  return server === undefined ? subject : formatAddress(server);
}
