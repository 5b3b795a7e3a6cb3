// A look at a point in time. It is a stream and no run, so that no value reaches a journal or a log, and it ends when nobody watches.

import type { PreviewRequest } from '../../../shared/contract/timeline.ts';
import type { PreviewState } from '../../../shared/model/timeline.ts';
import type { OpenedStream } from '../../kit/handlers.ts';
import { live } from '../../kit/live.ts';
import type { Engine } from '../feature.ts';

export type Report = (stage: PreviewState['stage'], share?: number | null) => void;

export async function openPreview(engine: Engine, request: PreviewRequest): Promise<OpenedStream<PreviewState>> {
  const [work, failed] = [new AbortController(), new AbortController()];
  const context = await engine.contextOf(request.profileId, work.signal);
  const state = live<PreviewState>({ stage: 'starting', share: null, result: null }, []);
  const report: Report = (stage, share = null) =>
    state.update(() => ({ stage, share: share && Math.round(share * 100) / 100, result: null }));
  const preview =
    request.database === 'mongo'
      ? (await import('./preview-mongo.ts')).previewMongo(context, request, report)
      : (await import('./preview-redis.ts')).previewRedis(context, request, report);
  const ended = preview.then(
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
