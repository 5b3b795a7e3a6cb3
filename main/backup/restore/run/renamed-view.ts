// Makes a restored view read the collections that are restored with it under new names. With their old names it would show the live data.

import type { Document } from 'mongodb';
import { documentEntries, documentFromEntries, isDocument } from '../../../servers/mongo/values/documents.ts';
import { restoreTargetNamespace, type MongoRestoreSelection, type RestoredCollectionSpec } from '../plan/choice.ts';

type Rename = (name: string) => string;

/** The stages that read another collection, each with the field that names it. */
const SOURCE_FIELDS: ReadonlyMap<string, string> = new Map([
  ['$lookup', 'from'],
  ['$graphLookup', 'from'],
  ['$unionWith', 'coll'],
]);

export function withRenamedSources(
  choice: MongoRestoreSelection,
  view: RestoredCollectionSpec,
): RestoredCollectionSpec {
  if (view.type !== 'view' || choice.names === undefined) return view;
  // A view can read only the collections of its own database.
  const rename: Rename = (name) => {
    const source = restoreTargetNamespace(choice, { ...view, name });
    return source.database === restoreTargetNamespace(choice, view).database ? source.name : name;
  };
  const metadata: RestoredCollectionSpec['metadata'] = async () => {
    const own = await view.metadata();
    return { ...own, options: renameSource(own.options, 'viewOn', rename) as Document };
  };
  return { ...view, metadata };
}

/** `source` is the name of a collection, or a document that has one in `field` and may have a pipeline. */
function renameSource(source: unknown, field: string, rename: Rename): unknown {
  if (typeof source === 'string') return rename(source);
  return mapFields(source, (name, value) => {
    if (name === 'pipeline') return renameInPipeline(value, rename);
    return name === field && typeof value === 'string' ? rename(value) : value;
  });
}

function renameInPipeline(pipeline: unknown, rename: Rename): unknown {
  if (!Array.isArray(pipeline)) return pipeline;
  return pipeline.map((stage) =>
    mapFields(stage, (name, value) => {
      if (name === '$facet') return mapFields(value, (_, facet) => renameInPipeline(facet, rename));
      return SOURCE_FIELDS.has(name) ? renameSource(value, SOURCE_FIELDS.get(name)!, rename) : value;
    }),
  );
}

function mapFields(document: unknown, change: (name: string, value: unknown) => unknown): unknown {
  if (!isDocument(document)) return document;
  return documentFromEntries(documentEntries(document).map(([name, value]) => [name, change(name, value)]));
}
