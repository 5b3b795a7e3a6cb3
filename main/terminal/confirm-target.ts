// Asks for what a change of a profile needs: its name and a reason on production, a yes where data could be lost. A script is told
// everything that is missing at once.

import { AppError } from '../../shared/errors.ts';
import type { ProfileRow } from '../../shared/contract/fleet.ts';
import type { RunbookInfo } from '../../shared/model/run.ts';
import { needsApproval } from '../../shared/weakened-rules.ts';
import type { ChosenProfile } from './choose-profile.ts';
import type { AppSession } from './session.ts';
import { withTerminalPrompt, canPromptUser, type AskUser } from './terminal.ts';
import { appError } from '../kit/app-error.ts';
import { terminalWords } from './words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

export interface CliConfirmationFlags {
  readonly confirm?: string | undefined;
  readonly reason: string;
  /** Whoever names the plan has seen it. */
  readonly planHash?: string | undefined;
  readonly yes?: boolean | undefined;
}

export interface ChangeConfirmation {
  /** The profile's name; empty where nothing needs it. */
  readonly confirmation: string;
  readonly reason: string;
}

/** Also leaves read-only, for as long as the command runs. Throws `bad_request` with all that is missing, `cancelled` after a no. */
export async function promptChangeConfirmation(
  { app, signal }: AppSession,
  chosen: ChosenProfile,
  effect: RunbookInfo['effect'],
  consent: CliConfirmationFlags,
): Promise<ChangeConfirmation> {
  const { profile, readOnly } = chosen;
  if (consent.confirm !== undefined && consent.confirm !== profile.name)
    throw notItsName(consent.confirm, profile.name);
  const needs = needsOf(chosen, effect, consent);
  if (!canPromptUser())
    requireNoMissingArguments(t('changeOf', { target: profile.name }), optionsFor(needs, profile.name));
  const given = { confirmation: consent.confirm ?? '', reason: consent.reason };
  const confirmed = Object.values(needs).includes(true)
    ? await withTerminalPrompt(signal, (ask) => askFor(needs, profile.name, given, ask))
    : given;
  if (effect !== 'read' && readOnly) {
    const change = { profileId: profile.id, readOnly: false, ...confirmed };
    await app.call('profiles.setReadOnly', change, { signal });
  }
  return confirmed;
}

export const willAskForConfirmation = (
  chosen: ChosenProfile,
  effect: RunbookInfo['effect'],
  consent: CliConfirmationFlags,
): boolean => canPromptUser() && Object.values(needsOf(chosen, effect, consent)).includes(true);

async function askFor(
  needs: Needs,
  target: string,
  given: ChangeConfirmation,
  ask: AskUser,
): Promise<ChangeConfirmation> {
  const confirmation = needs.name ? (await ask(t('typeName', { target }))).trim() : given.confirmation;
  if (needs.name && confirmation !== target) throw notItsName(confirmation, target);
  const reason = needs.reason ? (await ask(t('why'))).trim() : given.reason;
  if (needs.yes && !/^y(es)?$/i.test((await ask(t('mayLose'))).trim()))
    throw appError('cancelled', 'terminal.nothing-started');
  return { confirmation, reason };
}

/** What must be written beside the parameters of a runbook, and is not; on a terminal, what cannot be asked for there. */
export function missingConfirmationFlags(
  row: ProfileRow,
  runbook: RunbookInfo,
  given: CliConfirmationFlags & { readonly approval?: string; readonly dryRun?: boolean },
): readonly string[] {
  if (given.dryRun === true) return [];
  const approval = needsApproval(row.profile, runbook) && given.approval === undefined;
  const effect = runbook.mayOnlyAdd ? 'write' : runbook.effect;
  return [
    ...(canPromptUser() ? [] : optionsFor(needsOf(row, effect, given), row.profile.name)),
    ...(approval
      ? [row.profile.stores.length > 0 ? '(--approval <file> | --wait-for-approval 30m)' : '--approval <file>']
      : []),
  ];
}

/** Throws `bad_request` where anything is missing. */
export function requireNoMissingArguments(what: string, missing: readonly string[]): void {
  if (missing.length === 0) return;
  throw appError('bad_request', 'terminal.needs-more-than-given-nothing', { what, missing: missing.join(' ') });
}

interface Needs {
  readonly name: boolean;
  readonly reason: boolean;
  readonly yes: boolean;
}

function needsOf(
  { profile, readOnly }: ChosenProfile,
  effect: RunbookInfo['effect'],
  given: CliConfirmationFlags,
): Needs {
  const isProduction = profile.environment === 'production';
  const isNamed = given.confirm !== undefined;
  const name = effect !== 'read' && (isProduction || readOnly) && !isNamed;
  return {
    name,
    reason: effect !== 'read' && isProduction && given.reason.trim() === '',
    yes: effect === 'destroy' && !name && !isNamed && given.yes !== true && given.planHash === undefined,
  };
}

function optionsFor({ name, reason, yes }: Needs, target: string): readonly string[] {
  return [
    ...(name ? [`--confirm '${target}'`] : []),
    ...(reason ? [t('option.reason')] : []),
    ...(yes ? [t('option.yes')] : []),
  ];
}

function notItsName(typed: string, name: string): AppError {
  return appError('bad_request', 'terminal.confirmation-not-name-profile', { typed, name });
}
