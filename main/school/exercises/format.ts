// The format of an exercise file, in the language of runbook files: the same words, conditions and times. Shapes, faults, acts and
// coding tests are named, never written out, so a stranger's file runs no program. What a schema cannot say stands in lint.ts.

import { z } from 'zod';
import { SHAPE_NAMES } from '../../../shared/model/school/class-lab.ts';
import { CODE_TEST_NAMES } from '../../../shared/model/school/coding.ts';
import { FAULT_NAMES } from '../../../shared/model/school/faults.ts';
import { Duration, Id, Name, ReadingConditions, RunbookId, Value, Words } from '../../runbook-files/format.ts';

/** `redis.failover`, `practical`. Never a path. */
const ExerciseId = z
  .string()
  .max(60)
  .regex(/^[a-z][a-z0-9]*([.-][a-z0-9]+)*$/, 'file.form.id');

const With = z.record(z.string().max(40), z.union([z.string().max(1000), z.number(), z.boolean()]));

const ExerciseFault = z
  .strictObject({
    fault: z.enum(FAULT_NAMES),
    /** A server's name, a place, or a role of which the seed picks one. */
    on: Name.optional(),
    /** The server that was hit becomes the place `{name}`, and its address `{name.address}`. */
    as: Id.optional(),
    hidden: z.boolean().optional(),
  })
  .meta({ id: 'Fault' });
export type ExerciseFault = z.infer<typeof ExerciseFault>;

/** What is done to prepare the lab, or by the robot trainee. */
export const ExerciseAction = z
  .union([
    ExerciseFault,
    /** Makes places of servers: `{ old: redis-primary, heir: replica-of old }`. The seed picks among those of a role. */
    z.strictObject({ pick: z.record(Id, Name) }),
    /** Servers are given by their names. lab-runbooks.ts says which runbooks a file may run. */
    z.strictObject({ runbook: RunbookId, with: With.optional() }),
    /** What a trainee does with a button; acts.ts has their names. */
    z.strictObject({ act: Name, with: With.optional() }),
    /** Ids of parts or of an option; for a coding step the source text. */
    z.strictObject({ answer: Id, with: z.union([z.string().max(20_000), z.array(Id).min(1).max(20)]) }),
    /** Waits until that step holds. */
    z.strictObject({ until: Id }),
    z.strictObject({ wait: Duration }),
    /** The time of this moment, to the second, becomes that place. */
    z.strictObject({ now: Id }),
  ])
  .meta({ id: 'Action' });
export type ExerciseAction = z.infer<typeof ExerciseAction>;

const Actions = z.array(ExerciseAction).max(40);
const Part = z.strictObject({ id: Id, label: Words });
const Sentence = z.string().min(1).max(2000);

export const STEP_KINDS = ['check', 'order', 'place', 'choose', 'code'] as const;

export const ExerciseStep = z
  .strictObject({
    id: Id,
    title: Words,
    /** What to do. Only a guided attempt shows it. */
    how: Words.optional(),
    /** The terminal shows it as a command, so it holds nothing that a shell reads. Where to do it: `runbooks/redis.failover`, `slots`, `school?tab=lab`. */
    open: z
      .string()
      .max(300)
      .regex(/^[a-z]+(\/[\w.-]+)?(\?[\w{}.,:=&-]+)?$/)
      .optional(),
    check: ReadingConditions.optional(),
    /** How long the servers get to settle. */
    within: Duration.optional(),
    /** The check must hold for so long, without a break. */
    for: Duration.optional(),
    /** In the right order. */
    order: z.array(Part).min(2).max(12).optional(),
    /** Each part with the place to which it belongs. */
    place: z
      .array(z.strictObject({ ...Part.shape, at: Words, server: Name.optional() }))
      .min(2)
      .max(12)
      .optional(),
    /** `right`: true, or the variant in which it is right. `say`: why it is wrong, when it is. A single option is a button. */
    choose: z
      .array(z.strictObject({ ...Part.shape, right: z.union([z.literal(true), Id]).optional(), say: Words.optional() }))
      .min(1)
      .max(8)
      .optional(),
    /** The name of a coding test. */
    code: z.enum(CODE_TEST_NAMES).optional(),
    /** Known mistakes; the first that is seen is told. `part`: that part is misplaced, or that case of a coding test fails. */
    wrong: z
      .array(z.strictObject({ when: ReadingConditions.optional(), part: Name.optional(), say: Words }))
      .max(20)
      .optional(),
    /** From the place to look, to the idea, to the command. */
    hints: z
      .array(z.strictObject({ en: Sentence, ar: Sentence.optional(), costs: z.number().int().min(0).max(50) }))
      .max(5)
      .optional(),
    /** Done to the lab when the step becomes the one to do. */
    first: Actions.optional(),
  })
  .meta({ id: 'ExerciseStep', description: 'One step: exactly one of check, order, place, choose, code.' });
export type ExerciseStep = z.infer<typeof ExerciseStep>;

const ExerciseSolution = z.strictObject({
  name: Id,
  passes: z.boolean(),
  /** The step, or the id in `always`, at which it fails with a sentence of the file. */
  'stops-at': Id.optional(),
  /** Some English words of that sentence. */
  says: z.string().min(1).max(200).optional(),
  /** Only for that variant. */
  variant: Id.optional(),
  do: Actions.min(1),
});
export type ExerciseSolution = z.infer<typeof ExerciseSolution>;

export const ExerciseFile = z
  .strictObject({
    exercise: ExerciseId,
    session: z.number().int().min(1).max(9).optional(),
    /** Its place in the session. */
    number: z.number().int().min(1).max(99).optional(),
    title: Words,
    minutes: z.number().int().min(1).max(480),
    /** The attempt ends when its minutes are over. The trainee may give up a step. */
    timed: z.boolean().optional(),
    /** A tour that a trainer shows. It has no points, and is not kept as an attempt. */
    demo: z.boolean().optional(),
    /** Left out: it needs no servers. */
    lab: z
      .strictObject({
        shape: z.enum(SHAPE_NAMES),
        /** `clients` read and write on the servers themselves; `shop` sends requests through nginx. */
        load: z.enum(['clients', 'shop']).optional(),
        switches: z.record(z.string().max(40), Value).optional(),
      })
      .optional(),
    goal: Words,
    /** What is broken, or done, at the start. */
    faults: Actions.optional(),
    /** The seed picks one. */
    variants: z
      .array(z.strictObject({ name: Id, faults: Actions }))
      .min(2)
      .max(10)
      .optional(),
    steps: z.array(ExerciseStep).min(1).max(30),
    /** Watched from start to end. */
    always: z
      .array(z.strictObject({ id: Id, title: Words, check: ReadingConditions, say: Words }))
      .max(10)
      .optional(),
    /** One that passes and, unless it is a demo, one that fails. */
    solutions: z.array(ExerciseSolution).min(1).max(12),
    sources: z.array(z.string().min(1).max(300)).max(20).optional(),
  })
  .meta({ title: 'Marsad exercise', description: 'An exercise file of the Marsad console.' });
export type ExerciseFile = z.infer<typeof ExerciseFile>;

export function exerciseJsonSchemaText(): string {
  return `${JSON.stringify(z.toJSONSchema(ExerciseFile, { io: 'input' }), null, 2)}\n`;
}
