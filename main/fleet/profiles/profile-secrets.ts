// Where a profile's passwords come from: typed for this session, or the keystore. They are kept in memory or in the
// keystore, and nowhere else: never in a file of ours, a message or a log.

import { AppError } from '../../../shared/errors.ts';
import { z } from 'zod';
import {
  SECRET_NAMES,
  StoreKeys,
  type PasswordName,
  type Profile,
  type Secrets,
  type StoreTarget,
} from '../../../shared/model/profile.ts';
import { isSame } from '../../../shared/wire/same.ts';
import { keyPlace } from '../../backup/keys/key-ring.ts';
import type { Host } from '../../kit/host.ts';
import { appError, errorPart } from '../../kit/app-error.ts';
import { keystoreWording } from '../../../shared/texts/say-server.ts';
import { joinedWords } from '../../../shared/text.ts';

/** The keys of all S3 stores of a profile are one entry of the keystore. */
const STORES = 'stores';
const KeptStores = z.record(z.string(), StoreKeys);

export interface ProfileSecrets {
  /** What is known now: typed before keystore. */
  of(profileId: string): Promise<Secrets>;
  /** The passwords the profile needs (it names a user, or says that a password is asked for) that are neither in the keystore nor typed. */
  missing(profile: Profile): Promise<readonly PasswordName[]>;
  /** Remembers typed ones until `forget`. */
  hold(profileId: string, secrets: Secrets): void;
  forget(profileId: string): void;
  /** Throws `unsupported` where there is no keystore. */
  keep(profileId: string, secrets: Secrets): Promise<void>;
  /** Takes everything out of the keystore and out of memory. */
  remove(profileId: string): Promise<void>;
  /**
   * Takes away what is known for `before` and must not be sent to the servers of `after`: a password belongs to the servers it
   * was typed for, and does not follow a profile that is pointed elsewhere.
   */
  removeForeign(before: Profile | undefined, after: Profile): Promise<void>;
}

export function createProfileSecrets(host: Host): ProfileSecrets {
  const held = new Map<string, Secrets>();
  const place = (profileId: string, name: PasswordName | typeof STORES): string => `${profileId}/${name}`;

  async function stored(profileId: string): Promise<Secrets> {
    const secrets: Secrets = {};
    for (const name of SECRET_NAMES) {
      const secret = await host.secrets.get(place(profileId, name));
      if (secret !== undefined) secrets[name] = secret;
    }
    const stores = await host.secrets.get(place(profileId, STORES));
    if (stores !== undefined) secrets.stores = KeptStores.parse(JSON.parse(stores));
    return secrets;
  }

  async function of(profileId: string): Promise<Secrets> {
    return mergeSecrets(await stored(profileId), held.get(profileId) ?? {});
  }

  /** A named key is kept once for all profiles. */
  async function hasBackupKey({ backup }: Profile): Promise<boolean> {
    if (backup?.keyId === undefined) return false;
    return (await host.secrets.get(keyPlace(backup.keyId))) !== undefined;
  }

  async function write(profileId: string, secrets: Secrets): Promise<void> {
    for (const name of SECRET_NAMES) {
      const secret = secrets[name];
      if (secret !== undefined) await host.secrets.set(place(profileId, name), secret);
    }
    if (secrets.stores) await host.secrets.set(place(profileId, STORES), JSON.stringify(secrets.stores));
  }

  return {
    of,
    async missing(profile) {
      const known = await of(profile.id);
      const isInRing = await hasBackupKey(profile);
      return neededSecrets(profile).filter((name) => known[name] === undefined && !(name === 'backupKey' && isInRing));
    },
    hold(profileId, secrets) {
      held.set(profileId, mergeSecrets(held.get(profileId) ?? {}, secrets));
    },
    forget: (profileId) => void held.delete(profileId),
    async keep(profileId, secrets) {
      const given = withoutEmpty(secrets);
      if (Object.keys(given).length === 0) return;
      if (!host.secrets.available) {
        throw appError('unsupported', 'fleet.passwords-cannot-kept-machine', {
          reason: keystoreWording(host.secrets.reason),
        });
      }
      const stores = given.stores && { ...(await stored(profileId)).stores, ...given.stores };
      await write(profileId, { ...given, ...(stores ? { stores } : {}) });
    },
    async remove(profileId) {
      held.delete(profileId);
      for (const name of [...SECRET_NAMES, STORES] as const) await host.secrets.remove(place(profileId, name));
    },
    async removeForeign(before, after) {
      held.set(after.id, withoutForeign(held.get(after.id) ?? {}, before, after));
      const kept = await stored(after.id);
      const own = withoutForeign(kept, before, after);
      for (const name of [...SECRET_NAMES, STORES] as const)
        if (!isSame(kept[name], own[name])) await host.secrets.remove(place(after.id, name));
      if (own.stores && host.secrets.available) await write(after.id, { stores: own.stores });
    },
  };
}

