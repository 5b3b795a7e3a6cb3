// A look at saved values. It is a stream and no run, so that no value reaches a journal or a log, and it ends when nobody watches.

import type { BackupPreviewState } from '../../../shared/model/timeline.ts';
import type { PreviewProgressCallback } from '../../backup/context.ts';
import type { OpenedRpcStream } from '../../kit/handlers.ts';
import { createLiveState } from '../../kit/live.ts';
import type { RunbookContext } from '../../runbooks/engine/runbook.ts';
import type { Services } from '../feature.ts';

export type TimelineServices = Services<'clock' | 'lifetime' | 'fleet' | 'contextOf' | 'runbooks' | 'team'>;

export async function openBackupPreviewStream<Result>(
  engine: TimelineServices,
  request: { readonly profileId: string },
  look: (context: RunbookContext, report: PreviewProgressCallback) => Promise<Result>,
): Promise<OpenedRpcStream<BackupPreviewState<Result>>> {
  const [work, failed] = [new AbortController(), new AbortController()];
  const context = await engine.contextOf(request.profileId, work.signal);
  const state = createLiveState<BackupPreviewState<Result>>({ stage: 'starting', share: null, result: null }, []);
  const report: PreviewProgressCallback = (stage, share = null) =>
    state.update(() => ({ stage, share: share && Math.round(share * 100) / 100, result: null }));
  const ended = look(context, report).then(
    (result) => state.update(() => ({ stage: 'done', share: null, result })),
    (error: unknown) => failed.abort(error),
  );
  // The console waits until the scratch servers are gone.
  const forget = engine.lifetime.add(() => {
    work.abort();
    return ended;
  });
  void ended.then(forget);
  return { live: state, ended: failed.signal, close: () => work.abort() };
}
