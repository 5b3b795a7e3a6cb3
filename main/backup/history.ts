// What the history of a team needs of a store: its objects, the encryption of backups, and the ids of the servers.

export type { BackupKeys } from './keys/backup-keys.ts';
export { WrappedKey } from './keys/wrapped-key.ts';
export { matchServers, ServerIdsSchema } from './ownership/identity.ts';
export { decryptText, encryptText } from './set/seal.ts';
export type { ObjectStore } from './stores/object-store.ts';
