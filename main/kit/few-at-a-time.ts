// Asks hundreds of servers without waiting for any. Replies that lie behind hundreds of questions would seem slow, and fill the heap.

import { setImmediate } from 'node:timers/promises';

const AT_A_TIME = 20;

/** Resolves with the answers to come when all are asked. After every few it lets the replies in that have come. */
export async function sendStaggeredRequests<Server, Answer>(
  servers: readonly Server[],
  ask: (server: Server) => Promise<Answer>,
): Promise<Promise<Answer>[]> {
  const answers: Promise<Answer>[] = [];
  for (const server of servers) {
    if (answers.length > 0 && answers.length % AT_A_TIME === 0) await setImmediate();
    const answer = ask(server);
    answer.catch(() => undefined); // the caller hears of it later
    answers.push(answer);
  }
  return answers;
}
