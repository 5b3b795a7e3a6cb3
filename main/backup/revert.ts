// Takes back chosen writes and keeps all later ones. It also shows the ledger, a preview, and the history of one value.

export { revertChange } from './affected/revert-change.ts';
export { revertJob } from './jobs/revert/revert.ts';
export { deletedValues } from './revert/deleted-values.ts';
export { ledgersOfRequest } from './revert/ledger/request-ledgers.ts';
export type { RevertRequest } from './revert/parameters.ts';
export { previewRevertRequest } from './revert/session.ts';
export { readRevertConflicts, readRevertedFamilies } from './revert/undo/undo-summary.ts';
export { valueHistory } from './revert/value-history.ts';
