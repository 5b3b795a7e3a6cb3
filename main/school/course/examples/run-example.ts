// Runs an example that is shipped with a lesson. It gets the addresses of the class lab and no others, and never text from a caller.

import { setTimeout as delay } from 'node:timers/promises';
import type { ClassLabState } from '../../../../shared/model/school/class-lab.ts';
import {
  ADDRESS_PLACEHOLDER_PATTERN,
  fillAddressPlaceholders,
  shapeToRunExample,
  type ServerAddresses,
  type LessonExampleResult,
} from '../../../../shared/model/school/lesson.ts';
import { appError } from '../../../kit/app-error.ts';
import { freePorts } from '../../../lab/servers/free-ports.ts';
import { findLabServerByRole } from './roles.ts';
import {
  lessonExampleHeading,
  exampleMongoUrlTemplate,
  unmetExampleExpectations,
  type LoadedLessonExample,
} from './example.ts';
import { runNginxExample, runRedisCliExample, runShellExample, type ProgramOutput } from './programs.ts';
import { runMongoshExample, runJsExample } from './threads.ts';

const LIMIT_MS = 90_000;
const AGAIN_MS = 250;

export interface CheckedExampleRun extends LessonExampleResult {
  readonly unmet: readonly string[];
}

function needsLab(shape: string): never {
  throw appError('blocked', 'course.needs-lab', { shape });
}

export async function runLessonExample(
  example: LoadedLessonExample,
  lab: ClassLabState,
  cancelled?: AbortSignal,
): Promise<CheckedExampleRun> {
  const { shown, file } = example;
  const shape = shapeToRunExample(shown, lab) ?? needsLab(shown.shape);
  const addresses: ServerAddresses = {
    ...Object.fromEntries(lab.servers.map(({ name, address }) => [name, address])),
    listen: `127.0.0.1:${(await freePorts(1))[0]}`,
  };
  const fill = (text: string): string => {
    const filled = fillAddressPlaceholders(text, addresses);
    const [place] = filled.match(ADDRESS_PLACEHOLDER_PATTERN) ?? [];
    if (place) throw appError('not_found', 'course.no-server', { place });
    return filled;
  };
  const server = file.on && !(file.on in addresses) ? await findLabServerByRole(lab, file.on) : file.on;
  const heading = fill(lessonExampleHeading(file, shape, server));

  function run(code: string, signal: AbortSignal, isTidying = false): Promise<ProgramOutput> {
    if (file.redis) return runRedisCliExample(heading, fill(code), signal);
    if (file.mongosh) return runMongoshExample(fill(exampleMongoUrlTemplate(shape, server)), fill(code), signal);
    if (file.js) return runJsExample({ code: fill(code), shape, addresses }, signal);
    if (file.shell || isTidying) return runShellExample(fill(code), signal);
    if (file.nginx) return runNginxExample(fill(code), file.then && fill(file.then), signal);
    return runShellExample(fill(file.check ?? ''), signal, { [file.name!]: `${fill(code)}\n` });
  }

  const limit = AbortSignal.timeout(LIMIT_MS);
  const signal = cancelled ? AbortSignal.any([cancelled, limit]) : limit;
  const lastTryMs = performance.now() + file.patience * 1000;
  try {
    for (;;) {
      const { text, hasFailed } = await run(shown.code, signal);
      if (limit.aborted) throw appError('timeout', 'kit.no-answer-time');
      signal.throwIfAborted();
      const answer = text.replaceAll('\r', '').trimEnd();
      const unmet = unmetExampleExpectations(file, answer, hasFailed);
      if (unmet.length === 0 || performance.now() >= lastTryMs)
        return { heading, answer, addresses, unmet, isExpected: unmet.length === 0 };
      await delay(AGAIN_MS);
    }
  } finally {
    // Also after a cancel: it puts settings back.
    if (file.tidy) await run(file.tidy, AbortSignal.timeout(LIMIT_MS), true);
  }
}
