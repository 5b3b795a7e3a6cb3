// What the engine answered a page: listened to once, told again as often as a picture is taken. So every picture is of the same
// moment, and needs no server.

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Page } from 'playwright/test';
import { applyStreamPatch } from '../../../shared/wire/patch.ts';
import type { ClientFrame, ServerFrame } from '../../../shared/wire/wire.ts';

export interface Recording {
  /** `#/fleet` and the like. */
  readonly address: string;
  readonly nowMs: number;
  /** What was asked → the last answer, or the last state of a stream. */
  readonly answers: Readonly<Record<string, ServerFrame>>;
}

export function fileOf(place: string): string {
  return join(process.env['LOOKS_RECORDINGS']!, `${place}.json`);
}

export function readRecording(place: string): Recording {
  return JSON.parse(readFileSync(fileOf(place), 'utf8')) as Recording;
}

/** Moments differ from one page to the next; everything else that is asked does not. */
function questionOf({ name, input }: Extract<ClientFrame, { t: 'call' | 'open' }>): string {
  return `${name} ${JSON.stringify(input).replace(/\b1\d{12}(\.\d+)?\b/g, 'a moment')}`;
}

/** Listens to a page from its start. The function returned writes down what it heard. */
export function listenTo(page: Page): (place: string) => void {
  const answers = new Map<string, ServerFrame>();
  page.on('websocket', (socket) => {
    const asked = new Map<number, string>();
    socket.on('framesent', ({ payload }) => {
      const frame = JSON.parse(String(payload)) as ClientFrame;
      if (frame.t === 'call' || frame.t === 'open') asked.set(frame.id, questionOf(frame));
    });
    socket.on('framereceived', ({ payload }) => {
      const frame = JSON.parse(String(payload)) as ServerFrame;
      const question = asked.get(frame.id);
      if (question === undefined) return;
      const before = answers.get(question);
      if (frame.t !== 'patch') answers.set(question, frame);
      else if (before?.t === 'snap')
        answers.set(question, { ...before, state: applyStreamPatch(before.state as object, frame.patch) });
    });
  });
  return (place) => {
    const recording: Recording = {
      address: new URL(page.url()).hash,
      nowMs: Date.now(),
      answers: Object.fromEntries(answers),
    };
    mkdirSync(dirname(fileOf(place)), { recursive: true });
    writeFileSync(fileOf(place), JSON.stringify(recording));
  };
}

/** Answers the page as it was answered then. `speak` changes its language; `unknown` is what nobody had asked. */
export async function answerFrom({ answers }: Recording, page: Page): Promise<Replay> {
  const unknown = new Set<string>();
  let speak = (_language: 'en' | 'ar'): void => undefined;
  await page.routeWebSocket(/\/socket/, (socket) => {
    socket.onMessage((text) => {
      const frame = JSON.parse(String(text)) as ClientFrame;
      if (frame.t !== 'call' && frame.t !== 'open') return;
      const answer = answers[questionOf(frame)];
      // The page asks this when its socket has been quiet, and takes any reply as a sign of life.
      if (answer === undefined && frame.name === 'app.info')
        return socket.send(JSON.stringify({ t: 'ok', id: frame.id, output: null } satisfies ServerFrame));
      if (answer === undefined) return void unknown.add(questionOf(frame));
      socket.send(JSON.stringify({ ...answer, id: frame.id }));
      if (frame.name !== 'settings.watch' || answer.t !== 'snap') return;
      let { rev } = answer;
      const { settings } = answer.state as { readonly settings: object };
      speak = (language) => {
        const patch = { set: { settings: { ...settings, language } } };
        socket.send(JSON.stringify({ t: 'patch', id: frame.id, rev: ++rev, patch } satisfies ServerFrame));
      };
    });
  });
  return { unknown, speak: (language) => speak(language) };
}

interface Replay {
  readonly unknown: ReadonlySet<string>;
  speak(language: 'en' | 'ar'): void;
}
