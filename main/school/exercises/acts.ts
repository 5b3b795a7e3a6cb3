// What a file may do to the lab, to prepare it or as the robot trainee: faults, runbooks, and what a trainee does with a button.

import { z } from 'zod';
import { RecordedFigureName } from '../../../shared/contract/recorder.ts';
import { AlertRule } from '../../../shared/model/alerting/alert.ts';
import { INCIDENT_SEVERITIES } from '../../../shared/model/alerting/incident.ts';
import { dateTimeText } from '../../../shared/input/date-time.ts';
import { FAULT_SCENARIO_IDS } from '../../../shared/model/school/faults.ts';
import { SHOP_SWITCHES } from '../../../shared/model/school/shop.ts';
import { appError } from '../../kit/app-error.ts';
import { runningOperations } from '../../steps/mongo-operations.ts';
import { durationMs } from '../../runbooks/files/format.ts';
import { fillTemplate, type TemplateValues } from '../../runbooks/files/wording.ts';
import type { ExerciseAction } from './format.ts';
import type { ExerciseEnvironment } from './grounds.ts';
import { createExerciseCheckContext, type ExerciseCheckContext } from './lab-readings.ts';
import { exerciseRunbookParameters } from './lab-runbooks.ts';
import { pickExerciseServer, serverPlaceholders } from './placeholders.ts';

interface Act {
  readonly takes: z.ZodType;
  do(given: unknown, look: ExerciseCheckContext, seed: number): Promise<unknown>;
}

function act<Takes extends z.ZodType>(
  takes: Takes,
  perform: (given: z.output<Takes>, look: ExerciseCheckContext, seed: number) => Promise<unknown>,
): Act {
  return { takes, do: (given, look, seed) => perform(takes.parse(given), look, seed) };
}

async function incidentId({ grounds, sinceMs }: ExerciseCheckContext): Promise<string> {
  const state = await grounds.incidents.since(sinceMs);
  if (state === null) throw appError('not_found', 'school.no-incident');
  return state.incident.id;
}

function cacheRule([path, expires]: readonly [string, string]): string {
  const location = path.startsWith('.') ? `~ \\${path}$` : `^~ ${path}`;
  return `location ${location} {\n    proxy_pass http://shop;\n    expires ${expires};\n}\n`;
}

const Nothing = z.strictObject({});
const Line = z.string().min(1).max(200);
/** With spaces between them. */
const FigureNames = z
  .string()
  .transform((names): string[] => names.match(/\S+/g) ?? [])
  .pipe(z.array(RecordedFigureName));
const LONG_MS = 1000;

export const ShopSwitchesSchema = z.partialRecord(z.enum(SHOP_SWITCHES), z.boolean());

