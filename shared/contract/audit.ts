import { z } from 'zod';
import {
  AUDIT_TABLES,
  type AuditPage,
  type AuditState,
  type AuditVerdict,
  type AuditVerificationResult,
} from '../model/audit.ts';
import type { ExportedDocument } from '../model/run.ts';
import { defineRpcCall, defineRpcStream } from './define.ts';

const Words = z.string().max(500).default('');
const Moment = z.number().int().min(0).nullable().default(null);
const Place = z.number().int().min(0);
const Cursor = z.union([Place, z.strictObject({ own: Place, others: z.record(z.string(), Place) })]);
const Filter = z.strictObject({
  /** Every word of it stands somewhere in the entry. */
  text: Words,
  who: Words,
  action: Words,
  profileId: Words,
  fromMs: Moment,
  toMs: Moment,
});

export const auditContract = {
  /** Says whether the log is whole, and gives the newest entries. `isLocal` gives only this machine's last entry, and reads nothing of other consoles. */
  'audit.watch': defineRpcStream<AuditState>()(z.strictObject({ isLocal: z.boolean().default(false) }), AUDIT_TABLES),
  /** The entries of all consoles, newest first, page by page. */
  'audit.search': defineRpcCall<AuditPage>()(
    'read',
    Filter.extend({
      limit: z.number().int().min(1).max(500).default(100),
      cursor: Cursor.nullable().default(null),
      /** Adds the end of each run whose start matches, because only that has its result. */
      withEnds: z.boolean().default(false),
    }),
  ),
  /** Reads the whole log again, and every console's chain in the stores. It covers the open connections and `profileIds`, by default those with shared entries. */
  'audit.verify': defineRpcCall<AuditVerdict>()(
    'read',
    z.strictObject({ profileIds: z.array(z.string().max(100)).optional() }),
  ),
  /** The newest entries that match, with what the check of the log said. Says so where there are more than fit. */
  'audit.export': defineRpcCall<ExportedDocument>()(
    'read',
    Filter.extend({ format: z.enum(['json', 'csv', 'pdf']), language: z.enum(['en', 'ar']).default('en') }),
  ),
  /** Sets a damaged log aside and begins a new one, whose first entry tells so. Refused with `conflict` where it is whole. */
  'audit.accept': defineRpcCall<AuditVerificationResult>()(
    'write',
    z.strictObject({ reason: z.string().min(1).max(2000) }),
  ),
};
