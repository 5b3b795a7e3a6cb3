// Looks things up in the views of Redis servers.

import { formatAddress } from '../../../../shared/address.ts';
import { presentIn, type CureStep } from '../../../../shared/model/health.ts';
import type { ProblemKind } from '../../../../shared/texts/texts.ts';
import type { NodeAsSeen, RedisServerView } from '../../../servers/redis/health/server-view.ts';
import { totalKeyspaceCounts, type RedisInfo } from '../../../servers/redis/reading/parse-info.ts';
import { problemFinding, type ProblemFinding, type ProblemFindingDetails } from '../../areas/finding.ts';
import { byRunbook, type Evidence, type FindCause } from '../evidence.ts';

export const answeringNodes = ({ redis }: Evidence): readonly RedisServerView[] =>
  redis.filter(({ failure }) => failure === undefined);

export const nodeViewAt = (evidence: Evidence, address: string): RedisServerView | undefined =>
  answeringNodes(evidence).find((view) => view.address === address);

export const ownLineOf = ({ map }: RedisServerView): NodeAsSeen | undefined => map.find(({ isMyself }) => isMyself);

export const infoFigure = (view: RedisServerView | undefined, field: string): number => Number(view?.info[field]) || 0;

export const infoOfView = ({ info }: RedisServerView): RedisInfo => new Map(Object.entries(info));

export const keyCountOf = (view: RedisServerView | undefined): number =>
  (view && totalKeyspaceCounts(infoOfView(view)).keys) ?? 0;

/** The id that the board has for this server. */
export function nodeIdOfView(view: RedisServerView, { state }: Evidence): string {
  return (
    ownLineOf(view)?.id ??
    presentIn(state.redisNodes).find((node) => formatAddress(node) === view.address)?.id ??
    view.address
  );
}

/** Makes a row's `find` from a test of one server. Its problem is as severe as its worst effect, and at least `health`. */
export function onEachNode(
  kind: ProblemKind,
  health: ProblemFinding['health'],
  examine: (view: RedisServerView, evidence: Evidence) => ProblemFindingDetails | null,
): FindCause {
  return (evidence) =>
    answeringNodes(evidence).flatMap((view) => {
      const found = examine(view, evidence);
      return found === null
        ? []
        : problemFinding(health, kind, {
            subject: nodeIdOfView(view, evidence),
            ...found,
            values: { server: view.address, ...found.values },
          });
    });
}

export function configureStep(key: Parameters<typeof byRunbook>[0], setting: string, value: string | number): CureStep {
  return byRunbook(key, 'redis.configure', { setting, value: String(value) });
}

/** The value comes from one node, and must not tighten the limit of another. */
export function loosenStep(key: Parameters<typeof byRunbook>[0], setting: string, value: string | number): CureStep {
  return byRunbook(key, 'redis.configure', { setting, value: String(value), only: 'tighter' });
}

export function sendCommandStep(node: string, command: string): CureStep {
  return byRunbook('command', 'redis.command', { command, node });
}

/** As redis.conf writes it, rounded up. */
export const megabytesSetting = (bytes: number): string => `${Math.ceil(bytes / 2 ** 20)}mb`;
