// The roadmap of a connection. None of it changes a server, so all of it works on a read-only connection. A change names one thing and
// its plan: two consoles never overwrite each other's work.

import { z } from 'zod';
import { WEEKENDS, type Roadmap } from '../../model/readiness/roadmap.ts';
import type { ExportedDocument } from '../../model/run.ts';
import type { RunbookFileProblem } from '../../model/runs/runbook-file.ts';
import { defineRpcCall, EmptyInput, ProfileIdInput } from '../define.ts';
import { MAX_FILE_BYTES } from '../../input/file-limits.ts';

const id = z.string().min(1).max(80);
const note = z.string().trim().max(1000);
const OnPlan = ProfileIdInput.extend({ planId: id });

export const RoadmapCalendarInput = z.strictObject({
  startDay: z.iso.date().regex(/^2/),
  weekend: z.enum(WEEKENDS),
});

const Change = z.discriminatedUnion('do', [
  z.strictObject({ do: z.literal('choose') }),
  /** An own plan, with all that was noted in it. */
  z.strictObject({ do: z.literal('remove') }),
  RoadmapCalendarInput.extend({ do: z.literal('start') }),
  /** Refused for a task that has evidence. */
  z.strictObject({ do: z.literal('tick'), taskId: id, note }),
  z.strictObject({ do: z.literal('aside'), taskId: id, note: note.min(1) }),
  /** Takes a tick back, or lets a task apply again. */
  z.strictObject({ do: z.literal('reopen'), taskId: id }),
  /** `of`: tasks, or whole stages. */
  z.strictObject({ do: z.literal('owner'), of: z.array(id).min(1).max(500), owner: z.string().trim().max(80) }),
  z.strictObject({ do: z.literal('obstacle'), taskId: id.nullable(), note: note.min(1) }),
  z.strictObject({ do: z.literal('solve'), number: z.int().min(1), note }),
]);
export type RoadmapChange = z.infer<typeof Change>;

export const roadmapContract = {
  /** With the evidence that was read last. Asks no server. */
  'roadmap.get': defineRpcCall<Roadmap>()('read', ProfileIdInput),
  /** Reads all evidence now, and keeps it. */
  'roadmap.check': defineRpcCall<Roadmap>()('read', ProfileIdInput),
  'roadmap.change': defineRpcCall<Roadmap>()('read', OnPlan.extend({ change: Change })),
  /** Keeps a copy of the file and chooses it, unless it has problems. A plan of the same name is replaced; what was noted in it stays. */
  'roadmap.import': defineRpcCall<{ readonly problems: readonly RunbookFileProblem[] }>()(
    'read',
    ProfileIdInput.extend({ source: z.string().max(MAX_FILE_BYTES.runbook) }),
  ),
  /** A file to begin an own plan with. */
  'roadmap.template': defineRpcCall<ExportedDocument>()('read', EmptyInput),
  'roadmap.export': defineRpcCall<ExportedDocument>()(
    'read',
    ProfileIdInput.extend({ format: z.enum(['csv', 'markdown']), language: z.enum(['en', 'ar']) }),
  ),
};
