// What each stage of a pipeline gives on a sample.

import type { PipelineStageOutput } from '../../../shared/contract/mongo/data.ts';
import { AppError } from '../../../shared/errors.ts';
import { withMongoErrors } from '../../servers/mongo/errors.ts';
import { isWriteStage, limitPipelineToSample } from '../../servers/mongo/queries/pipeline.ts';
import { rawBsonDocument } from '../../servers/mongo/values/documents.ts';
import { formatMongoshStart } from '../../servers/mongo/values/print.ts';
import { truncateWithEllipsis } from '../../runbooks/data-edits/parts.ts';
import { requireCollectionExists } from './documents.ts';
import { DIRECT_READ_PREFERENCE, type ParsedMongoQuery } from './query.ts';

const SHOWN_DOCUMENTS = 3;
const SHOWN_LENGTH = 2000;
/** For all stages together. */
const PREVIEW_MS = 10_000;

/** Ends at the first stage that fails or writes. */
export async function previewPipelineStages(
  { collection, stages: typed, options: ofQuery }: ParsedMongoQuery,
  signal: AbortSignal,
): Promise<readonly PipelineStageOutput[]> {
  await withMongoErrors(collection.namespace, () => requireCollectionExists(collection));
  const stages = typed ?? [];
  const endMs = performance.now() + PREVIEW_MS;
  const outputs: PipelineStageOutput[] = [];
  for (const [index, stage] of stages.entries()) {
    const output = { name: stage.name, text: stage.text, writes: isWriteStage(stage), documents: [], error: null };
    if (output.writes) return [...outputs, output];
    const pipeline = [...limitPipelineToSample(stages.slice(0, index + 1)), { $limit: SHOWN_DOCUMENTS }];
    const options = {
      ...DIRECT_READ_PREFERENCE,
      ...ofQuery,
      signal,
      raw: true,
      maxTimeMS: Math.max(1, Math.round(endMs - performance.now())),
    };
    try {
      const found = await withMongoErrors(collection.namespace, () =>
        collection.aggregate<Buffer>(pipeline, options).toArray(),
      );
      outputs.push({
        ...output,
        documents: found.map((bytes) =>
          truncateWithEllipsis(formatMongoshStart(rawBsonDocument(bytes), SHOWN_LENGTH), SHOWN_LENGTH),
        ),
      });
    } catch (error) {
      if (!(error instanceof AppError) || signal.aborted) throw error;
      return [...outputs, { ...output, error: error.toData() }];
    }
  }
  return outputs;
}
