// Sends the calls that are meant for a worker there: those that name one with `on`, and those about a run that a worker has told of.

import type { RunbookEngine } from '../../runbooks/engine/runbook-engine.ts';
import type { RpcCallContext } from '../../kit/handlers.ts';
import type { WorkerDestination, ForwardedCallInput, WorkerForwardingContext } from './forward.ts';

type Handler = (input: ForwardedCallInput, context: RpcCallContext) => unknown;

export function routeToWorkers<Handlers extends object>(
  engine: WorkerForwardingContext & { readonly runbooks: RunbookEngine },
  handlers: Handlers,
): Handlers {
  async function destinationOf({ on, profileId, runId }: ForwardedCallInput): Promise<WorkerDestination | undefined> {
    if (on && profileId !== undefined) return { on, profileId };
    if (runId === undefined) return undefined;
    // A worker's runs also arrive through the team's history.
    const run = engine.runbooks.summaryOf(runId);
    if (run && !run.console) return undefined;
    return (await engine.workers()).runOf(runId);
  }

  const routed =
    (name: string, here: Handler): Handler =>
    async (input, context) => {
      const destination = await destinationOf(input);
      if (destination === undefined) return here(input, context);
      const { forwardCall, forwardRun } = await import('./forward.ts');
      return name === 'run.watch'
        ? forwardRun(engine, destination, input.runId!, context.signal)
        : forwardCall(engine, destination, [name, input], context.signal);
    };
  return Object.fromEntries(Object.entries(handlers).map(([name, here]) => [name, routed(name, here)])) as Handlers;
}
