// The oplog records each new password as a write to `admin.system.users`. No replay uses these writes, so an unencrypted slice gets them without the hashes.

import { decodeOplogEntry } from '../../../servers/mongo/oplog/decode.ts';
import type { OplogEntry } from '../../../servers/mongo/oplog/oplog-entry.ts';

/** mongorestore and Marsad load users into a collection of their own before the server adopts them. */
const USER_NAMESPACES = /^admin\.(system\.users$|tempusers$|marsad_users_)/;
/** The type and the name with which each secret of SCRAM credentials begins in BSON. */
const SECRET_FIELDS = ['storedKey', 'serverKey'].map((name) => Buffer.from(`\x02${name}\0`));
const BLANK = 'A';

/** This is a quick search, so that a batch without credentials need not be decoded. */
export const mayHoldPasswordHashes = (bytes: Buffer): boolean => SECRET_FIELDS.some((field) => bytes.includes(field));

/** Overwrites the hashes in the entry's own bytes, and keeps their length. */
export function blankPasswordHashes(entry: OplogEntry): void {
  for (const operation of decodeOplogEntry(entry)) {
    if (operation.kind !== 'write' || !USER_NAMESPACES.test(operation.namespace)) continue;
    const { o: document } = operation;
    for (const field of SECRET_FIELDS)
      for (let at = document.indexOf(field); at >= 0; at = document.indexOf(field, at + 1)) {
        const start = at + field.length + 4;
        const end = start + document.readInt32LE(start - 4) - 1;
        if (end > start && document[end] === 0) document.fill(BLANK, start, end);
      }
  }
}

/** True if that has happened to this document, which then no longer has the hash of the server's own entry. */
export function hasBlankedPasswordHashes(document: Buffer): boolean {
  return mayHoldPasswordHashes(document) && document.includes(`${BLANK.repeat(28)}\0`); // the length of a SHA-1 in base64
}
