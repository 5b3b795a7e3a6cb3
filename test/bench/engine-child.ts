// The engine in a process of its own, as a face starts it, so that its processor time and its memory are its alone.

import { runRunbook, startConsole, type ConsoleOptions, type TestConsole } from '../fixtures/console.ts';
import { Lifetime } from '../../shared/lifetime.ts';

/** What the process is told: once how to open, then what to run. */
export type EngineOrder =
  | { readonly kind: 'open'; readonly options: Omit<ConsoleOptions, 'lifetime' | 'onJournal' | 'library'> }
  | { readonly kind: 'continuous' }
  | { readonly kind: 'run'; readonly runbookId: string; readonly parameters: Readonly<Record<string, string>> };

/** What it answers. */
export type EngineAnswer =
  | { readonly kind: 'opened' }
  | { readonly kind: 'saving'; readonly rpoMs: number | null }
  | {
      readonly kind: 'ran';
      readonly ms: number;
      readonly cpuSeconds: number;
      readonly outputs: Readonly<Record<string, string>>;
      readonly stepMs: Readonly<Record<string, number>>;
    }
  | { readonly kind: 'failed'; readonly reason: string };

const lifetime = new Lifetime('engine of a benchmark');
let console: TestConsole | undefined;

process.on('message', (order: EngineOrder) => {
  follow(order).then(
    (answer) => process.send!(answer),
    (error: unknown) => process.send!({ kind: 'failed', reason: String(error) } satisfies EngineAnswer),
  );
});
process.once('disconnect', () => void lifetime.dispose().finally(() => process.exit()));

async function follow(order: EngineOrder): Promise<EngineAnswer> {
  if (order.kind === 'open') {
    console = await startConsole({ ...order.options, lifetime });
    return { kind: 'opened' };
  }
  if (order.kind === 'continuous') return saving(console!);
  const cpu = process.cpuUsage();
  const startMs = performance.now();
  const { outputs, steps } = await runRunbook(console!, order.runbookId, order.parameters);
  const ms = performance.now() - startMs;
  const { user, system } = process.cpuUsage(cpu);
  const stepMs = Object.fromEntries(
    Object.values(steps).map(({ id, startedMs, endedMs }) => [id, endedMs! - startedMs!]),
  );
  return { kind: 'ran', ms, cpuSeconds: (user + system) / 1e6, outputs, stepMs };
}

/** Turns continuous backup on, if it is off. */
async function saving({ app, profileId }: TestConsole): Promise<EngineAnswer> {
  const { enabled, sides } = await app.call('continuous.status', { profileId });
  if (!enabled) {
    await app.call('continuous.set', { profileId, enabled: true });
    await app.call('continuous.start', { onProfile: profileId });
  }
  return { kind: 'saving', rpoMs: sides[0]!.rpoMs };
}