/** Sent to no server; what they open can wait until they are typed. */
export const OPENS_SETS: readonly PasswordName[] = ['backupPassphrase', 'backupKey'];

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
export function withPasswordNeed(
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

/** `secrets` of `before` without those that are not for the servers of `after`; the backup passphrase is sent to no server. */
export function withoutForeign(secrets: Secrets, before: Profile | undefined, after: Profile): Secrets {
  const { redisPassword, sentinelPassword, mongoPassword, sshPassword, stores = {}, ...others } = secrets;
  const isSameWay = isSame(wayOf(before, after), wayOf(after, after));
  const isKept = (part: 'redis' | 'mongo'): boolean =>
    isSameWay && isSame(serversOf(before, part), serversOf(after, part));
  const kept = Object.entries(stores).filter(([id]) => isSame(addressOf(before, id), addressOf(after, id)));
  return {
    ...others,
    ...(redisPassword !== undefined && isKept('redis') ? { redisPassword } : {}),
    ...(sentinelPassword !== undefined && isKept('redis') ? { sentinelPassword } : {}),
    ...(mongoPassword !== undefined && isKept('mongo') ? { mongoPassword } : {}),
    ...(sshPassword !== undefined && isSameWay ? { sshPassword } : {}),
    ...(kept.length > 0 ? { stores: Object.fromEntries(kept) } : {}),
  };
}

/** Another database of the same Redis takes the same password. */
function serversOf(profile: Profile | undefined, part: 'redis' | 'mongo'): unknown {
  return profile?.[part] === undefined ? null : { ...profile[part], database: null };
}

/** The namespace or SSH host that passwords go through. A host whose key is confirmed now was sent nothing before. */
function wayOf(profile: Profile | undefined, after: Profile): unknown {
  if (profile?.kubernetes !== undefined) return profile.kubernetes;
  if (profile?.ssh === undefined) return null;
  const { asksPassword: _asked, ...way } = profile.ssh;
  return { ...way, hostKey: way.hostKey ?? after.ssh?.hostKey ?? null };
}

/** What the keys of a store are good for; null where it has none. */
function addressOf(profile: Profile | undefined, storeId: string): unknown {
  const store: StoreTarget | undefined = profile?.stores.find(({ id }) => id === storeId);
  return store?.kind === 's3'
    ? { endpoint: store.endpoint ?? null, bucket: store.bucket, caFile: store.caFile ?? null }
    : null;
}

/** What is `given` counts before what is known. */
export function mergeSecrets(known: Secrets, given: Secrets): Secrets {
  const { stores, ...passwords } = withoutEmpty(given);
  const merged = { ...known, ...passwords };
  return stores ? { ...merged, stores: { ...known.stores, ...stores } } : merged;
}

/** True if `known` already says what `given` says. */
export function hasSecrets(known: Secrets, given: Secrets): boolean {
  return isSame(mergeSecrets(known, given), known);
}

/** A form sends an empty field for "not typed". */
export function withoutEmpty(secrets: Secrets): Secrets {
  const { stores, ...passwords } = secrets;
  const typed = Object.entries(passwords).filter(([, secret]) => secret !== undefined && secret !== '');
  return {
    ...Object.fromEntries(typed),
    ...(stores && Object.keys(stores).length > 0 ? { stores } : {}),
  };
}

export function missingSecretsError(profile: Profile, missing: readonly PasswordName[]): AppError {
  const names = joinedWords(missing.map((name) => errorPart(`secret.${name}`)));
  return appError(
    'denied',
    'fleet.not-known-here',
    { names, name: profile.name },
    { details: { missing: missing.join(',') } },
  );
}
