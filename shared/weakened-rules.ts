// What a change of a connection loosens. Whoever loosens a rule needs what the rule itself asks for; otherwise the one it is meant for
// would take it away first. Pure: the form asks it before saving, the engine when it is saved.
// `needsApproval` says which runs need a second person.

import { isLoopback, parseAddress } from './address.ts';
import type { AppServersConfig } from './model/apps/app-tier.ts';
import type { Approver, Profile } from './model/profile.ts';
import type { Plan, RunbookInfo } from './model/run.ts';
import { isJsonEqual } from './wire/same.ts';

const WEAKENINGS = ['removal', 'environment', 'approval', 'approvers', 'commands', 'restarts'] as const;
export type WeakenedSafetyRule = (typeof WEAKENINGS)[number];

const STRICTNESS = ['never', 'destroy', 'changes'] as const;

type Rules = Pick<Profile, 'environment' | 'approval' | 'localCommands' | 'apps' | 'restarts'>;

/** Empty where nothing is loosened, or where there was no rule to keep. `after` null: the connection is removed. */
export function weakenedSafetyRules(before: Rules, after: Rules | null): readonly WeakenedSafetyRule[] {
  const asked = askedBy(before);
  if (before.environment !== 'production' && asked === 'never') return [];
  if (after === null) return ['removal'];
  const known = before.approval?.approvers ?? [];
  const allowed = after.approval?.approvers ?? [];
  /** The name counts, too: nobody approves what he asks for himself. */
  const isNewcomer = (one: Approver): boolean =>
    !known.some(({ name, publicKey }) => publicKey === one.publicKey && name === one.name);
  // The command that runs nginx could be any program, and draining asks for less than a runbook file with a command does.
  const nginx = after.apps?.nginx;
  const isOtherNginx = nginx !== undefined && !isJsonEqual(nginx, before.apps?.nginx ?? null);
  const weakened: Readonly<Record<Exclude<WeakenedSafetyRule, 'removal'>, boolean>> = {
    environment: before.environment === 'production' && after.environment !== 'production',
    approval: STRICTNESS.indexOf(askedBy(after)) < STRICTNESS.indexOf(asked),
    // The first ones make a rule possible; later ones could be the same person with another key. Without any, the next would be first.
    approvers: known.length > 0 && (allowed.length === 0 || allowed.some(isNewcomer)),
    commands: after.localCommands === true && (before.localCommands !== true || isOtherNginx),
    restarts: (after.restarts ?? []).some((place) => !before.restarts?.some((known) => isJsonEqual(known, place))),
  };
  return WEAKENINGS.filter((rule) => rule !== 'removal' && weakened[rule]);
}

export interface LoosenedProfileRules {
  /** The stored connection whose rules are loosened: its name is typed, and its approvers agree. */
  readonly of: Profile;
  readonly rules: readonly WeakenedSafetyRule[];
}

/**
 * What saving `after` loosens: rules of the connection it replaces (`before`; null: it is new), and of others to the same servers, which
 * would hold no longer if a second way led past them. `after` null: the connection is removed. Of several, one that wants a second person.
 */
export function findLoosenedProfileRules(
  { before, after }: { readonly before: Profile | null; readonly after: Profile | null },
  stored: readonly Profile[],
): LoosenedProfileRules | null {
  const found: LoosenedProfileRules[] = [];
  if (before !== null) {
    // A server that it names no more is left without its rules.
    const isLedAway = after !== null && !seedsOf(before).every((seed) => seedsOf(after).includes(seed));
    found.push({ of: before, rules: weakenedSafetyRules(before, isLedAway ? null : after) });
  }
  for (const of of after === null ? [] : stored) {
    if (of.id === after!.id || !meet(of, after!)) continue;
    // What the connection may do already it may go on doing.
    const known = before !== null && meet(of, before) ? weakenedSafetyRules(of, before) : [];
    found.push({ of, rules: weakenedSafetyRules(of, after).filter((rule) => !known.includes(rule)) });
  }
  const loosened = found.filter(({ rules }) => rules.length > 0);
  return loosened.find(({ of }) => looseningNeedsApproval(of)) ?? loosened[0] ?? null;
}

/** They name a server that is the same. */
function meet(one: Profile, other: Profile): boolean {
  return seedsOf(other).some((seed) => seedsOf(one).includes(seed));
}

/** Behind SSH this machine's own addresses are those of the host there. */
function seedsOf({ redis, mongo, apps, site, ssh }: Profile): readonly string[] {
  const ofDatabases = [...(redis?.seeds ?? []), ...(mongo?.seeds ?? [])].map((seed) =>
    isLoopback(parseAddress(seed).host) ? `${ssh?.host ?? ''} ${seed}` : seed.toLowerCase(),
  );
  const caches = [site?.cloudflareZone, site?.nginxCache].flatMap((place) => place ?? []);
  return [...ofDatabases, ...(apps === undefined ? [] : placesOf(apps)), ...caches];
}

/** What the runbooks of application servers act on. One host may deploy many applications, so that address counts whole. */
function placesOf({ instances, balancer, nginx }: AppServersConfig): readonly string[] {
  const balancerHost = balancer?.split(/[/?]/)[2]?.toLowerCase();
  return [nginx?.upstreamFile, balancerHost, ...instances.map(({ deploy }) => deploy)].flatMap((place) => place ?? []);
}

/** True if a second person must agree to that: where the rule until now asks for one at all. */
export function looseningNeedsApproval(before: Rules): boolean {
  return askedBy(before) !== 'never';
}

function askedBy({ approval }: Pick<Rules, 'approval'>): (typeof STRICTNESS)[number] {
  return approval?.asks ?? 'never';
}

/** Which runs need a second person: what the runbook asks for itself, and what the profile's rule asks for. */
export function needsApproval(profile: Profile, runbook: Pick<RunbookInfo, 'effect' | 'asksApproval'>): boolean {
  if (runbook.asksApproval) return true;
  switch (profile.approval?.asks ?? 'never') {
    case 'never':
      return false;
    case 'destroy':
      return runbook.effect === 'destroy';
    case 'changes':
      return runbook.effect !== 'read';
  }
}

/** The plan's connection, with only those approvers whom every connection names that asks for the approval. */
export function profileThatApproves(
  plan: Pick<Plan, 'profileId' | 'alsoChanges'>,
  profileOf: (profileId: string) => Profile,
): Profile {
  const own = profileOf(plan.profileId);
  const others = (plan.alsoChanges ?? []).flatMap(
    (each) => (each.asksApproval && profileOf(each.profileId).approval) || [],
  );
  const [rule, ...more] = [...others, ...(own.approval && own.approval.asks !== 'never' ? [own.approval] : [])];
  if (others.length === 0 || !rule) return own;
  const approvers = rule.approvers.filter(({ publicKey }) =>
    more.every((other) => other.approvers.some((each) => each.publicKey === publicKey)),
  );
  return { ...own, approval: { ...rule, approvers } };
}
