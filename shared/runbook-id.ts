// Which runbook an id means. A user's own runbook keeps its id when a later release ships one of the same name, and the shipped one is
// then listed as `<id>@shipped`. That form always means the shipped runbook and `<id>@own` always the user's, collision or not.

import type { RunbookInfo, RunSummary } from './model/run.ts';

type Listed = Pick<RunbookInfo, 'id'> & Partial<Pick<RunbookInfo, 'origin'>>;
type Run = Pick<RunSummary, 'runbookId' | 'ownRunbook'>;

const SUFFIX = /@(?:shipped|own)$/;

export const unqualifiedRunbookId = (id: string): string => id.replace(SUFFIX, '');
export const shippedRunbookId = (id: string): string => `${unqualifiedRunbookId(id)}@shipped`;
export const customRunbookId = (id: string): string => `${unqualifiedRunbookId(id)}@own`;

/** Goes on meaning this runbook when the other one of its id comes or goes. */
export const qualifiedRunbookId = ({ id, origin }: Listed): string =>
  origin === 'own' ? customRunbookId(id) : shippedRunbookId(id);

export function findRunbook<Runbook extends Listed>(runbooks: readonly Runbook[], id: string): Runbook | undefined {
  const listed = runbooks.find((runbook) => runbook.id === id);
  if (listed !== undefined || !SUFFIX.test(id)) return listed;
  const plain = unqualifiedRunbookId(id);
  return runbooks.find(
    (runbook) => runbook.id === plain && (runbook.origin === 'own') === (id === customRunbookId(id)),
  );
}

/** The shipped runbook whose id this one of the user's has. */
export function findShadowedRunbook<Runbook extends Listed>(
  runbooks: readonly Runbook[],
  own: Listed,
): Runbook | undefined {
  return own.origin === 'own' ? runbooks.find(({ id }) => id === shippedRunbookId(own.id)) : undefined;
}

/** Means the runbook that the run was started with, whatever has been shipped, written or deleted since. */
export const runbookIdOfRun = ({ runbookId, ownRunbook }: Run): string =>
  (ownRunbook ? customRunbookId : shippedRunbookId)(runbookId);

/** For comparing with the ids that Marsad's code knows. Empty for a run of the user's own runbook, which proves nothing of a shipped one. */
export const shippedRunbookIdOfRun = ({ runbookId, ownRunbook }: Run): string =>
  ownRunbook ? '' : unqualifiedRunbookId(runbookId);
