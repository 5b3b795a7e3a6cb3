// Lays a file's steps out for one plan: conditions on parameters decided, loops unrolled, places filled in, called runbooks
// planned. It reads servers (which nodes there are) and changes nothing.

import { formatAddress } from '../../../shared/address.ts';
import { shardsOf, type RedisNode } from '../../../shared/model/redis.ts';
import type { Plan } from '../../../shared/model/run.ts';
import { splitCommaList } from '../../../shared/name-patterns.ts';
import type { Text } from '../../../shared/text.ts';
import { mongoReading, redisReading } from '../../steps/shared-reading.ts';
import type { RunbookContext } from '../engine/runbook.ts';
import { compileConditions, plannedConditionsHold } from './conditions.ts';
import { compileStepAction, planRunbookCall } from './doing.ts';
import { durationMs, type RunbookFileLoop, type RunbookFile, type BilingualMarkdown } from './format.ts';
import {
  runbookFileBlocks,
  effectiveStepConditions,
  type FlattenedRunbookStep,
  type LoopIteration,
} from './placed-steps.ts';
import type { CompiledStep, CompiledWhenClause } from './plan-data.ts';
import {
  fillTemplate,
  fillWordingTemplate,
  stepGuidanceOf,
  toBilingualWording,
  type TemplateValues,
} from './wording.ts';
import { appError } from '../../kit/app-error.ts';

const MAX_STEPS = 500;
const MAX_ROUNDS = 200;

interface Expanded {
  readonly steps: readonly CompiledStep[];
  readonly changes: Plan['changes'];
  readonly warnings: readonly Text[];
  readonly waysBack: readonly Text[];
}

/** Throws `bad_request`, `denied`, `not_found`, … where the parameters or the profile do not allow a plan. */
export async function expandRunbookFile(
  file: RunbookFile,
  context: RunbookContext,
  parameters: TemplateValues,
): Promise<Expanded> {
  const plain: LoopIteration = { suffix: '', values: parameters, ids: new Set() };
  const laidOut: { placed: FlattenedRunbookStep; round: LoopIteration }[] = [];
  for (const block of runbookFileBlocks(file)) {
    if (block.kind === 'step') {
      laidOut.push({ placed: block.placed, round: plain });
      continue;
    }
    const ids = new Set(block.steps.map(({ step }) => step.id));
    const rounds = await loopRounds(block.loop.source, context, parameters);
    for (const [index, values] of rounds.entries()) {
      const round = { suffix: `.${index + 1}`, values, ids };
      for (const placed of block.steps) laidOut.push({ placed, round });
    }
  }
  const wanted = laidOut.filter(({ placed }) =>
    effectiveStepConditions(placed).every((when) => plannedConditionsHold(when, parameters, context)),
  );
  if (wanted.length > MAX_STEPS) {
    throw appError('limited', 'runbook-files.would-have-at-most-possible', {
      runbook: file.runbook,
      length: wanted.length,
      maxSteps: MAX_STEPS,
    });
  }
  return fillAll(wanted, context);
}

async function fillAll(
  laidOut: readonly { placed: FlattenedRunbookStep; round: LoopIteration }[],
  context: RunbookContext,
): Promise<Expanded> {
  const steps: CompiledStep[] = [];
  const changes: Plan['changes'][number][] = [];
  const warnings: Text[] = [];
  const waysBack: Text[] = [];
  let later = false;
  for (const { placed, round } of laidOut) {
    const { step } = placed;
    let does = compileStepAction(step, round, context);
    if (step.call !== undefined) {
      const call = await planRunbookCall(step.call, round.values, context);
      does = call.does;
      changes.push(...call.changes);
      warnings.push(...call.warnings);
      if (call.wayBack) waysBack.push(call.wayBack);
    }
    if (does === null) throw appError('internal', 'runbook-files.step-runbook-file-does-nothing', { id: step.id });
    steps.push(stepData(placed, round, does, later));
    later ||= mayChange(does);
  }
  return { steps, changes, warnings, waysBack };
}

/** A person, a called runbook, or what says so of itself: checks after it are read when the run comes to them. */
function mayChange(does: CompiledStep['does']): boolean {
  return does.kind === 'manual' || does.kind === 'call' || ('changes' in does && does.changes);
}

function stepData(
  { step, phase, scopes }: FlattenedRunbookStep,
  round: LoopIteration,
  does: CompiledStep['does'],
  later: boolean,
): CompiledStep {
  const words = (given: BilingualMarkdown) => fillWordingTemplate(toBilingualWording(given), round.values);
  const id = step.id + round.suffix;
  const own: CompiledWhenClause[] =
    step.when === undefined
      ? []
      : [{ scope: does.kind === 'call' ? `step ${id}` : null, all: compileConditions(step.when, round) }];
  const outer = scopes.map(({ name, when }) => ({ scope: name + round.suffix, all: compileConditions(when, round) }));
  return {
    id,
    title: words(step.title),
    phase: phase === null ? null : words(phase),
    guide: stepGuidanceOf(step, words),
    commands: (step.commands ?? []).map(({ where = '', command }) => ({
      where: fillTemplate(where, round.values),
      command: fillTemplate(command, round.values),
    })),
    when: [...outer, ...own].filter(({ all }) => all.length > 0),
    limitMs: step.limit === undefined ? null : durationMs(step.limit),
    retry: step.retry ? { tries: step.retry.tries, firstPauseMs: durationMs(step.retry.pause ?? '1 s') } : null,
    later,
    does,
  };
}

/** The values of each round: the parameters and the loop's own variable. Throws `bad_request` where there are none. */
async function loopRounds(
  loop: RunbookFileLoop['for-each'],
  context: RunbookContext,
  parameters: TemplateValues,
): Promise<readonly TemplateValues[]> {
  const rounds =
    loop.nodes === undefined
      ? splitCommaList(parameters[loop.parameter ?? ''] ?? '').map((value) => ({ ...parameters, [loop.as]: value }))
      : (await nodesOf(loop.nodes, context)).map((node) => ({
          ...parameters,
          [loop.as]: formatAddress(node),
          [`${loop.as}.host`]: node.host,
          [`${loop.as}.port`]: String(node.port),
        }));
  if (rounds.length > MAX_ROUNDS) {
    throw appError('limited', 'runbook-files.loop-over-rounds-at-most', {
      nodes: loop.nodes ?? loop.parameter,
      length: rounds.length,
      maxRounds: MAX_ROUNDS,
    });
  }
  return rounds;
}

async function nodesOf(
  source: NonNullable<RunbookFileLoop['for-each']['nodes']>,
  context: RunbookContext,
): Promise<readonly Pick<RedisNode, 'host' | 'port'>[]> {
  if (source.startsWith('redis.')) {
    const shards = shardsOf((await redisReading(context)).nodes);
    const primaries = shards.map(({ primary }) => primary);
    const replicas = shards.flatMap((shard) => shard.replicas);
    if (source === 'redis.primaries') return primaries;
    return source === 'redis.replicas' ? replicas : [...primaries, ...replicas];
  }
  const members = Object.values((await mongoReading(context)).members).toSorted((a, b) => a.memberId - b.memberId);
  return source === 'mongo.secondaries' ? members.filter(({ state }) => state === 'SECONDARY') : members;
}
