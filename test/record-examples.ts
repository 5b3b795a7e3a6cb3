// `npm run examples -- 2 [id…]`: runs the examples of a session on your class lab, and records the answers that meet their expectation.

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createNodeHost } from '../main/kit/node-host.ts';
import { formatYaml } from '../main/kit/writers/yaml-text.ts';
import { openClassLab } from '../main/school/class-lab/class-lab.ts';
import { readLesson, COURSE_SESSIONS_FOLDER } from '../main/school/course/sessions.ts';
import { Lifetime } from '../shared/lifetime.ts';
import { isSpoiled, lessonExamples, runOnItsLab } from './fixtures/school/lesson-examples.ts';

const [session, ...ids] = process.argv.slice(2);
if (!/^[1-9]$/.test(session ?? '')) throw new Error('Usage: npm run examples -- SESSION [ID…]');
const { folder } = await readLesson(Number(session));
const examples = await lessonExamples([Number(session)]);
const unknown = ids.filter((id) => !examples.some(({ shown }) => shown.id === id));
if (unknown.length > 0) throw new Error(`Session ${session} has no example to run named ${unknown.join(', ')}`);

const answers = Object.fromEntries(examples.map(({ shown }) => [shown.id, shown.recorded ?? undefined]));
const failed: string[] = [];
const lifetime = new Lifetime('examples');
const lab = await openClassLab({ paths: createNodeHost('command-line').paths, lifetime, report: console.error });
for (const example of examples.filter(({ shown }) => ids.length === 0 || ids.includes(shown.id))) {
  const { id, kind, addresses: course } = example.shown;
  const beganMs = performance.now();
  try {
    const { answer, unmet, addresses } = await runOnItsLab(example, lab);
    console.log(`\n=== ${id} (${Math.round(performance.now() - beganMs)} ms)\n${answer}`);
    if (unmet.length > 0) throw new Error(`not met: ${unmet.join(' ')}`);
    const portOf = (address = ''): string => address.split(':')[1]!;
    const ports = new Map(Object.keys(course).map((name) => [portOf(addresses[name]), portOf(course[name])]));
    // A file is shown without the answer of its check.
    if (kind !== 'file') answers[id] = answer.replaceAll(/\b\d{4,5}\b/g, (port) => ports.get(port) ?? port);
  } catch (error) {
    console.log(`FAILED ${id}: ${String(error)}`);
    failed.push(id);
  }
}
const comment = [
  `Written by \`npm run examples -- ${session}\`: what a class lab answered, with the ports of the course.`,
];
await writeFile(join(COURSE_SESSIONS_FOLDER, folder, 'answers.yaml'), formatYaml(answers, { comment }));
const left = await lab.look();
if (left.status === 'ready') await (isSpoiled(left) ? lab.stop() : lab.keep());
await lifetime.dispose();
console.log(`\n${failed.length} failed. ${failed.join(' ')}\n\`marsad class-lab stop\` ends the lab.`);
process.exitCode = failed.length > 0 ? 1 : 0;
