// The trainer's board and the trainee's seat. None of these calls is reachable from the network: main/school/classroom/messages.ts has
// all that crosses it.

import { z } from 'zod';
import type { ExportedDocument } from '../../model/run.ts';
import {
  TRAINEE_SIGNALS,
  type TrainerBoardState,
  type ClassResults,
  type TraineeClassState,
} from '../../model/school/classroom.ts';
import { defineRpcCall, EmptyInput, defineRpcStream } from '../define.ts';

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
export const TrainerCommand = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('reset') }),
  z.strictObject({ kind: z.literal('hint') }),
  z.strictObject({ kind: z.literal('time'), minutes: z.int().min(1).max(240) }),
  z.strictObject({ kind: z.literal('message'), text: z.string().trim().min(1).max(500) }),
]);
export type TrainerCommand = z.infer<typeof TrainerCommand>;

export const classroomContract = {
  /** Without `classId`: the class that is open, or else the newest. */
  'classroom.board': defineRpcStream<TrainerBoardState>()(z.strictObject({ classId: classId.optional() }), []),
  /** Begins to listen. A class of that name is opened again, with its trainees and, where it can, its token. */
  'classroom.open': defineRpcCall<{ readonly classId: string; readonly token: string }>()(
    'write',
    z.strictObject({ name: PersonName, address: z.ipv4().optional(), port: z.int().min(1024).max(65_535).optional() }),
  ),
  'classroom.close': defineRpcCall<null>()('write', z.strictObject({ classId })),
  'classroom.freeze': defineRpcCall<null>()('write', z.strictObject({ classId, frozen: z.boolean() })),
  /** Without `traineeId`: for everybody to whom it applies. */
  'classroom.order': defineRpcCall<{ readonly trainees: number }>()(
    'write',
    z.strictObject({ classId, traineeId: traineeId.optional(), order: TrainerCommand }),
  ),
  /** Takes the file that a trainee handed in. */
  'classroom.takeFile': defineRpcCall<{ readonly name: string }>()(
    'write',
    z.strictObject({ classId, content: z.string().max(1_000_000) }),
  ),
  'classroom.results': defineRpcCall<ClassResults>()('read', z.strictObject({ classId })),
  'classroom.export': defineRpcCall<ExportedDocument>()(
    'read',
    z.strictObject({ classId, format: z.enum(['csv', 'pdf']), language: z.enum(['en', 'ar']) }),
  ),
  /** Without `traineeId`: the whole class. */
  'classroom.delete': defineRpcCall<null>()('destroy', z.strictObject({ classId, traineeId: traineeId.optional() })),

  'classroom.seat': defineRpcStream<TraineeClassState>()(EmptyInput, []),
  'classroom.join': defineRpcCall<TraineeClassState>()(
    'write',
    z.strictObject({ token: z.string().max(200), name: PersonName }),
  ),
  'classroom.leave': defineRpcCall<TraineeClassState>()('write', EmptyInput),
  'classroom.raise': defineRpcCall<TraineeClassState>()(
    'write',
    z.strictObject({ signal: z.enum(TRAINEE_SIGNALS).nullable() }),
  ),
  /** Reports now, and does the trainer's orders. A console that stays open does so by itself. */
  'classroom.sync': defineRpcCall<TraineeClassState>()('write', EmptyInput),
  /** The report as a file, for where there is no network. */
  'classroom.handIn': defineRpcCall<ExportedDocument>()('read', z.strictObject({ name: PersonName })),
};
