// The trainer's board and the trainee's seat. None of these calls is reachable from the network: main/school/classroom/messages.ts has
// all that crosses it.

import { z } from 'zod';
import type { ExportedDocument } from '../../model/run.ts';
import { SIGNALS, type BoardState, type ClassResults, type SeatState } from '../../model/school/classroom.ts';
import { call, Nothing, stream } from '../define.ts';

const classId = z.string().regex(/^[0-9a-f]{8}$/);
const traineeId = z.string().max(40);
/** No character that is not seen, or that turns the text around it; the two joiners belong to some scripts. */
export const PersonName = z
  .string()
  .trim()
  .min(1)
  .max(80)
  .regex(/^(?:[^\p{C}\p{Zl}\p{Zp}]|\u200C|\u200D)*$/u);

/** All that a trainer can have a trainee's console do. */
export const TrainerOrder = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('reset') }),
  z.strictObject({ kind: z.literal('hint') }),
  z.strictObject({ kind: z.literal('time'), minutes: z.int().min(1).max(240) }),
  z.strictObject({ kind: z.literal('message'), text: z.string().trim().min(1).max(500) }),
]);
export type TrainerOrder = z.infer<typeof TrainerOrder>;

export const classroomContract = {
  /** Without `classId`: the class that is open, or else the newest. */
  'classroom.board': stream<BoardState>()(z.strictObject({ classId: classId.optional() }), []),
  /** Begins to listen. A class of that name is opened again, with its trainees and, where it can, its token. */
  'classroom.open': call<{ readonly classId: string; readonly token: string }>()(
    'write',
    z.strictObject({ name: PersonName, address: z.ipv4().optional(), port: z.int().min(1024).max(65_535).optional() }),
  ),
  'classroom.close': call<null>()('write', z.strictObject({ classId })),
  'classroom.freeze': call<null>()('write', z.strictObject({ classId, frozen: z.boolean() })),
  /** Without `traineeId`: for everybody to whom it applies. */
  'classroom.order': call<{ readonly trainees: number }>()(
    'write',
    z.strictObject({ classId, traineeId: traineeId.optional(), order: TrainerOrder }),
  ),
  /** Takes the file that a trainee handed in. */
  'classroom.takeFile': call<{ readonly name: string }>()(
    'write',
    z.strictObject({ classId, content: z.string().max(1_000_000) }),
  ),
  'classroom.results': call<ClassResults>()('read', z.strictObject({ classId })),
  'classroom.export': call<ExportedDocument>()(
    'read',
    z.strictObject({ classId, format: z.enum(['csv', 'pdf']), language: z.enum(['en', 'ar']) }),
  ),
  /** Without `traineeId`: the whole class. */
  'classroom.delete': call<null>()('destroy', z.strictObject({ classId, traineeId: traineeId.optional() })),

  'classroom.seat': stream<SeatState>()(Nothing, []),
  'classroom.join': call<SeatState>()('write', z.strictObject({ token: z.string().max(200), name: PersonName })),
  'classroom.leave': call<SeatState>()('write', Nothing),
  'classroom.raise': call<SeatState>()('write', z.strictObject({ signal: z.enum(SIGNALS).nullable() })),
  /** Reports now, and does the trainer's orders. A console that stays open does so by itself. */
  'classroom.sync': call<SeatState>()('write', Nothing),
  /** The report as a file, for where there is no network. */
  'classroom.handIn': call<ExportedDocument>()('read', z.strictObject({ name: PersonName })),
};
