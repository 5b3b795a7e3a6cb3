import type { ExportChunk, MongoCommandPage, mongoDataContract } from '../../../shared/contract/mongo/data.ts';
import { DataImportFileStore } from '../../kit/files/import-files.ts';
import type { Handlers } from '../../kit/handlers.ts';
import { readCollections } from './collections.ts';
import { readDocuments } from './documents.ts';
import { exportDocuments } from './export-documents.ts';
import { OpenCursors } from '../open-cursors.ts';
import { answerMongoCommand, readMongoshVocabulary, splitMongoStatements } from './ask.ts';
import { parseMongoQuery } from './query.ts';
import { sampleFieldNames, sampleCollection } from './sample.ts';
import { SavedQueries } from './saved-queries.ts';
import { explainQuery } from './explain/explain.ts';
import { previewPipelineStages } from './stages.ts';
import type { Services } from '../feature.ts';

export type MongoDataServices = Services<'host' | 'clock' | 'lifetime' | 'reportFile' | 'fleet'>;

export function mongoDataHandlers({
  fleet,
  clock,
  lifetime,
  host,
  reportFile,
}: MongoDataServices): Handlers<typeof mongoDataContract> {
  const exports = new OpenCursors<ExportChunk>(lifetime, 'exports');
  const replies = new OpenCursors<MongoCommandPage>(lifetime, 'replies');
  const nextPage = async (cursorId: string, signal: AbortSignal): Promise<MongoCommandPage> => {
    const page = (await replies.next(cursorId, signal))!;
    if (!page.hasMore) await replies.close(cursorId);
    return page;
  };
  const queries = new SavedQueries(host.paths.data, reportFile);
  const imports = new DataImportFileStore(host);
  return {
    async 'mongo.ask'(asked, { signal }) {
      const session = fleet.session(asked.profileId);
      const cursorId = replies.open((ended) => answerMongoCommand(session, asked, ended));
      return { cursorId, page: await nextPage(cursorId, signal) };
    },
    'mongo.statements': ({ command, database }) => splitMongoStatements(command, database),
    'mongo.vocabulary': ({ profileId, database }) => readMongoshVocabulary(fleet.session(profileId), database),
    'mongo.askMore': ({ cursorId }, { signal }) => nextPage(cursorId, signal),
    'mongo.askClose': ({ cursorId }) => replies.close(cursorId).then(() => null),
    'mongo.collections': ({ profileId, isFirstLook }) =>
      readCollections(fleet.session(profileId), clock.now(), isFirstLook),
    'mongo.documents': ({ profileId, ...query }, { signal }) =>
      readDocuments(fleet.session(profileId), { profileId, ...query }, clock.now(), signal),
    'mongo.export'(query) {
      const session = fleet.session(query.profileId);
      return { exportId: exports.open((signal) => exportDocuments(session, query, signal)) };
    },
    'mongo.exportNext': ({ exportId }, { signal }) => exports.next(exportId, signal),
    'mongo.exportClose': ({ exportId }) => exports.close(exportId).then(() => null),
    'mongo.fieldNames': ({ profileId, namespace }, { signal }) =>
      sampleFieldNames(fleet.session(profileId), namespace, signal),
    'mongo.stages': async (query, { signal }) =>
      previewPipelineStages(await parseMongoQuery(fleet.session(query.profileId), query), signal),
    'mongo.queryPlan': async (query, { signal }) =>
      explainQuery(await parseMongoQuery(fleet.session(query.profileId), query), query, signal),
    'mongo.savedQueries': ({ profileId }) => queries.list(profileId),
    'mongo.saveQuery': (query) => queries.save(query),
    'mongo.removeQuery': ({ profileId, namespace, name }) => queries.remove(profileId, namespace, name),
    'mongo.upload': ({ file, base64 }) => imports.upload(file, Buffer.from(base64, 'base64')),
    'mongo.removeUpload': ({ file }) => imports.removeUpload(file).then(() => null),
    'mongo.rejectedRows': async ({ runId, offset }) => (await imports.readRejected(runId, offset)).toString('base64'),
    'mongo.sample': ({ profileId, namespace }, { signal }) =>
      sampleCollection(fleet.session(profileId), namespace, clock.now(), signal),
  };
}
