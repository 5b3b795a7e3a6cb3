// What a credential plugin asks while it waits, such as to enter a device code. It lies above dialogs, because the editor signs in too.

import { useStream } from '../../stores/use-stream.ts';
import { useWords } from '../../words/words.ts';
import en from './en.json';

export function SignInPrompts() {
  const t = useWords(en);
  const prompts = useStream('profiles.signInPrompts', {}, ({ data }) => data?.prompts);
  return (
    <div data-react-aria-top-layer className="stack fixed top-60 end-20 z-70 gap-8 w-[min(480px,_calc(100vw-40px))]">
      {Object.entries(prompts ?? {}).map(([id, { program, text }]) => (
        <div
          key={id}
          role="alert"
          className="stack gap-8 p-14 border border-line-strong rounded-panel bg-raised shadow-raised"
        >
          <strong>{t('signIn.waits', { program })}</strong>
          <pre dir="ltr" className="whitespace-pre-wrap wrap-anywhere select-text">
            {text}
          </pre>
        </div>
      ))}
    </div>
  );
}
