// A trusting person who does what the board or other advice prints. They know whether a machine is running, and nothing about replication.

import { ADVICE_TABLE, type AdviceRow } from '../../../../shared/advice/advice-table.ts';
import assert from 'node:assert/strict';
import { shellWords } from '../../../fixtures/processes/command-runner.ts';
import { waitFor } from '../../../fixtures/wait-for.ts';
import { ADVICE_PREFIX, type Scene } from './cell.ts';
import type { Site } from './site.ts';

export interface Deeds {
  /** Each as `name:exit code`. */
  readonly ran: string[];
  /** The ids of the backups in which runs saved a copy. */
  readonly rescued: string[];
}

/** `awaited`: a cure that the board may offer only after the servers have noticed the fault. */
export async function followBoard(site: Site, scene: Scene, awaited?: string): Promise<Deeds> {
  const problems = await waitFor(
    async () => {
      const all = JSON.parse((await site.marsad('fleet', '--json')).stdout).problems.filter(
        ({ area }) => area !== 'backup',
      );
      console.error(JSON.stringify(all.map(({ id, causedBy, cure }) => ({ id, causedBy, cure }))));
      if (scene.problem === null) return all.filter(({ causedBy }) => !causedBy);
      const found = all.filter(({ id }) => scene.problem!.test(id));
      const isOffered = found[0]?.cure.some((step) => nameOf(step) === awaited && step.isAccepted !== false);
      return found.length > 0 && (awaited === undefined || isOffered) && found;
    },
    { what: `the board shows ${scene.problem}`, intervalMs: 3000 },
  );
  const deeds = { ran: [], rescued: [] };
  for (const { cure } of problems) {
    const alternatives = cure.reduce(
      (all, step) => (step.isAlternative || all.length === 0 ? [...all, [step]] : all.with(-1, [...all.at(-1), step])),
      [],
    );
    const steps = alternatives.find((each) => each.every((step) => canDo(step, scene))) ?? [];
    for (const step of steps) await (nameOf(step) ? run(step, site, scene, deeds) : doByHand(step.text, site, scene));
  }
  return deeds;
}

/** Runs the first printed command that is this advice, word for word. Each blank in it must be explained on a line of its own. */
export async function followAdvice(site: Site, scene: Scene, name: string): Promise<Deeds> {
  const { runbookId, sets = {} }: AdviceRow = ADVICE_TABLE[name.slice(ADVICE_PREFIX.length)];
  const { command: words, about = /^/ } = scene.advisedBy!;
  const { code, stdout, stderr } = await site.marsad(...words);
  console.error(stdout + stderr);
  assert.ok(stdout !== '' && ![1, 2].includes(code!), stderr);
  const wanted = [`run ${runbookId} `, ...Object.entries(sets).map(([key, value]) => ` ${key}=${value} `)];
  const command = (stdout.match(/marsad run .*/g) ?? []).find(
    (line) => wanted.every((part) => `${line} `.includes(part)) && about.test(line),
  );
  const deeds = { ran: [], rescued: [] };
  if (command === undefined) return deeds;
  for (const [, blank] of command.matchAll(BLANK)) assert.match(stdout, new RegExp(`^ +${blank}: \\w`, 'm'));
  await run({ name, command }, site, scene, deeds);
  return deeds;
}

const nameOf = ({ name, command }) => name ?? /^marsad plan ((?:redis|mongo)\.\S+)/.exec(command ?? '')?.[1];
const BLANK = /(\w+)=…/g;

function canDo({ text, command }, { untrue, impossible, answers = {} }: Scene): boolean {
  if (impossible?.test(text) || (/\b(?:if|unless)\b/i.test(text) && untrue?.test(text))) return false;
  return [...(command ?? '').matchAll(BLANK)].every(([, name]) => name in answers);
}

async function doByHand(text: string, site: Site, { byHand }: Scene): Promise<void> {
  await byHand?.(text);
  if (!/\bstart (?:it|these|\d)/i.test(text)) return;
  for (const server of site.servers) if (text.includes(server.address) && !server.isGone) await server.start();
}

async function run(step, site: Site, { answers = {}, byHand }: Scene, deeds: Deeds): Promise<void> {
  const words = shellWords(step.command.replace(/^marsad (?:plan|run) /, '')).map((word) =>
    word === 'silent=unknown' && site.apart.length === 0
      ? 'silent=stopped'
      : word.replaceAll(BLANK, (_, name) => `${name}=${answers[name]}`),
  );
  let { code, stdout, stderr } = await site.marsad('run', ...words, '--yes');
  let said = stdout + stderr;
  while (code === 6) {
    await byHand?.(stdout + stderr);
    const answer = /marsad (runs answer \S+ \S+ done)/.exec(stdout + stderr)?.[1] ?? assert.fail(said);
    ({ code, stdout, stderr } = await site.marsad(...shellWords(answer)));
    said += stdout + stderr;
  }
  console.error(said);
  deeds.ran.push(`${nameOf(step)}:${code}`);
  deeds.rescued.push(...new Set([...said.matchAll(/verified backup (\S+) holds/g)].map(([, id]) => id!)));
}
