// Where a profile's passwords come from: typed for this session, or the keystore. They are kept in memory or in the
// keystore, and nowhere else: never in a file of ours, a message or a log. Only a backup policy adds its key to `schedule.env`.

import { AppError } from '../../../shared/errors.ts';
import { SECRET_NAMES, type PasswordName, type Profile, type Secrets } from '../../../shared/model/profile.ts';
import { isJsonEqual } from '../../../shared/wire/same.ts';
import type { Host } from '../../kit/host.ts';
import { appError, errorPart } from '../../kit/app-error.ts';
import { describeKeystoreUnavailable } from '../../../shared/texts/say-server.ts';
import { joinWordings } from '../../../shared/text.ts';
import { memoryKeystore } from '../../kit/settings/secret-scopes.ts';
import type { MemberAddresses } from './profile-scopes.ts';
import { scopedSecrets } from './scoped-secrets.ts';
import { createWorkerBackupKeys } from './worker-keys.ts';

export interface ProfileSecrets {
  /** What is known for the servers that the profile names now: typed before keystore. */
  of(profile: Profile): Promise<Secrets>;
  /** The same with the named backup key, and without a key or passphrase that was given for another worker. */
  forWorker(profile: Profile): Promise<Secrets>;
  /** Takes what the user has typed just now. */
  confirmForWorker(profile: Profile, typed: Secrets): Promise<void>;
  /** The passwords the profile needs (it names a user, or says that a password is asked for) that are neither in the keystore nor typed. */
  missing(profile: Profile): Promise<readonly PasswordName[]>;
  /** True if one is in use that is neither in the keystore nor in `inFile`. */
  hasTyped(profile: Profile, inFile: Secrets): Promise<boolean>;
  /** Remembers typed ones until `forget`. */
  hold(profile: Profile, secrets: Secrets): Promise<void>;
  forget(profileId: string): Promise<void>;
  /** Throws `unsupported` where there is no keystore. */
  keep(profile: Profile, secrets: Secrets): Promise<void>;
  /** Takes everything out of the keystore and out of memory. */
  remove(profileId: string): Promise<void>;
  /** Takes away what was given for other servers than those of `after`. Without `before` it is new, and inherits no server's password. */
  removeForeign(before: Profile | undefined, after: Profile): Promise<void>;
  /** Marsad has signed in at `after` and its members with the secrets of `before`, so they may go there again. */
  extend(before: Profile, after: Profile, members?: MemberAddresses): Promise<void>;
}

export function createProfileSecrets(host: Host): ProfileSecrets {
  const [stored, typed] = [scopedSecrets(host.secrets), scopedSecrets(memoryKeystore())];
  const inBoth = async (work: (secrets: typeof stored) => Promise<unknown>): Promise<void> =>
    void (await Promise.all([stored, typed].map(work)));
  const of = async (profile: Profile): Promise<Secrets> =>
    mergeSecrets(await stored.of(profile), await typed.of(profile));

  const workerKeys = createWorkerBackupKeys(host.secrets);

  async function forWorker(profile: Profile): Promise<Secrets> {
    const known = mergeSecrets({ backupKey: await workerKeys.namedKeyOf(profile) }, await of(profile));
    const withheld: Secrets = await workerKeys.withheld(profile);
    for (const name of BACKUP_SECRET_NAMES) if (known[name] === withheld[name]) delete known[name];
    return known;
  }

  return {
    of,
    forWorker,
    confirmForWorker: workerKeys.confirm,
    async missing(profile) {
      const known = await forWorker(profile);
      const missing = neededSecrets(profile).filter((name) => known[name] === undefined);
      // The key ring reads that file itself. A worker has to be given the key.
      const isInFile =
        missing.includes('backupKey') &&
        !(profile.ssh ?? profile.kubernetes) &&
        (await (
          await import('../../backup/password-file.ts')
        ).findKeyInPasswordFile(host.paths.settings, profile.backup!.keyId!));
      return isInFile ? missing.filter((name) => name !== 'backupKey') : missing;
    },
    hasTyped: async (profile, inFile) => !hasSecrets(mergeSecrets(await stored.of(profile), inFile), await of(profile)),
    hold: (profile, secrets) => typed.add(profile, withoutEmptySecrets(secrets)),
    forget: typed.remove,
    async keep(profile, secrets) {
      const given = withoutEmptySecrets(secrets);
      if (Object.keys(given).length === 0) return;
      if (!host.secrets.available) {
        throw appError('unsupported', 'fleet.passwords-cannot-kept-machine', {
          reason: describeKeystoreUnavailable(host.secrets.reason),
        });
      }
      await stored.add(profile, given);
    },
    remove: (profileId) => inBoth((secrets) => secrets.remove(profileId)).then(() => workerKeys.remove(profileId)),
    removeForeign: (before, after) =>
      inBoth(async (secrets) => {
        await secrets.of(before ?? profileWithoutServers(after)); // gives a scope to what has none yet
        await secrets.add(after, {});
      }),
    extend: (before, after, members) => inBoth((secrets) => secrets.extend(before, after, members)),
  };
}

