// The console itself: what it is, what it remembers, and its lab.

import { release } from 'node:os';
import { appContract } from '../../../shared/contract/app.ts';
import type { Settings } from '../../../shared/model/settings.ts';
import packageInfo from '../../../package.json' with { type: 'json' };
import { runAudited } from '../../kit/audit/audited.ts';
import { operatorName } from '../../kit/host.ts';
import { PLATFORM } from '../../kit/platform/system.ts';
import type { Feature, Services } from '../feature.ts';
import { buildCommit } from '../../kit/files/source-stamp.mjs';

type ConsoleServices = Services<'host' | 'operator' | 'settings' | 'damagedFiles' | 'audit' | 'lab'>;

export const feature: Feature<typeof appContract, ConsoleServices> = {
  contract: appContract,
  start(engine) {
    const { host, settings, damagedFiles, lab } = engine;
    const { available, backend, reason } = host.secrets;
    let commit: string | null = null;
    return {
      'app.info': () => ({
        version: packageInfo.version,
        commit: (commit ??= buildCommit(`${import.meta.dirname}/../../..`)),
        licence: packageInfo.license,
        face: host.face,
        platform: `${PLATFORM} ${release()}`,
        login: host.operator,
        secretStorage: { available, backend, reason },
        paths: host.paths,
      }),
      'settings.watch': () => ({ live: settings.state }),
      'settings.save': (change) => saveSettings(engine, change as Partial<Settings>), // JSON knows no undefined
      'settings.damage': () => ({ live: damagedFiles.state }),
      'lab.watch': () => ({ live: lab.state }),
      'lab.start': () => lab.start().then(() => null),
      'lab.startServer': ({ port }) => lab.startServer(port).then(() => null),
      'lab.startNew': () => lab.startNew().then(() => null),
      'lab.startSecure': async () => {
        await lab.startSecure();
        return null;
      },
      'lab.startSentinel': async () => {
        await lab.startSentinel();
        return null;
      },
      'lab.setLoad': async ({ load }) => {
        await lab.setLoad(load);
        return null;
      },
    };
  },
};

/** Whoever takes another name tells so under the old one: the audit log names people by it. */
function saveSettings(engine: ConsoleServices, change: Partial<Settings>): Promise<Settings> {
  const { host, settings, operator } = engine;
  const now = operator();
  const next = change.operator === undefined ? now : operatorName(host.operator, change.operator);
  if (next === now) return settings.save(change);
  const rename = { action: 'operator.rename', profileId: '', subject: 'settings.save' };
  const names = { before: { operator: now }, after: { operator: next } };
  return runAudited(engine, { ...rename, ...names }, () => settings.save(change));
}
