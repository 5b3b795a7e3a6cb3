// MongoDB at a point in time: the steps of the restore itself run on a scratch server, and the result is compared with the live data.

import type { PointInTimePreviewRequest } from '../../../shared/contract/timeline.ts';
import type { PointInTimePreviewResult } from '../../../shared/model/timeline.ts';
import type { PreviewProgressCallback } from '../../backup/context.ts';
import { compareRestoredWithLive, type RestorePlanData, withScratchMongoRestore } from '../../backup/restore.ts';
import { appError } from '../../kit/app-error.ts';
import { idsMeantBy, parseMongoshValue } from '../../servers/mongo/values/parse.ts';
import type { RunbookContext, StepContext } from '../../runbooks/engine/runbook.ts';

export async function previewMongoAtTime(
  context: RunbookContext,
  asked: PointInTimePreviewRequest,
  report: PreviewProgressCallback,
): Promise<PointInTimePreviewResult> {
  const { mongo } = context;
  if (mongo === null) throw appError('not_found', 'readings.profile-no-mongodb', { name: context.profile.name });
  if (asked.id !== undefined && !/^[^*,.]+\.[^*,]+$/.test(asked.collections ?? ''))
    throw appError('bad_request', 'timeline.needs-collection');
  const ids = asked.id === undefined ? null : idsMeantBy(asked.id).map((id) => parseMongoshValue(id, 'id'));
  const restore = context.runbook('backup.restore');
  const parameters = { what: 'mongo', until: asked.at, branch: asked.branch, collections: asked.collections };
  const data = (await restore.plan(context, restore.parameters.parse(parameters))).data as RestorePlanData;
  const progress: StepContext['progress'] = ({ done, total }) => report('replaying', total ? done / total : null);
  return withScratchMongoRestore(context, data, { progress, onWaiting: () => report('waiting') }, async (inside) => {
    report('comparing');
    return compareRestoredWithLive(inside, data, mongo.client(), { namespace: asked.collections, ids }, report);
  });
}
