// Takes back chosen writes and keeps all later ones. It also shows the ledger, a preview, and the history of one value.

export { type TakenGroup, wholeGroupsOf } from './revert/earlier-reverts.ts';
export { falseRefills } from './revert/ledger/refills.ts';
export { type PlannedLedger, ledgersOfMarks, ledgersOfRequest, rulesIn } from './revert/ledger/request-ledgers.ts';
export { RevertParameters, type RevertRequest } from './revert/parameters.ts';
export { type RevertPart, planRevertParts } from './revert/plan.ts';
export { parseRevertTime, parseRevertTimelineMarks } from './revert/read-request.ts';
export { leftToRevert, runRevert } from './revert/run.ts';
export { installedMongoVersion, previewRevert, previewRevertRequest } from './revert/session.ts';
export { readRevertConflicts, readRevertedFamilies } from './revert/undo-summary.ts';
export { valueHistory } from './revert/value-history.ts';
