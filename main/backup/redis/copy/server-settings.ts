// The settings of a Redis node: its users as ACL rules, and its configuration. A set keeps them so that people can look at them and export
// them. They never hold a password.

import { z } from 'zod';
import { formatAddress } from '../../../../shared/address.ts';
import { parsedOr } from '../../../../shared/errors/discard.ts';
import type { RedisSettingsInBackup } from '../../../../shared/model/backup.ts';
import { damaged } from '../../../kit/damage.ts';
import { unknownIf, isRefusal } from '../../../kit/evidence.ts';
import { unfencedAclList } from '../../../servers/redis/acl/fenced-users.ts';
import type { RedisAccess, RedisReply } from '../../../servers/redis/redis-access.ts';
import { isSecretSetting } from '../../../servers/redis/typed/reply-text.ts';
import { writeBackupTextFile, type BackupWriteContext } from '../../set/file-writer.ts';
import type { RedisShardManifest, ManifestFileEntry } from '../../set/manifest.ts';
import type { OpenedBackup } from '../../set/open-set.ts';
import { readBackupTextFile } from '../../set/read-file.ts';

const RedisConfigAndAcl = z.strictObject({
  /** The lines of ACL LIST. Null if the profile's user may not read them. */
  users: z.array(z.string()).nullable(),
  /** By name, as in CONFIG GET. Null if the profile's user may not read it. */
  configuration: z.record(z.string(), z.string()).nullable(),
  /** Settings that the server has and this record leaves out; `passwords` stands for those of users. */
  leftOut: z.array(z.string()),
});
export type RedisConfigAndAcl = z.infer<typeof RedisConfigAndAcl>;

/** The SHA-256 of a weak password soon gives away the password. */
const PASSWORD_HASH = / #[0-9a-f]{64}\b/g;

/** `withHashes`: includes hashes of passwords; only for encrypted sets. */
export async function readRedisConfigAndAcl(
  redis: RedisAccess,
  nodeId: string,
  withHashes: boolean,
): Promise<RedisConfigAndAcl> {
  const [rules, pairs] = await Promise.all([
    ifAllowed(redis.command(nodeId, ['ACL', 'LIST'])),
    ifAllowed(redis.command(nodeId, ['CONFIG', 'GET', '*'])),
  ]);
  const leftOut: string[] = [];
  const configuration: Record<string, string> = {};
  const flat = pairs ?? [];
  for (let index = 0; index + 1 < flat.length; index += 2) {
    const [name, value] = [String(flat[index]), String(flat[index + 1])];
    if (!isSecretSetting(name)) configuration[name] = value;
    else if (value !== '') leftOut.push(name);
  }
  // A restore must not bring back the fence of a move.
  const users = rules && unfencedAclList(rules.map(String));
  const shown = users?.map((rule) => (withHashes ? rule : rule.replaceAll(PASSWORD_HASH, ''))) ?? null;
  if (shown?.join() !== users?.join()) leftOut.push('passwords');
  return { users: shown, configuration: pairs === null ? null : configuration, leftOut: leftOut.sort() };
}

/** Null if the user may not ask, or the server does not know the question. */
async function ifAllowed(reply: Promise<RedisReply>): Promise<readonly RedisReply[] | null> {
  const answer = await reply.catch(unknownIf(isRefusal));
  return Array.isArray(answer) ? answer : null;
}

export function backUpRedisConfigAndAcl(
  format: BackupWriteContext,
  path: string,
  settings: RedisConfigAndAcl,
): Promise<ManifestFileEntry> {
  return writeBackupTextFile(format, path, `${JSON.stringify(settings, null, 1)}\n`);
}

/** Null for sets that were taken before settings were kept. Throws `damaged`. */
export async function readBackedUpShardSettings(
  set: OpenedBackup,
  { settingsFile }: Pick<RedisShardManifest, 'settingsFile'>,
): Promise<RedisConfigAndAcl | null> {
  if (settingsFile === undefined) return null;
  const parsed = RedisConfigAndAcl.safeParse(jsonOf(await readBackupTextFile(set, settingsFile)));
  if (!parsed.success) throw damaged('damage.holds-no-settings-server', { file: settingsFile });
  return parsed.data;
}

function jsonOf(content: string): unknown {
  return parsedOr(null, () => JSON.parse(content));
}

/** For each shard. */
export async function readBackedUpRedisSettings(
  set: OpenedBackup,
): Promise<readonly Pick<RedisSettingsInBackup, 'node' | 'ranges' | 'settings'>[]> {
  return Promise.all(
    (set.manifest.redis?.shards ?? []).map(async (shard) => ({
      node: shard.adoptedFrom ?? formatAddress(shard.readFrom),
      ranges: shard.ranges,
      settings: await readBackedUpShardSettings(set, shard),
    })),
  );
}
