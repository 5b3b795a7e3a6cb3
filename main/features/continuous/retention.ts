// Applies the stores' retention policies by `backup.retain`, so with all its guards. A read-only connection is left as it is.

import { runUnattended } from './run-unattended.ts';
import type { Engine } from '../feature.ts';
import type { Session } from '../../fleet/session.ts';

export async function applyRetention(saving: { engine: Engine; session: Session; signal: AbortSignal }): Promise<void> {
  const { engine, session, signal } = saving;
  const { profile } = session;
  if (session.isReadOnly() || profile.stores.every(({ keep }) => keep === undefined)) return;
  await runUnattended(engine, {
    profile,
    runbookId: 'backup.retain',
    parameters: {},
    signal,
    isWorthIt: ({ changes }) => changes.length > 0,
  });
}
