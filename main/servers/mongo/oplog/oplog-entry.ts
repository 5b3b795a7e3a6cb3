// The fields of one oplog entry, or of one operation inside `applyOps`, as they stand. `decode.ts` says what they mean.

import type { ClusterTime, ClusterTimeParts } from '../../../../shared/backups/moment.ts';
import { BsonFieldCursor, parseBsonFields, type RawBsonFields, shortNameCode } from '../raw/bson.ts';

const EMPTY_DOCUMENT: Buffer = Buffer.from([5, 0, 0, 0, 0]);
const INT32 = 0x10;
const [OP, NS, O, O2, TS] = ['op', 'ns', 'o', 'o2', 'ts'].map(shortNameCode);

/** Most entries have the type and the namespace of the one before them. */
const previous = { op: '', namespace: '' };

/** An entry shares the memory of its bytes. */
export class OplogEntry {
  readonly bytes: Buffer;
  readonly time: ClusterTimeParts = [0, 0];
  readonly op: string = '';
  /** `<database>.<collection>`, or `<database>.$cmd`. */
  readonly namespace: string = '';
  readonly o = EMPTY_DOCUMENT;
  readonly o2: Buffer | undefined;
  readonly stmtId: number | undefined;
  readonly fromMigrate: boolean = false;
  #at: ClusterTime | undefined;
  #fields: RawBsonFields | undefined;

  constructor(bytes: Buffer) {
    this.bytes = bytes;
    for (const field = new BsonFieldCursor(bytes); field.next();) {
      const code = field.nameCode;
      if (code === OP) this.op = previous.op = field.textLike(previous.op);
      else if (code === NS) this.namespace = previous.namespace = field.textLike(previous.namespace);
      else if (code === O) this.o = field.document ?? EMPTY_DOCUMENT;
      else if (code === O2) this.o2 = field.document;
      else if (code === TS) this.time = field.timestamp;
      else if (code !== 0) continue;
      else if (field.isNamed('stmtId') && field.type === INT32) this.stmtId = field.number;
      else if (field.isNamed('fromMigrate')) this.fromMigrate = field.value[0] === 1;
    }
  }

  get at(): ClusterTime {
    return (this.#at ??= `${this.time[0]}.${this.time[1]}`);
  }

  /** A replay asks this several times for each entry, which is why it does not compare `at`. */
  isAfter(time: ClusterTimeParts): boolean {
    return (this.time[0] - time[0] || this.time[1] - time[1]) > 0;
  }

  /** Making this map takes longer than the server needs for an insert, so it is made only on demand. */
  get fields(): RawBsonFields {
    return (this.#fields ??= parseBsonFields(this.bytes));
  }
}
