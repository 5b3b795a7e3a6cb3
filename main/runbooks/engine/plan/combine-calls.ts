// What a runbook that calls others holds, needs, intends and touches: the sum of its calls.

import type { Catalogue, Language } from '../../../../shared/text.ts';
import { unqualifiedRunbookId } from '../../../../shared/runbook-id.ts';
import { mergeNeeds, needsOf, type Needs } from '../../../steps/needs.ts';
import { claimedKeys, claimedNamespaces } from '../harm/plan-scope.ts';
import type { Runbook } from '../runbook.ts';
import { runbookTargetAreas } from './target-areas.ts';

export type Call = readonly [runbook: Runbook, data: unknown];

export function combineCalls<Data>(callsOf: (data: Data) => readonly Call[]) {
  const all = <Answer>(data: Data, ask: (...call: Call) => readonly Answer[]): Answer[] =>
    callsOf(data).flatMap((call) => ask(...call));
  return {
    holds: (data: Data) => all(data, runbookTargetAreas),
    needs: { ofPlan: (data: Data) => mergeNeeds(all(data, needsOfCall)) },
    intends: (data: Data) => all(data, (runbook, given) => runbook.intends?.(given) ?? []),
    touches(data: Data) {
      const databases = new Set(
        all(data, (runbook, given) =>
          runbookTargetAreas(runbook, given).includes('redis') ? [runbook.touches?.(given).database] : [],
        ),
      );
      return {
        collections: all(data, claimedNamespaces),
        keys: all(data, claimedKeys),
        database: databases.size === 1 ? [...databases][0] : undefined,
      };
    },
  };
}

function needsOfCall(runbook: Runbook, data: unknown): readonly Needs[] {
  const needs = needsOf(runbook, data);
  const isOrdinaryChange = runbook.effect !== 'read' && !needs.healsRedis && !needs.bringsPrimary;
  return isOrdinaryChange ? [needs, { alsoChanges: runbookTargetAreas(runbook, data) }] : [needs];
}

export const textPrefixOf = (runbookId: string): string => `${unqualifiedRunbookId(runbookId)}/`;

/** The words of the called runbooks, each under its prefix. */
export function textsOfCalled(called: readonly Runbook[], language: Language): Catalogue {
  return Object.fromEntries(
    called.flatMap(({ id, texts }) =>
      Object.entries({ ...texts.en, ...texts[language] }).map(([key, each]) => [textPrefixOf(id) + key, each]),
    ),
  );
}
