// The steps that take an application server out of service and put it back. Each act asks again what its check asked: minutes may
// have passed, or another console goes on with the run.

import { someOf, textsOf, type Text } from '../../../../shared/text.ts';
import { readAppServers, readAppServerHealth } from '../../../fleet/areas/apps/read-apps.ts';
import { appError } from '../../../kit/app-error.ts';
import type { ActStep, CheckStep, RunbookContext, StepContext, VerifyStep } from '../../../runbooks/engine/runbook.ts';
import { check, journalledAct } from '../../../steps/make-steps.ts';
import {
  isUpstreamDrained,
  nginxDrainCommands,
  requireLocalCommandsAllowed,
  setUpstreamDrained,
  type NginxAppTier,
  type NginxUpstreamServer,
} from './nginx.ts';
import type en from './en.json';

const text = textsOf<typeof en>();

export const APP_POLL_INTERVAL_MS = 100;
/** nginx returns from a reload before its old workers have stopped taking requests. */
const QUIET_MS = 1000;

export const nginxCheck = (tier: NginxAppTier, apps: readonly NginxUpstreamServer[]): CheckStep =>
  check('nginx', async (context) => {
    requireLocalCommandsAllowed(context);
    for (const app of apps) await isUpstreamDrained(tier, app);
    return { ok: true, text: text('nginx.ok', { file: tier.nginx.upstreamFile }) };
  });

/** Throws `blocked` where there is none. */
async function othersOf(
  { signal }: RunbookContext,
  tier: NginxAppTier,
  { name }: NginxUpstreamServer,
): Promise<readonly string[]> {
  const instances = tier.instances.filter((instance) => instance.name !== name);
  const others = await readAppServers({ ...tier, instances }, signal);
  const serving = others.filter(({ state, traffic }) => state === 'healthy' && traffic === 'serving');
  if (serving.length === 0) throw appError('blocked', 'apps.last-one', { name });
  return serving.map((server) => server.name);
}

export const otherAppsServingCheck = (tier: NginxAppTier, app: NginxUpstreamServer): CheckStep =>
  check('others', async (context) => ({
    ok: true,
    text: text('others.ok', { names: someOf(await othersOf(context, tier, app)) }),
  }));

export async function drainAppServer(
  context: RunbookContext,
  tier: NginxAppTier,
  app: NginxUpstreamServer,
): Promise<void> {
  await othersOf(context, tier, app);
  await setUpstreamDrained(context, tier, app, true);
}

export async function undrainAppServer(
  context: RunbookContext,
  tier: NginxAppTier,
  app: NginxUpstreamServer,
): Promise<void> {
  const { why } = await readAppServerHealth(app, context.signal);
  if (why !== null) throw appError('blocked', 'apps.not-healthy', { name: app.name, why });
  await setUpstreamDrained(context, tier, app, false);
}

/**
 * Only the journal knows that nginx was reloaded: the file changes before. `wasOtherwise`: the act changes something, so there is
 * something to clean up.
 */
export function drainOrUndrainStep(
  tier: NginxAppTier,
  app: NginxUpstreamServer,
  to: 'drain' | 'undrain',
  wasOtherwise: boolean,
): ActStep {
  const [there, back] = to === 'drain' ? [drainAppServer, undrainAppServer] : [undrainAppServer, drainAppServer];
  const id = `${to}-${app.name}`;
  return journalledAct(id, {
    id,
    title: text(`act.${to}`, { name: app.name }),
    commands: nginxDrainCommands(tier, app, to === 'drain'),
    outside: true,
    cancellable: false,
    async act(context) {
      await there(context, tier, app);
      return undefined;
    },
    ...(wasOtherwise && {
      cleanUpTitle: text(to === 'drain' ? 'cleanUp.undrain' : 'cleanUp.drain'),
      async cleanUp(context: StepContext) {
        const isChanged = (await isUpstreamDrained(tier, app)) === (to === 'drain');
        // Where the act was done and the file is as before, an earlier cleaning may have been cut off before its reload.
        if (isChanged || context.recorded(id) === true) await back(context, tier, app);
      },
    }),
  });
}

/** Waits until the server has no request, and has got none for a while. Throws `timeout`. */
export async function waitForAppIdle(context: StepContext, app: NginxUpstreamServer, waitMs: number): Promise<Text> {
  const { clock, signal } = context;
  const untilMs = clock.now() + waitMs;
  let quiet: { readonly sinceMs: number; readonly served: number | null } | null = null;
  for (;;) {
    const { state, open: reported, served } = await readAppServerHealth(app, signal);
    signal.throwIfAborted();
    const nowMs = clock.now();
    const open = state === 'down' ? 0 : reported;
    if (open !== 0) quiet = null;
    else if (quiet === null || quiet.served !== served) quiet = { sinceMs: nowMs, served };
    else if (nowMs - quiet.sinceMs >= QUIET_MS) return text(state === 'down' ? 'quiet.down' : 'quiet.ok');
    if (open === null && nowMs >= untilMs) return text('quiet.untold', { waitMs });
    if (open !== null && nowMs >= untilMs && (quiet?.sinceMs ?? nowMs) >= untilMs)
      throw appError('timeout', 'apps.still-busy', { name: app.name, waitMs });
    if (open !== null) context.note(text('quiet.open', { open }));
    await clock.sleep(APP_POLL_INTERVAL_MS, signal);
  }
}

export const waitForAppIdleStep = (app: NginxUpstreamServer, waitMs: number): ActStep =>
  journalledAct(`quiet-${app.name}`, {
    id: `quiet-${app.name}`,
    title: text('act.quiet', { name: app.name }),
    outside: true,
    cancellable: true,
    act: (context) => waitForAppIdle(context, app, waitMs),
  });

export const verifyDrainStateStep = (
  tier: NginxAppTier,
  app: NginxUpstreamServer,
  wanted: 'drained' | 'serving',
): VerifyStep => ({
  kind: 'verify',
  id: `is-${wanted}`,
  title: text(`verify.${wanted}`, { name: app.name }),
  outside: true,
  timeoutMs: 10_000,
  pollMs: 500,
  async read({ signal }) {
    const why = wanted === 'serving' ? (await readAppServerHealth(app, signal)).why : null;
    if (why !== null) return { ok: false, text: text('is.unhealthy', { why }) };
    const found = (await isUpstreamDrained(tier, app)) ? 'drained' : 'serving';
    return { ok: found === wanted, text: text(`is.${found}`) };
  },
});
