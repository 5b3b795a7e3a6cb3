// One reading of the application servers for all steps that look at the same moment.

import type { AppServer, AppServersConfig } from '../../../shared/model/apps/app-tier.ts';
import { readAppServers } from '../../fleet/areas/apps/read-apps.ts';
import type { RunbookContext } from '../engine/runbook.ts';
import { appError } from '../../kit/app-error.ts';
import { readOnce } from '../../steps/shared-reading.ts';

const appsReadings = new WeakMap<object, Promise<readonly AppServer[]>>();

/** Throws `bad_request` where the profile has no application servers. */
export function requireAppServers({ profile }: RunbookContext): AppServersConfig {
  if (profile.apps) return profile.apps;
  throw appError('bad_request', 'apps.none', { name: profile.name });
}

export function appsReading(context: RunbookContext): Promise<readonly AppServer[]> {
  return readOnce(appsReadings, context, () => readAppServers(requireAppServers(context), context.signal));
}
