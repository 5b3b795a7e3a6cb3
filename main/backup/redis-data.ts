// What the runbooks that move or rename Redis keys need to keep them whole: search indexes, compaction rules, functions and digests.

export { type MissingDefinition, createDefinitions, missingDefinitionsWords } from './redis/definitions/create.ts';
export { type RedisDefinition, definitionBytes } from './redis/definitions/definition.ts';
export { readSnapshotInventory } from './redis/definitions/in-backup.ts';
export { listLibraries } from './redis/definitions/libraries.ts';
export { describeSearchIndexes, listSearchIndexes, readCompactionRules } from './redis/definitions/on-server.ts';
export { digestOfDump } from './redis/values/dump-digest.ts';
