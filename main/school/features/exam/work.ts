// What the machine has graded: of whoever works at this console, and of the trainees who report to its board.

import { OWN } from '../../../../shared/model/school/exam.ts';
import type { CandidateWork } from '../../exam/candidate.ts';
import { traineesOf } from '../trainees-of.ts';
import type { SchoolEngine } from '../school-engine.ts';
import { exercisesOf } from '../exercises/exercises-of.ts';
import { sittingsOf } from './sittings-of.ts';

export async function workKnownTo(engine: SchoolEngine): Promise<readonly CandidateWork[]> {
  const { attempts } = await exercisesOf(engine).refresh();
  return [{ id: OWN, name: null, exams: await sittingsOf(engine).results(), attempts }, ...(await traineesOf(engine))];
}
