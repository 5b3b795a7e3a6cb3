// The verdict on each console's chain in words, for the screen, the terminal and the PDF.

import type { ErrorData } from '../../errors.ts';
import { personAndMachine, type AuditChainStatus, type AuditTeamVerdict } from '../../model/audit.ts';
import type { Text } from '../../text.ts';

export interface ChainRow {
  readonly status: AuditChainStatus;
  readonly isSilent: boolean;
  /** Texts of the views. */
  readonly sentences: readonly Text[];
  readonly errors: readonly ErrorData[];
}

export function chainRows(
  { chains, faults }: AuditTeamVerdict,
  connectionOf: (id: string) => string = String,
): ChainRow[] {
  return [
    ...chains.map(({ console, profileId, isOwn, isSilent, lastWrittenMs, status, faults: its }) => {
      // Its names are inside its files, which may be encrypted or missing.
      const isNameless = console.machine === '';
      const who = isNameless ? console.id : personAndMachine(console.operator, console.machine);
      const values = { who, connection: connectionOf(profileId) };
      const sentences = [
        { key: `audit.chain.${status}`, values },
        ...(isOwn ? [{ key: 'audit.chain.own' }] : []),
        ...(isNameless ? [{ key: 'audit.chain.nameless' }] : []),
        ...(isSilent && lastWrittenMs > 0 ? [{ key: 'audit.chain.silent', values: { atMs: lastWrittenMs } }] : []),
      ];
      return { status, isSilent, sentences, errors: its.map(({ error }) => error) };
    }),
    ...faults.map(({ kind, error }) => {
      const status = kind === 'unread' ? ('unread' as const) : ('broken' as const);
      return { status, isSilent: false, sentences: [{ key: `audit.history.${status}` }], errors: [error] };
    }),
  ];
}
