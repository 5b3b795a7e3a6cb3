// One line of a comparison. Only what was read is the same or differs; all else is not known, and says why.

import type { Advice } from '../../../../../shared/advice/advice.ts';
import { formatAddress } from '../../../../../shared/address.ts';
import { AppError } from '../../../../../shared/errors.ts';
import type { ComparedConfigSetting, ConfigDriftRemedy } from '../../../../../shared/model/readiness/provisioning.ts';
import type { Wording } from '../../../../../shared/text.ts';
import { errorWordingWithHint } from '../../../../kit/app-error.ts';
import type { HostAndPort } from '../answers.ts';
import {
  serverConfigPath,
  provisionedServersOfKind,
  type ServerKind,
  type DeploymentLayout,
  type ProvisionedServer,
  type ServerSetting,
} from '../files/layout.ts';

/** A value, or why there is none. */
export type SettingValueOrReason = string | Wording;

export interface ConfigDriftRule {
  /** Default: letter by letter. */
  readonly isSame?: (running: string) => boolean;
  readonly remedy: ConfigDriftRemedy;
}

export function compareConfigSetting(
  setting: string,
  wanted: string,
  running: SettingValueOrReason,
  { isSame, remedy }: ConfigDriftRule,
): ComparedConfigSetting {
  if (typeof running !== 'string') return unknownSettingComparison(setting, wanted, running);
  const state = (isSame?.(running) ?? running === wanted) ? 'same' : 'differs';
  return { setting, wanted, running, state, why: null, remedy: state === 'same' ? null : remedy };
}

export function unknownSettingComparison(setting: string, wanted: string, why: Wording): ComparedConfigSetting {
  return { setting, wanted, running: null, state: 'unknown', why, remedy: null };
}

export function remedyByRunbook(advice: Advice, words: Wording | null = null): ConfigDriftRemedy {
  return { ...advice, byHand: words };
}

export function manualRemedy(words: Wording): ConfigDriftRemedy {
  return { runbookId: null, parameters: {}, byHand: words };
}

/** For `catch`: a server that is down, late or refuses is a reason. A fault of Marsad's own is none. */
export function toUnavailableReason(error: unknown): Wording {
  if (error instanceof AppError && error.code !== 'internal' && error.code !== 'cancelled')
    return errorWordingWithHint(error);
  throw error;
}

export function isUnavailableReason(read: unknown): read is Wording {
  return typeof read === 'object' && read !== null && 'en' in read && 'ar' in read;
}

/** The order of addresses says nothing. */
export function unorderedListMatcher(wanted: string): (running: string) => boolean {
  const sorted = (words: string): string =>
    words
      .split(/[\s,]+/)
      .toSorted()
      .join();
  return (running) => sorted(running) === sorted(wanted);
}

export interface ServerConfigMatch {
  readonly layout: DeploymentLayout;
  readonly server: ProvisionedServer;
  readonly file: string;
  /** Which of the file's lines hold for the running server. */
  holds(setting: ServerSetting): boolean;
}

/** The file for a running server. One that the kit does not name is compared with the lines that all files of its kind share. */
export function matchServerToConfig(
  layout: DeploymentLayout,
  kind: ServerKind,
  place: HostAndPort | null,
): ServerConfigMatch {
  const all = provisionedServersOfKind(layout, kind);
  const own = all.find((server) => place !== null && formatAddress(server) === formatAddress(place));
  const server = own ?? all[0]!;
  return {
    layout,
    server,
    file: `${layout.platform}/${serverConfigPath(server)}`,
    holds: (setting) => setting.own === undefined || (setting.own === 'address' && own !== undefined),
  };
}

/** The kit's servers of that kind that are not among the running ones. */
export function missingProvisionedServers(
  layout: DeploymentLayout,
  kind: ServerKind,
  running: readonly HostAndPort[],
): readonly ProvisionedServer[] {
  const addresses = new Set(running.map(({ host, port }) => formatAddress({ host, port })));
  return provisionedServersOfKind(layout, kind).filter((server) => !addresses.has(formatAddress(server)));
}

/** Of two platforms, the one whose addresses are in use. */
export function layoutOfRunningServers(
  layouts: readonly [DeploymentLayout, ...DeploymentLayout[]],
  kind: ServerKind,
  running: readonly HostAndPort[],
): DeploymentLayout {
  return layouts.toSorted(
    (a, b) => missingProvisionedServers(a, kind, running).length - missingProvisionedServers(b, kind, running).length,
  )[0]!;
}
