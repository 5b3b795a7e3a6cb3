// Draws an accident beside a running application, and pastes the command that the timeline prints for it. The result must equal a twin
// that never got the accident, or else the run must end with 7 and name every difference.

import { setTimeout as delay } from 'node:timers/promises';
import { Lifetime } from '../../../../shared/lifetime.ts';
import type { Result } from '../../../fixtures/processes/command-runner.ts';
import { serversIn } from '../../../fixtures/servers.ts';
import { endOf, openDesk, type Desk } from '../../passthrough/desk.ts';
import { differencesOf, type Side } from '../../passthrough/facts.ts';
import { mongoSide } from '../../passthrough/mongo.ts';
import { redisSide } from '../../passthrough/redis.ts';
import { drawLimits, seededRandom, verdictOf, type ProofResult } from '../../proof.ts';
import { drawMongoScene } from './mongo.ts';
import { drawRedisScene } from './redis.ts';
import type { Scene } from './scene.ts';

const DATABASES = { mongo: [mongoSide, drawMongoScene], redis: [redisSide, drawRedisScene] } as const;
const USUAL_MS = 4000;
const REQUEST_EVERY_MS = 15;
const MARKED_WITHIN_MS = 15_000;
const SAVED_WITHIN_MS = 120_000;
const LEAST_SHARE_OF_PLAIN = 0.9;

/** `conflicts`: it ended with 7 for newer values alone. `added`: the command that it printed for its unsure groups gave the twin. */
const OUTCOMES = ['done', 'conflicts', 'added', 'named', 'unmarked', 'wrong'] as const;
type Outcome = readonly [(typeof OUTCOMES)[number], detail?: string];

export async function proveMarks(name: keyof typeof DATABASES, first: number, count: number): Promise<ProofResult> {
  const lifetime = new Lifetime(`marks in ${name}`);
  const results: { isPlain: boolean; outcome: Outcome[0]; line: string }[] = [];
  try {
    const side = await DATABASES[name][0](await serversIn(lifetime));
    for (let seed = first; seed < first + count; seed += 1) {
      drawLimits(seed);
      const own = lifetime.child(`seed ${seed}`);
      const scene = DATABASES[name][1](side, seededRandom(Math.imul(seed, 0x9e3779b1)), own);
      const [outcome, detail = ''] = await tryScene(side, scene, own).catch((error): Outcome => [
        'wrong',
        String(error),
      ]);
      await own.dispose();
      results.push({ isPlain: scene.isPlain, outcome, line: `seed ${seed}: ${scene.name}: ${outcome} ${detail}` });
      console.error(`${name} ${results.at(-1)!.line}`);
    }
  } finally {
    await lifetime.dispose();
  }
  const [plain, wrong] = [
    results.filter(({ isPlain }) => isPlain),
    results.filter(({ outcome }) => outcome === 'wrong'),
  ];
  const tried = results.filter(({ outcome }) => outcome !== 'unmarked').length;
  const marked = plain.filter(({ outcome }) => outcome !== 'unmarked');
  const clean = marked.filter(({ outcome }) => outcome === 'done' || outcome === 'conflicts').length;
  const rowOf = (title: string, some: typeof results): string[] => [
    title,
    ...OUTCOMES.map((each) => String(some.filter(({ outcome }) => outcome === each).length)),
  ];
  // A few seeds cannot show a share.
  const isShareMissed = marked.length >= 10 && clean < LEAST_SHARE_OF_PLAIN * marked.length;
  return {
    rows: [
      [`${name} marks`, ...OUTCOMES],
      rowOf('plain', plain),
      rowOf(
        'others',
        results.filter(({ isPlain }) => !isPlain),
      ),
      ...wrong.map(({ line }) => [line]),
    ],
    closing: `${name}: ${tried - wrong.length} of ${tried} marked accidents are reverted or named, and ${clean} of ${marked.length} plain ones without a doubt.`,
    ...verdictOf(tried, wrong.length + Number(isShareMissed), []),
  };
}

async function tryScene(side: Side, scene: Scene, lifetime: Lifetime): Promise<Outcome> {
  await Promise.all([side.clear('live'), side.clear('spare')]);
  await scene.fill();
  const desk = await openDesk(lifetime, [side], ['live']);
  let isRunning = true;
  const application = (async () => {
    while (isRunning) await Promise.all([scene.request(), delay(REQUEST_EVERY_MS)]);
  })();
  let [result, tookMs]: [Result | undefined, number] = [undefined, 0];
  try {
    await delay(USUAL_MS);
    const fromMs = performance.now();
    await Promise.all([scene.accident(), scene.goodJob?.()]);
    tookMs = performance.now() - fromMs;
    const command = await offeredCommand(desk, scene);
    result = command === undefined ? undefined : await desk.paste(command, '--yes');
  } finally {
    isRunning = false;
    await application;
  }
  // A mark needs its writes within a second, which a busy machine may not manage.
  if (result === undefined)
    return scene.mustBeMarked && tookMs < 1000 ? ['wrong', 'the timeline has no line for it'] : ['unmarked'];

  const differences = async () => differencesOf(await side.read('spare'), await side.read('live'));
  const left = await differences();
  const [, missing = ''] = result.stdout.split(/^Missing.*$/m);
  const unnamed = left.filter(
    ({ container, subject }) => result.code !== 7 || !missing.includes(scene.nameOf(container, subject ?? '""')),
  );
  if (unnamed.length > 0 || (result.code !== 0 && result.code !== 7))
    return [
      'wrong',
      `${unnamed.length} differences, such as ${unnamed[0]?.line}; ${endOf(result)}; ${missing} (${desk.folder})`,
    ];
  const doubts = missing.split('\n').filter((line) => /may belong|good ones|still coming|back too, run/.test(line));
  if (left.length === 0 && doubts.length === 0) return [result.code === 0 ? 'done' : 'conflicts'];
  const [, addition] = /(marsad run .*)$/m.exec(missing) ?? [];
  if (addition === undefined || scene.hasUnusualGoodWrites || left.length === 0)
    return ['named', (doubts[0] ?? missing).trim()];
  const added = await desk.paste(addition, '--yes');
  const still = await differences();
  if (still.length === 0) return ['added'];
  return added.code === 7
    ? ['named', doubts[0]!]
    : ['wrong', `after ${addition}: ${still[0]!.line}; ${endOf(added)} (${desk.folder})`];
}

/** The command below the newest line of the timeline that speaks of the accident. */
async function offeredCommand(desk: Desk, { line }: Scene): Promise<string | undefined> {
  const sinceMs = Date.now();
  // The time is that of the saved log, which a busy machine saves late.
  for (let savedMs = sinceMs; savedMs < sinceMs + MARKED_WITHIN_MS;) {
    if (Date.now() > sinceMs + SAVED_WITHIN_MS) throw new Error('The log after the accident was not saved.');
    await delay(1000);
    const { lanes } = JSON.parse((await desk.marsad('live', 'backups', 'timeline', '--json')).stdout);
    savedMs = lanes[0].spans.at(-1).toMs;
    if (savedMs < sinceMs + 2500) continue;
    const lines = (await desk.marsad('live', 'backups', 'timeline')).stdout.split('\n');
    const at = lines.findIndex((each) => line.test(each) && !each.includes('marsad run'));
    if (at < 0) continue;
    const end = lines.findIndex((each, index) => index > at && !each.startsWith('    '));
    return lines.slice(at + 1, end).find((each) => each.includes('marsad run backup.revert'));
  }
  return undefined;
}
