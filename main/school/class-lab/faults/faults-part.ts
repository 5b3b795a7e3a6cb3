// Faults and scenarios as a part of the supervisor. What is hidden never gets into the state, which every screen sees.

import type {
  ActiveFault,
  FaultInjectionRequest,
  RevealedFault,
  FaultScenarioId,
  FaultScenarioState,
} from '../../../../shared/model/school/faults.ts';
import type { Wording } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import type { ClassLabModule, LabPlatform } from '../platform.ts';
import { faultRepairWords } from './catalogue.ts';
import { ActiveFaultRegistry, thrownErrorWording } from './fault-book.ts';
import { faultWords } from './fault-words.ts';
import { FAULT_SCENARIOS, pickScenarioVariant, type FaultScenarioStep } from './scenarios.ts';

/** What was hidden since the last scenario began. It outlives the undo, so that it can be told afterwards. */
interface Secret {
  readonly scenario: FaultScenarioState | null;
  readonly faults: ActiveFault[];
  readonly missed: Wording[];
}

export function labFaultsModule(platform: LabPlatform) {
  const book = new ActiveFaultRegistry(platform);
  let running: FaultScenarioState | null = null;
  let secret: Secret = { scenario: null, faults: [], missed: [] };
  let revealed: FaultScenarioState | null = null;
  const coming = new Map<FaultScenarioStep, NodeJS.Timeout>();
  let last: Promise<unknown> = Promise.resolve();

  /** Several consoles and a scenario's timers may ask at once. */
  function inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = last.then(() => {
      platform.signal.throwIfAborted();
      return work();
    });
    last = Promise.allSettled([result]);
    return result;
  }

  async function inject(order: FaultInjectionRequest): Promise<ActiveFault> {
    const made = await book.make(order);
    if (order.hidden !== true) return made;
    if (secret.scenario !== running) secret = { scenario: null, faults: [], missed: [] };
    secret.faults.push(made);
    return made;
  }

  function callOff(): void {
    for (const [{ fault, on = '' }, timer] of coming) {
      clearTimeout(timer);
      secret.missed.push(faultWords('missed.early', { step: `${fault} ${on}`.trim() }));
    }
    coming.clear();
  }

  function undoAll(): Promise<number> {
    callOff();
    running = null;
    return book.undoAll();
  }

  async function start(id: FaultScenarioId, seed: number): Promise<FaultScenarioState> {
    const { shapes } = FAULT_SCENARIOS[id];
    const shape = platform.shape.name;
    if (!shapes.includes(shape)) {
      throw appError('blocked', 'faults.other-shape', { name: id, shape, shapes: shapes.join(', ') });
    }
    if (running) throw appError('conflict', 'faults.scenario-runs', { id: running.id });
    const { steps, serverSeed } = pickScenarioVariant(id, seed, shape);
    const take = ({ fault, on }: FaultScenarioStep) => inject({ fault, on, seed: serverSeed, hidden: true });
    const scenario = { id, seed, startedMs: Date.now() };
    running = scenario;
    secret = { scenario, faults: [], missed: [] };
    try {
      for (const step of steps) if (!step.afterMs) await take(step);
    } catch (error) {
      for (const made of secret.faults.toReversed()) await book.undo(made.id).catch(platform.report);
      running = null;
      secret = { scenario: null, faults: [], missed: [] };
      throw error;
    }
    for (const step of steps) if (step.afterMs) later(step, () => take(step));
    return scenario;
  }

  function later(step: FaultScenarioStep, take: () => Promise<unknown>): void {
    const timer = setTimeout(() => {
      inTurn(async () => {
        if (coming.get(step) !== timer) return; // called off while it waited for its turn
        coming.delete(step);
        await take().catch((error: unknown) =>
          secret.missed.push(faultWords('missed.failed', { step: step.fault, reason: thrownErrorWording(error) })),
        );
      }).catch(platform.report);
    }, step.afterMs);
    coming.set(step, timer);
  }

  function reveal(): RevealedFault {
    callOff();
    book.reveal();
    revealed = running;
    const { scenario, faults, missed } = secret;
    return {
      scenario: scenario && {
        ...scenario,
        story: faultWords(
          pickScenarioVariant(scenario.id as FaultScenarioId, scenario.seed, platform.shape.name).story,
        ),
      },
      faults: faults.map((made) => ({ ...made, repair: faultRepairWords(made.fault) })),
      missed,
    };
  }

  return {
    methods: {
      inject: (order: FaultInjectionRequest) => inTurn(() => inject(order)),
      /** Without `id`: all, and the scenario ends. */
      undo: ({ id }: { readonly id?: string | undefined } = {}) =>
        inTurn(async () => ({ undone: await (id === undefined ? undoAll() : book.undo(id).then(() => 1)) })),
      scenario: ({ id, seed }: { readonly id: FaultScenarioId; readonly seed: number }) =>
        inTurn(() => start(id, seed)),
      reveal: () => inTurn(async () => reveal()),
      repairNetwork: () => inTurn(() => book.repairNetwork()),
      stopCulprits: () => inTurn(() => book.stopCulprits()),
      /** Hidden and repaired ones too: for checks that must know which server was hit. No call of a page leads here. */
      all: async () => book.all(),
    },
    state: () => ({
      faults: book.shown(),
      undoneMs: book.undoneMs(),
      scenario: running && { ...running, isRevealed: running === revealed },
    }),
    beforeSnapshot: async () => void (await inTurn(undoAll)),
    beforeTeardown: async () => callOff(),
  } satisfies ClassLabModule;
}
