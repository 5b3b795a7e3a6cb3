// What the security probes found. A finding says what was sent and what came back, and never holds a password or the value of a cookie.

import { z } from 'zod';

/** The worst first. */
export const SEVERITIES = ['critical', 'high', 'medium', 'low'] as const;
export type Severity = (typeof SEVERITIES)[number];

export const PROBES = [
  ...['login', 'default-users', 'dangerous-commands', 'server-scripts', 'bind', 'holes', 'support'],
  ...['encryption', 'old-protocols', 'weak-ciphers', 'certificate'],
  ...['https', 'headers', 'content-policy', 'cookies', 'banner', 'cors', 'error-pages', 'needs-login', 'rate-limit'],
] as const;
export type ProbeId = (typeof PROBES)[number];

const STATES = ['failed', 'unknown', 'passed'] as const;

const Words = z.object({ en: z.string(), ar: z.string() }).readonly();

const Exchange = z.object({ sent: z.string(), got: z.string() }).readonly();
export type Exchange = z.infer<typeof Exchange>;

const Fix = z
  .object({
    says: Words,
    /** Of a configuration file. */
    lines: z.string().optional(),
    runbook: z.object({ id: z.string(), parameters: z.record(z.string(), z.string()) }).optional(),
  })
  .readonly();
export type Fix = z.infer<typeof Fix>;

export const Finding = z
  .object({
    probe: z.enum(PROBES),
    title: Words,
    kind: z.enum(['redis', 'mongo', 'site']),
    /** `host:port`, the name of a replica set, or the origin of a site. */
    target: z.string(),
    state: z.enum(STATES),
    /** Of what failed; otherwise how bad it would be. */
    severity: z.enum(SEVERITIES),
    atMs: z.number(),
    says: z.array(Words).readonly(),
    evidence: z.array(Exchange).readonly(),
    fix: Fix.nullable(),
  })
  .readonly();
export type Finding = z.infer<typeof Finding>;

export const SecurityReport = z
  .object({
    atMs: z.number(),
    /** The worst first. */
    findings: z.array(Finding).readonly(),
    /** What was not tried, and what these probes cannot tell. */
    limits: z.array(Words).readonly(),
    /** The list of known holes and of ends of life knows nothing after this day. */
    listDate: z.string(),
  })
  .readonly();
export type SecurityReport = z.infer<typeof SecurityReport>;

/** Below an origin. It cannot name another host, and it holds no query, where a token might stand. */
export const SitePath = z
  .string()
  .max(300)
  .regex(/^\/(?!\/)[^\s\\?#]*$/, 'schema.site-path');

/** A public site shows that it is the user's by the token in this file. */
export const PROOF_PATH = '/.well-known/marsad-proof.txt';

/** Requests of one burst, at most. */
export const BURST_REQUESTS = 60;

export const isAtLeast = (severity: Severity, least: Severity): boolean =>
  SEVERITIES.indexOf(severity) <= SEVERITIES.indexOf(least);

export function worstFirst(findings: readonly Finding[]): readonly Finding[] {
  const rank = ({ state, severity, probe }: Finding): number =>
    (STATES.indexOf(state) * SEVERITIES.length + SEVERITIES.indexOf(severity)) * PROBES.length + PROBES.indexOf(probe);
  return [...findings].sort(
    (a, b) => rank(a) - rank(b) || a.kind.localeCompare(b.kind) || a.target.localeCompare(b.target),
  );
}

/** Six nodes with one fault are one thing to fix. Each group has at least one finding. */
export function groupsOf(findings: readonly Finding[]): readonly (readonly Finding[])[] {
  const keyOf = ({ kind, probe, state, severity, says, fix }: Finding): string =>
    JSON.stringify([kind, probe, state, severity, says, fix]);
  const groups = new Map<string, Finding[]>();
  for (const finding of findings) {
    const key = keyOf(finding);
    groups.set(key, [...(groups.get(key) ?? []), finding]);
  }
  return [...groups.values()];
}

export function countsOf(findings: readonly Finding[]): Readonly<Record<Finding['state'], number>> {
  const count = (wanted: Finding['state']): number => findings.filter(({ state }) => state === wanted).length;
  return { failed: count('failed'), unknown: count('unknown'), passed: count('passed') };
}
