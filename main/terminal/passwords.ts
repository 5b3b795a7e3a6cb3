// Reads passwords from the terminal without echo, from a file, or from the environment, for cron, systemd and containers. Never from the
// arguments, which every user of the machine can see. Loading this file takes them out of the environment, so that no child process
// inherits them.

import { createInterface } from 'node:readline/promises';
import { Writable } from 'node:stream';
import type { PasswordName, Secrets } from '../../shared/model/profile.ts';
import { appError, errorPart } from '../kit/app-error.ts';
import { terminalWords } from './words.ts';
import { describeParseError } from '../../shared/input/fault.ts';
import { parseFaultDetails, readArgumentText } from '../kit/files/user-file.ts';
import { MASK_KEY_VARIABLE, takeVariables, variableSuffix } from '../kit/settings/secret-variables.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

export interface PasswordSource {
  readonly file: string | undefined;
  readonly signal: AbortSignal;
}

/**
 * Those of the file, then those `given` by the environment; only what is missing still is asked for. Throws `bad_request` where it cannot be.
 * `otherId`: they are of a second connection, which needs variables of its own.
 */
export async function readSecrets(
  missing: readonly PasswordName[],
  { file, given, signal, otherId }: PasswordSource & { readonly given: Secrets; readonly otherId?: string },
): Promise<Secrets> {
  if (file !== undefined) return { ...given, ...(await readPasswordFile(file)) };
  const secrets: { [Name in PasswordName]?: string } = {};
  const unknown = missing.filter((name) => given[name] === undefined);
  // Only what touches encrypted sets needs the others, and says so.
  const needed = unknown.filter((name) => name !== 'backupPassphrase' && name !== 'backupKey');
  if (!hasTerminal()) {
    if (needed.length === 0) return given;
    const variables = needed.map((name) => VARIABLES[name] + (otherId ? variableSuffix(otherId) : '')).join(', ');
    const advice = otherId ? 'terminal.other-needs-password.hint' : 'terminal.profile-needs-password-no-terminal.hint';
    throw appError('bad_request', 'terminal.profile-needs-password-no-terminal', { variables }, { advice });
  }
  for (const name of unknown) secrets[name] = await promptWithoutEcho(t(`password.${name}`), signal);
  return { ...given, ...secrets };
}

function readSecretFile(file: string, what = errorPart('thing.password-file')): Promise<string> {
  return readArgumentText(file, 'secrets', (code) =>
    appError('bad_request', 'terminal.cannot-read', { what, code }, { hint: file }),
  );
}

export async function readPasswordFile(file: string): Promise<Secrets> {
  const text = await readSecretFile(file);
  // Both load zod, which help does without.
  const { Secrets, SECRET_NAMES } = await import('../../shared/model/profile.ts');
  const { parseCheckedJson } = await import('../kit/files/checked-json.ts');
  const { value, fault } = parseCheckedJson(text, Secrets);
  if (fault === undefined) return value;
  const values = { fault: describeParseError(fault), secretNames: SECRET_NAMES.map((name) => `"${name}"`).join(', ') };
  throw appError('bad_request', 'terminal.password-file-not-expected-form', values, {
    details: parseFaultDetails(fault),
  });
}

/** The passphrase of the approver's key; a new one is asked for twice. */
export async function readPassphrase({
  file,
  signal,
  isNew = false,
}: PasswordSource & { readonly isNew?: boolean }): Promise<string> {
  if (file !== undefined) return (await readSecretFile(file)).replace(/\n$/, '');
  if (!hasTerminal()) {
    throw appError('bad_request', 'terminal.key-needs-passphrase-no-terminal');
  }
  const passphrase = await promptWithoutEcho(t(isNew ? 'passphrase.new' : 'passphrase'), signal);
  if (isNew && (await promptWithoutEcho(t('passphrase.again'), signal)) !== passphrase)
    throw appError('bad_request', 'terminal.two-not-same');
  return passphrase;
}

/** The recovery text of a backup key. */
export async function readRecoveryText({ file, signal }: PasswordSource): Promise<string> {
  if (file !== undefined) return (await readSecretFile(file, errorPart('thing.recovery-file'))).trim();
  if (!hasTerminal()) {
    throw appError('bad_request', 'terminal.recovery-text-needed-no-terminal');
  }
  return promptWithoutEcho(t('recoveryText'), signal);
}

export function hasTerminal(): boolean {
  return process.stdin.isTTY && process.stderr.isTTY;
}

export async function promptWithoutEcho(question: string, signal: AbortSignal): Promise<string> {
  process.stderr.write(question);
  const silent = new Writable({ write: (_chunk, _encoding, done) => done() });
  const reader = createInterface({ input: process.stdin, output: silent, terminal: true });
  reader.on('SIGINT', () => reader.close());
  reader.on('error', () => reader.close());
  try {
    return await Promise.race([
      reader.question('', { signal }),
      new Promise<never>((_, reject) =>
        reader.on('close', () => reject(appError('cancelled', 'terminal.no-password-given'))),
      ),
    ]);
  } finally {
    reader.close();
    process.stderr.write('\n');
  }
}

const VARIABLES = {
  redisPassword: 'MARSAD_REDIS_PASSWORD',
  sentinelPassword: 'MARSAD_SENTINEL_PASSWORD',
  mongoPassword: 'MARSAD_MONGO_PASSWORD',
  sshPassword: 'MARSAD_SSH_PASSWORD',
  backupPassphrase: 'MARSAD_BACKUP_PASSPHRASE',
  backupKey: 'MARSAD_BACKUP_KEY',
  cloudflareToken: 'MARSAD_CLOUDFLARE_TOKEN',
} as const;

/**
 * What is set for a profile: `MARSAD_REDIS_PASSWORD_SHOP_EU` for the profile `shop-eu`, else `MARSAD_REDIS_PASSWORD` for all.
 * Reads the environment once; ask the returned function for each profile.
 */
export function secretsFromEnvironment(environment: NodeJS.ProcessEnv = process.env): (profileId: string) => Secrets {
  // A timer's password file may hold the keys of masks, too.
  const taken = takeVariables(environment, [...Object.values(VARIABLES), MASK_KEY_VARIABLE]);
  return (profileId) => {
    const found = Object.entries(VARIABLES).flatMap(([secret, variable]) => {
      const value = taken[variable + variableSuffix(profileId)] ?? taken[variable];
      return value === undefined ? [] : [[secret, value]];
    });
    return Object.fromEntries(found) as Secrets;
  };
}

/** What is set for a profile in the environment of this process. */
export const profileSecretsFromEnv = secretsFromEnvironment();
