// What sign-in programs ask of the user right now, such as to enter a device code. The terminal and the page show it. It is never logged.

import type { SignInPrompts } from '../../../shared/model/places/kubernetes.ts';
import { createLiveState, type Live } from '../live.ts';

/** One for the process: whichever connection, run or worker signs in, the same user has to answer. */
export const signInPrompts: Live<SignInPrompts> = createLiveState<SignInPrompts>({ prompts: {} }, ['prompts']);

const MAX_LENGTH = 4000;
let lastId = 0;

export function openSignInPrompt(program: string): { append(text: string): void; close(): void } {
  const id = String((lastId += 1));
  return {
    append: (more) =>
      signInPrompts.update(({ prompts }) => {
        const text = `${prompts[id]?.text ?? ''}${more}`.slice(0, MAX_LENGTH);
        return { prompts: { ...prompts, [id]: { program, text } } };
      }),
    close: () => signInPrompts.update(({ prompts: { [id]: _closed, ...prompts } }) => ({ prompts })),
  };
}

/** Passes on each new piece of text. Returns the function that stops it. */
export function followSignInPrompts(show: (text: string) => void): () => void {
  let shown: SignInPrompts['prompts'] = {};
  return signInPrompts.subscribe(() => {
    const { prompts } = signInPrompts.get().state;
    for (const [id, { text }] of Object.entries(prompts)) show(text.slice(shown[id]?.text.length ?? 0));
    shown = prompts;
  });
}
