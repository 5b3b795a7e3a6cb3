// Deals test files out to a few processes, in the order they are given. Plain JavaScript, like run.mjs.

import { fork } from 'node:child_process';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

/** It ends what hangs; a slow machine does not come near it. */
const LONGEST_TEST_MS = 15 * 60_000;

const execArgv = [`--require=${fileURLToPath(new URL('untracked.cjs', import.meta.url))}`];

export async function runFiles(files, options) {
  const { lanes, execPath, cwd, env } = options;
  const left = [...files];
  const results = [];
  const work = async () => {
    while (left.length > 0) {
      const stdio = ['ignore', 'inherit', 'inherit', 'ipc'];
      const lane = fork(new URL('lane.mjs', import.meta.url), { execPath, execArgv, cwd, env, stdio });
      const ended = new Promise((done) => lane.once('exit', done));
      // What a failed file left behind must not fail the next one.
      for (let isClean = true; isClean && left.length > 0;) {
        const own = await runIn(lane, left.shift(), options);
        results.push(...own);
        isClean = own.every(({ status }) => status !== 'failed');
      }
      if (lane.connected) lane.disconnect();
      await ended;
    }
  };
  await Promise.all(Array.from({ length: lanes }, work));
  return results;
}

function runIn(lane, file, { cwd, onResult, longestTestMs = LONGEST_TEST_MS }) {
  return new Promise((done) => {
    const results = [];
    const patience = setTimeout(() => lane.kill('SIGKILL'), longestTestMs);
    const add = (test) => {
      results.push({ ...test, file });
      onResult(results.at(-1));
      patience.refresh();
    };
    const end = () => {
      clearTimeout(patience);
      lane.off('message', onMessage).off('close', onClose);
      done(results);
    };
    const onMessage = ({ test, isOver }) => (isOver ? end() : add(test));
    const onClose = (code, signal) => {
      const what = lane.killed ? 'It hung' : `Its process ended with ${signal ?? code}`;
      const when = results.length === 0 ? 'before its first test was over' : `after "${results.at(-1).name}"`;
      add({ name: 'the file comes to its end', status: 'failed', reason: `${what} ${when}.` });
      end();
    };
    lane.on('message', onMessage).on('close', onClose);
    lane.send(resolve(cwd, file));
  });
}
