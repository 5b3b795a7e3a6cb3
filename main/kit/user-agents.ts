// The names under which Marsad sends HTTP requests. By them an access log tells its requests from those of visitors.

export const USER_AGENTS = {
  plain: 'marsad',
  cdnAudit: 'marsad-cdn-audit',
  securityProbe: 'marsad-security-probe',
  load: 'marsad-load',
  /** Follows the browser's own name. */
  vitals: 'marsad-vitals',
} as const;

const OWN_AGENT = new RegExp(`(?<![^\\s"=])(?:${Object.values(USER_AGENTS).join('|')})(?:"|$|\\t| (?!\\[))`);

/** For a line in any format. The name may also be part of a path or of a host, or be the user before the time: that is no match. */
export const hasMarsadUserAgent = (logLine: string): boolean => OWN_AGENT.test(logLine);
