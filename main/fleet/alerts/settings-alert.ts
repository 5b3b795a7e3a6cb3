// Reports that the file of the connections or of the schedules cannot be read. No connection may be known then, so this alert belongs to none.

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import type { Clock } from '../../../shared/clock.ts';
import type { DamagedFilesState } from '../../../shared/contract/app.ts';
import type { Wording } from '../../../shared/text.ts';
import { errorPart } from '../../kit/app-error.ts';
import type { Host } from '../../kit/host.ts';
import { createJsonFileStore } from '../../kit/settings/stored-file.ts';
import type { Notifier } from '../notifications/notifier.ts';

export interface SettingsAlertOptions {
  readonly host: Host;
  readonly clock: Clock;
  readonly notifier: Notifier;
  report(error: unknown): void;
  /** The file that keeps schedules from running now. */
  damagedSettings(): DamagedFilesState['files'][string] | undefined;
}

const DAY_MS = 86_400_000;
/** `hasFailedRun`: a scheduled run has failed for it, and the alert of that run reports the end. */
const SentAlert = z.object({ atMs: z.number(), hasFailedRun: z.boolean().optional() });

/** Sends the alert, its daily reminder or its end. Resolves with true while a file is damaged. */
export async function alertOnDamagedSettings(options: SettingsAlertOptions, hasFailedRun = false): Promise<boolean> {
  const { host, clock, notifier, report } = options;
  const path = join(host.paths.data, 'settings-alert.json');
  const file = createJsonFileStore<z.infer<typeof SentAlert>>({
    path,
    schema: SentAlert,
    initial: { atMs: 0 },
    report,
  });
  const [damage, atMs, last] = [options.damagedSettings(), clock.now(), await file.peek()];
  const send = (health: 'critical' | 'healthy', title: Wording, text: Wording, fields: object): void => {
    const document = { ...fields, text: title.en, more: text.en, at: new Date(atMs).toISOString() };
    notifier.alert({ id: `settings ${atMs}`, atMs, health, title, text }, document, 'chosen');
  };
  if (damage === undefined) {
    await rm(path, { force: true });
    const [title, text] = [errorPart('schedules.settings-readable'), errorPart('schedules.settings-in-use')];
    if (last.atMs > 0 && !last.hasFailedRun)
      send('healthy', title, text, { event: 'alert.over', alert: { id: 'settings', status: 'resolved' } });
    return false;
  }
  const isDue = Math.abs(atMs - last.atMs) >= DAY_MS;
  if (isDue)
    send(
      'critical',
      errorPart('schedules.settings-unreadable'),
      errorPart('settings.cannot-understood', { ...damage }),
      {
        event: 'alert.settings',
        alert: { id: 'settings', status: 'firing' },
      },
    );
  if (isDue || hasFailedRun)
    await file
      .change((sent) => ({ ...sent, ...(isDue && { atMs }), ...(hasFailedRun && { hasFailedRun }) }))
      .catch(report);
  return true;
}
