// Certificates and passwords of the shapes `secure` and `single`. They lie beside the servers, so that a snapshot holds them.

import { createHash, randomBytes } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { readJson } from '../../../lab/lab-folder.ts';
import { certificateFiles, makeCertificates } from '../../../lab/servers/certificates.ts';
import type { ServerTlsFiles } from '../../../lab/servers/redis-process.ts';

export const LAB_ADMIN_USERNAME = 'lab_admin';
const VALID_DAYS = 365;

const Passwords = z.object({ redisPassword: z.string(), mongoPassword: z.string() });

export interface LabCredentials {
  readonly tls: ServerTlsFiles | undefined;
  readonly keyFile: string;
  readonly secrets: z.infer<typeof Passwords>;
}

/** The shop's own user of MongoDB. Its password follows from the administrator's, and does not tell it. */
export function shopMongoLogin(mongoPassword: string): { readonly username: string; readonly password: string } {
  return { username: 'shop', password: createHash('sha256').update(mongoPassword).digest('hex').slice(0, 36) };
}

/** Makes them where the folder has none. */
export async function ensureLabCredentials(serversFolder: string, hasTls: boolean): Promise<LabCredentials> {
  const folder = join(serversFolder, 'secure');
  const [keyFile, passwordsFile] = [join(folder, 'set.key'), join(folder, 'passwords.json')];
  const known = await readJson(passwordsFile, Passwords);
  if (known) return { tls: hasTls ? certificateFiles(folder) : undefined, keyFile, secrets: known };
  await mkdir(folder, { recursive: true });
  const tls = hasTls ? await makeCertificates(folder, VALID_DAYS) : undefined;
  const secrets = { redisPassword: randomBytes(18).toString('hex'), mongoPassword: randomBytes(18).toString('hex') };
  await writeFile(keyFile, randomBytes(48).toString('base64'), { mode: 0o600 });
  await writeFile(passwordsFile, JSON.stringify(secrets), { mode: 0o600 });
  return { tls, keyFile, secrets };
}
