// Compares the live data of two connections, and copies it from one to the other.

export { compareConnections } from './between/compare.ts';
export { parseFilter } from './between/mongo/compare-collections.ts';
export { type CopiedCollection, copyCollectionFrom } from './between/mongo/copy-collection.ts';
export { type StagedCopy, placeCopies, stagedNamespaceOf, tryDefinitionOf } from './between/mongo/place-copies.ts';
export {
  collectionPatterns,
  isCollectionChosen,
  chooseCollections,
  patternsInDatabase,
} from './between/mongo/choose-collections.ts';
export { hasDocument } from './between/mongo/read-documents.ts';
export {
  type DatabasePair,
  chosenDatabases,
  findChosenKeys,
  keyPatternsOf,
  readChosenDefinitions,
} from './between/redis/choose-keys.ts';
export {
  type CopiedKeys,
  type KeysCopy,
  chosenKeysToRescue,
  copyKeysFrom,
  noKeysError,
  removeKeysNotInSource,
} from './between/redis/copy-keys.ts';
export { type CopySurvey, type KeysEstimate, sumOfEstimates, surveyCopy } from './between/redis/survey-copy.ts';
export { type Side, areSameServers, onMongoOf, requireSystem } from './between/side.ts';
export { observeCutOver, recordedCutOverRenames, rollBackCutOver } from './mongo/in-place/cut-over.ts';
export { shortRestoreId } from './mongo/in-place/restore-names.ts';
export { registerRestoreId } from './mongo/in-place/restored-record.ts';
