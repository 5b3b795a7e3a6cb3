// The intended breaks of the last release's interface. The list is emptied when the next release is recorded.

export interface NamedChange {
  /** Matches the lines that `breaksOf` reports. */
  readonly breaks: RegExp;
  /** Text that both changelogs must hold. It is null only if the user docs of the last release did not show what has changed. */
  readonly namedBy: string | null;
}

export const NAMED_CHANGES: readonly NamedChange[] = [
  { breaks: /^runbook maintenance\.restart-members: gone$/, namedBy: '`maintenance.restart-members`' },
  { breaks: /^runbook backup\.restore: no longer (defaults|runs with) redisConflict/, namedBy: '`redisConflict=skip`' },
  { breaks: /^runbook redis\.copy-from: no longer (defaults|runs with) existing/, namedBy: '`existing=replace`' },
  { breaks: /^command marsad audit verify: now may exit with 7$/, namedBy: '`marsad audit verify`' },
  // The list means the same with spaces, and a command has always needed `option`.
  {
    breaks: /^runbook (mongo\.create-users|redis\.sentinel-set): no longer (defaults|runs with) (kinds|option)/,
    namedBy: null,
  },
  { breaks: /^runbook backup\.take: no longer (defaults|runs with) mongoAccounts/, namedBy: 'mongoAccounts=all' },
];
