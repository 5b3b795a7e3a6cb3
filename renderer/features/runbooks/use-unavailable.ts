// Why the connected servers can never run a runbook, by its id. Empty until the engine has answered.

import type { ErrorData } from '../../../shared/errors.ts';
import { call } from '../../rpc/connection.ts';
import { usePolledQuery } from '../../stores/use-asked-again.ts';

export function useUnavailableRunbooks(profileId: string | null): Readonly<Record<string, ErrorData>> {
  const ask = (signal: AbortSignal) => call('runbooks.unavailable', { profileId: profileId! }, { signal });
  return usePolledQuery(profileId, '', ask) ?? {};
}
