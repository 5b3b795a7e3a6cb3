// What the jobs that move, rename, copy or compare Redis keys need beside them: search indexes, compaction rules, functions and the
// content of values.

export {
  type MissingDefinition,
  createDefinitions,
  missingDefinitionsWords,
  removeDefinitions,
} from './redis/definitions/create.ts';
export {
  definitionBytes,
  definitionId,
  definitionLabel,
  distinctDefinitions,
  type RedisDefinition,
} from './redis/definitions/definition.ts';
export { readSnapshotInventory } from './redis/definitions/in-backup.ts';
export { listLibraries } from './redis/definitions/libraries.ts';
export { peekModuleItems } from './redis/definitions/module-items.ts';
export { describeSearchIndexes, listSearchIndexes, readCompactionRules } from './redis/definitions/on-server.ts';
export { MembersDigest } from './redis/rdb/value-digest.ts';
export { getOrCreateKeyFamily } from './redis/restore/keys.ts';
export { HeldQueues, mayHoldJobs } from './redis/restore/whole-queues.ts';
export { digestOfDump, digestOfLongDump, valueParts, versionOfDumpedType } from './redis/values/dump-digest.ts';
export {
  differentMembers,
  DUMP_PAYLOAD_FOOTER_BYTES,
  fieldExpiryMs,
  redisKindOfRdbType,
  RedisValue,
} from './redis/values/redis-value.ts';
export {
  decodingText,
  unlabelledText,
  expiryText,
  memberText,
  orderedParts,
  redisValueText,
} from './redis/values/value-text.ts';
