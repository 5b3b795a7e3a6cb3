// The changes that a runbook can declare. The harm check accepts a declared change, and treats the same change as harm in any other run.

export const DECLARED_SIDE_EFFECTS = [
  'removes-keys',
  'evicts-keys',
  'removes-documents',
  /** Some logins or commands are to be refused from now on. */
  'refuses-clients',
  /** A primary may be left without a replica that can take over. */
  'reduces-redundancy',
  /** Servers may be down when the run ends, or no longer answer this connection. */
  'stops-servers',
  /** Accepts nothing. Clients feel new settings and users only with their next request, so the check goes on for a moment after the run. */
  'changes-settings',
  /** Accepts nothing. Clients have to connect or sign in again, so the run ends by naming the applications that have not. */
  'reconnects-clients',
  /** Accepts nothing. Documents are overwritten, which no board then reports as an accident. */
  'changes-documents',
  /** Accepts nothing. Documents, collections or indexes of MongoDB are changed, which is refused on a shard. */
  'changes-collections',
] as const;

export type DeclaredSideEffect = (typeof DECLARED_SIDE_EFFECTS)[number];
