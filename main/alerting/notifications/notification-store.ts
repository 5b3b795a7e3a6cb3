// Keeps the settings of the channels in notifications.json, whose schema has no place for a secret. Their secrets are typed for this
// session, or come from the keystore or the environment of a service; only memory and the keystore hold them.

import { join } from 'node:path';
import { z } from 'zod';
import {
  DEFAULT_NOTIFICATIONS,
  NotificationSettings,
  type NotificationSecrets,
} from '../../../shared/model/alerting/notification.ts';
import type { SecretStore } from '../../kit/host.ts';
import { parseInput } from '../../kit/issue-wording.ts';
import type { StoreOptions } from '../../settings/settings-store.ts';
import { storedFile } from '../../settings/stored-file.ts';
import { errorPart } from '../../kit/app-error.ts';

export interface NotificationStore {
  read(): Promise<NotificationSettings>;
  save(settings: NotificationSettings): Promise<void>;
}

const NotificationsFile = z.strictObject({ version: z.literal(1), settings: NotificationSettings });
type NotificationsFile = z.infer<typeof NotificationsFile>;

export function createNotificationStore({ folder, lifetime, report }: StoreOptions): NotificationStore {
  const file = storedFile<NotificationsFile>({
    path: join(folder, 'notifications.json'),
    schema: NotificationsFile,
    initial: { version: 1, settings: DEFAULT_NOTIFICATIONS },
    report,
  });
  lifetime.add(file.idle);
  return {
    read: async () => (await file.read()).settings,
    async save(input) {
      const settings = parseInput(NotificationSettings, input, errorPart('thing.notifications'));
      await file.change(() => ({ version: 1, settings }));
    },
  };
}

type Name = keyof NotificationSecrets;

export interface KnownNotificationSecrets {
  of(name: Name): Promise<string | undefined>;
  /** Empty takes it away. Kept in the keystore where there is one, else until the console ends. */
  set(name: Name, secret: string): Promise<void>;
}

const VARIABLES: Readonly<Record<Name, string>> = {
  smtpPassword: 'MARSAD_SMTP_PASSWORD',
  webhookSecret: 'MARSAD_WEBHOOK_SECRET',
};

/** Takes the variables out of `environment`, so that no child process inherits them. */
export function createNotificationSecrets(
  store: SecretStore,
  environment: NodeJS.ProcessEnv = process.env,
): KnownNotificationSecrets {
  const held = new Map<Name, string>();
  for (const [name, variable] of Object.entries(VARIABLES) as [Name, string][]) {
    const value = environment[variable];
    if (value) held.set(name, value);
    delete environment[variable];
  }
  const place = (name: Name): string => `notifications/${name}`;
  return {
    of: async (name) => held.get(name) ?? store.get(place(name)),
    async set(name, secret) {
      held.delete(name);
      if (secret === '') await store.remove(place(name));
      else if (store.available) await store.set(place(name), secret);
      else held.set(name, secret);
    },
  };
}