export const EXERCISE_ACTION_HANDLERS: ReadonlyMap<string, Act> = new Map(
  Object.entries({
    'lab.start': act(z.strictObject({ server: Line }), ({ server }, { grounds }) => grounds.lab.startServer(server)),
    'lab.undo': act(Nothing, (_, { grounds }) => grounds.lab.undo()),
    'lab.scenario': act(z.strictObject({ id: z.enum(FAULT_SCENARIO_IDS) }), ({ id }, { grounds }, seed) =>
      grounds.lab.scenario(id, seed),
    ),
    'shop.switch': act(ShopSwitchesSchema, (switches, { grounds }) => grounds.lab.setSwitches(switches)),
    // A folder or an ending, and its `expires`.
    'shop.cache-rules': act(
      z.record(z.string().regex(/^(?:\/[a-z]+\/|\.[a-z]+)$/), z.string().regex(/^-?\d{1,9}[smhdy]?$/)),
      (rules, { grounds }) => grounds.lab.setCacheRules(Object.entries(rules).map(cacheRule).join('\n')),
    ),
    'redis.write': act(z.strictObject({ prefix: Line, keys: z.int().min(1).max(10_000) }), (given, { grounds }) =>
      grounds.lab.writeKeys(given.prefix, given.keys),
    ),
    'redis.flush': act(z.strictObject({ server: Line.optional() }), ({ server = null }, { grounds }) =>
      grounds.lab.flush(server),
    ),
    'backup.continuous': act(Nothing, (_, { grounds }) => grounds.continuous.saveUpToNow()),
    'mongo.kill-long-operations': act(Nothing, async (_, { grounds, context }) => {
      for (const { opid } of await runningOperations(await context(), LONG_MS))
        await grounds.run('mongo.kill-operation', { opid: String(opid) });
    }),
    'alerts.rule': act(AlertRule.pick({ figure: true, side: true, limit: true }), (rule, { grounds }) => {
      const id = `robot-${rule.figure.toLowerCase().replace('.', '-')}`.slice(0, 40);
      return grounds.alerts.save({ ...rule, id, minutes: 0, level: 'notify' });
    }),
    'dashboard.set': act(z.strictObject({ figures: FigureNames }), ({ figures }, { grounds }) =>
      grounds.dashboard.set(figures),
    ),
    'incident.open': act(z.strictObject({ title: Line, severity: z.enum(INCIDENT_SEVERITIES) }), (given, { grounds }) =>
      grounds.incidents.open(given.title, given.severity),
    ),
    'incident.people': act(z.record(z.string(), z.string().max(80)), async (names, look) => {
      const people = Object.entries(names).map(([role, name]) => ({ role, name }));
      await look.grounds.incidents.update(await incidentId(look), { people });
    }),
    'incident.report': act(
      z.strictObject({ summary: Line, cause: Line, action: Line, owner: z.string().max(200) }),
      async ({ summary, cause, action, owner }, look) => {
        const postMortem = { summary, rootCause: cause, actions: [{ what: action, owner, due: '' }] };
        await look.grounds.incidents.update(await incidentId(look), { postMortem });
      },
    ),
    'incident.close': act(Nothing, async (_, look) => look.grounds.incidents.close(await incidentId(look))),
  }),
);

export interface ExerciseActionContext {
  readonly grounds: ExerciseEnvironment;
  readonly seed: number;
  readonly sinceMs: number;
  readonly places: TemplateValues;
}

/** Resolves with the places, those that the actions made among them. Answers and `until` are the robot's. */
export async function performExerciseActions(
  actions: readonly ExerciseAction[],
  stage: ExerciseActionContext,
): Promise<TemplateValues> {
  const { grounds, seed, sinceMs } = stage;
  let { places } = stage;
  const filled = (value: string | number | boolean) =>
    typeof value === 'string' ? fillTemplate(value, places) : value;
  for (const action of actions) {
    const look = createExerciseCheckContext(grounds, await grounds.lab.state(), sinceMs);
    if ('wait' in action) {
      await grounds.clock.sleep(durationMs(action.wait), grounds.signal);
    } else if ('now' in action) {
      places = { ...places, [action.now]: dateTimeText(grounds.clock.now()) };
    } else if ('pick' in action) {
      for (const [name, what] of Object.entries(action.pick))
        places = { ...places, ...serverPlaceholders(name, await pickExerciseServer(what, look, places, seed)) };
    } else if ('fault' in action) {
      const { fault, on, as, hidden } = action;
      const { server } = await grounds.lab.inject({ fault, on: on && fillTemplate(on, places), seed, hidden });
      const hit = look.lab.servers.find(({ name }) => name === server);
      if (as !== undefined && hit !== undefined) places = { ...places, ...serverPlaceholders(as, hit) };
    } else if ('runbook' in action) {
      const given = Object.entries(action.with ?? {}).map(([name, value]) => [name, String(filled(value))]);
      await grounds.run(
        action.runbook,
        exerciseRunbookParameters(action.runbook, Object.fromEntries(given), look.lab.servers),
      );
    } else if ('act' in action) {
      const given = Object.entries(action.with ?? {}).map(([name, value]) => [name, filled(value)]);
      await EXERCISE_ACTION_HANDLERS.get(action.act)!.do(Object.fromEntries(given), look, seed);
    }
  }
  return places;
}