export function profileWithoutServers({ id, name, environment, colour }: Profile): Profile {
  return { id, name, environment, colour, stores: [] };
}

/** Sent to no server; what they open can wait until they are typed. */
export const BACKUP_SECRET_NAMES: readonly PasswordName[] = ['backupPassphrase', 'backupKey'];

const NEEDED: Readonly<Record<PasswordName, (profile: Profile) => boolean>> = {
  redisPassword: ({ redis }) =>
    redis?.signIn === undefined &&
    (redis?.asksPassword === true || (redis?.username !== undefined && redis.asksPassword !== false)),
  sentinelPassword: ({ redis }) => redis?.sentinel?.username !== undefined || redis?.sentinel?.asksPassword === true,
  mongoPassword: ({ mongo }) => mongo?.username !== undefined && mongo.signIn === undefined,
  sshPassword: ({ ssh }) => ssh?.asksPassword === true,
  backupPassphrase: ({ backup }) => backup?.encryption === 'passphrase',
  backupKey: ({ backup }) => backup?.encryption === 'key',
  // Only a purge needs it, and says so itself: nobody is kept from the servers for lack of it.
  cloudflareToken: () => false,
};

/** Such passwords leave no trace in the profile otherwise: after a restart nobody would know that they are missing. */
export function markRequiredPasswords(
  profile: Profile,
  { redisPassword = '', sentinelPassword = '', sshPassword = '' }: Secrets,
): Profile {
  const { redis, ssh } = profile;
  const { sentinel } = redis ?? {};
  const isRedisUnmarked =
    redis !== undefined && !redis.signIn && !NEEDED.redisPassword(profile) && redisPassword !== '';
  const isSentinelAlone = sentinel !== undefined && sentinel.username === undefined && sentinelPassword !== '';
  return {
    ...profile,
    ...(redis !== undefined && {
      redis: {
        ...redis,
        ...(isRedisUnmarked && { asksPassword: true }),
        ...(isSentinelAlone && { sentinel: { ...sentinel, asksPassword: true } }),
      },
    }),
    ...(ssh !== undefined && sshPassword !== '' && { ssh: { ...ssh, asksPassword: true } }),
  };
}

export function neededSecrets(profile: Profile): PasswordName[] {
  const inKubernetes = profile.kubernetes?.passwords ?? {};
  return SECRET_NAMES.filter((name) => NEEDED[name](profile) && !(name in inKubernetes));
}

/** What is `given` counts before what is known. */
export function mergeSecrets(known: Secrets, given: Secrets): Secrets {
  const { stores, ...passwords } = withoutEmptySecrets(given);
  const merged = { ...known, ...passwords };
  return stores ? { ...merged, stores: { ...known.stores, ...stores } } : merged;
}

/** True if `known` already says what `given` says. */
export function hasSecrets(known: Secrets, given: Secrets): boolean {
  return isJsonEqual(mergeSecrets(known, given), known);
}

/** A form sends an empty field for "not typed". */
export function withoutEmptySecrets(secrets: Secrets): Secrets {
  const { stores, ...passwords } = secrets;
  const typed = Object.entries(passwords).filter(([, secret]) => secret !== undefined && secret !== '');
  return {
    ...Object.fromEntries(typed),
    ...(stores && Object.keys(stores).length > 0 ? { stores } : {}),
  };
}

export function missingSecretsError(profile: Profile, missing: readonly PasswordName[]): AppError {
  const names = joinWordings(missing.map((name) => errorPart(`secret.${name}`)));
  return appError(
    'denied',
    'fleet.not-known-here',
    { names, name: profile.name },
    { details: { missing: missing.join(',') }, facts: { missingSecrets: names } },
  );
}
