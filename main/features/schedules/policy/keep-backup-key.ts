// Stores a backup key where a run finds it when nobody is there to type it.

import { existsSync } from 'node:fs';
import { policyKeyName } from '../../../../shared/backups/stores/policy.ts';
import type { KeptBackupKey } from '../../../../shared/contract/schedules.ts';
import { computeBackupKeyId, parseKeyRecoveryText } from '../../../backup/catalogue.ts';
import { addKeyToPasswordFile, passwordFileIn } from '../../../backup/password-file.ts';
import type { SchedulesServices } from '../services.ts';

export async function keepBackupKey(
  { host, keyRing, fleet, clock }: SchedulesServices,
  profileId: string,
  recoveryText: string,
): Promise<KeptBackupKey> {
  const { id } = fleet.profile(profileId);
  const key = parseKeyRecoveryText(recoveryText);
  const [keyId, file] = [computeBackupKeyId(key), passwordFileIn(host.paths.settings)];
  if (host.secrets.available) {
    await keyRing.import((await keyRing.nameOf(keyId)) ?? policyKeyName(id, clock.now()), recoveryText);
    // Where the file exists, a timer or a service runs the schedules, and neither can open the keystore.
    if (!existsSync(file)) return { keyId, file: null };
  }
  await addKeyToPasswordFile(host.paths.settings, id, key);
  return { keyId, file };
}
