// Makes room for own runbooks that have the id of a shipped one. The shipped runbook is renamed to `<id>@shipped`, and so is every
// mention of it in other shipped runbooks, which must never call or offer the user's runbook in its place.

import type { SuggestedRunbook } from '../../../shared/model/run.ts';
import { unqualifiedRunbookId, shippedRunbookId } from '../../../shared/runbook-id.ts';
import type { Reading } from '../../steps/step.ts';
import type { Runbook, Step } from '../engine/runbook.ts';
import type { RunbookFile } from './format.ts';
import { flattenRunbookSteps } from './placed-steps.ts';

/** The ids that own runbooks have taken from shipped ones. */
export type OverriddenRunbookIds = ReadonlySet<string>;

const listedId = (id: string, displaced: OverriddenRunbookIds): string =>
  displaced.has(unqualifiedRunbookId(id)) ? shippedRunbookId(id) : unqualifiedRunbookId(id);

export function renameOverriddenRunbooks(
  runbooks: readonly Runbook[],
  displaced: OverriddenRunbookIds,
): readonly Runbook[] {
  if (displaced.size === 0) return runbooks;
  const renamed = (offers: readonly SuggestedRunbook[]): readonly SuggestedRunbook[] =>
    offers.map((offer) => ({ ...offer, runbookId: listedId(offer.runbookId, displaced) }));
  const inOffers = <Owner extends Pick<Reading, 'offers'>>(owner: Owner): Owner =>
    owner.offers === undefined ? owner : { ...owner, offers: renamed(owner.offers) };
  const inStep = (step: Step): Step => {
    if (step.kind === 'manual') return inOffers(step);
    if (step.kind === 'act') return step;
    return { ...step, read: async (context: never) => inOffers(await step.read(context)) };
  };
  return runbooks.map((runbook) => ({
    ...runbook,
    id: listedId(runbook.id, displaced),
    async plan(context, parameters) {
      const draft = await runbook.plan(context, parameters);
      return draft.next === undefined ? draft : { ...draft, next: renamed(draft.next) };
    },
    steps: (data) => runbook.steps(data).map(inStep),
  }));
}

/** A shipped file means shipped runbooks throughout. An own file means one only where it says `@shipped`, or where the id is not taken. */
export function renameOverriddenIdsInFile(
  file: RunbookFile,
  origin: 'shipped' | 'own',
  displaced: OverriddenRunbookIds,
): RunbookFile {
  const renamed = structuredClone(file);
  const mentions = flattenRunbookSteps(renamed).flatMap(({ step: { call, manual } }) => [
    ...(call === undefined ? [] : [call]),
    ...(manual === undefined || manual === true ? [] : (manual.offers ?? [])),
  ]);
  for (const mention of [renamed, ...mentions]) {
    const isShipped = origin === 'shipped' || mention.runbook !== unqualifiedRunbookId(mention.runbook);
    if (isShipped) mention.runbook = listedId(mention.runbook, displaced);
  }
  return renamed;
}
