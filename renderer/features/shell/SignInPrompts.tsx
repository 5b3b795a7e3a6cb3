// What a credential plugin asks while it waits, such as to enter a device code. It lies above dialogs, because the editor signs in too.

import { useState } from 'react';
import { X } from 'lucide-react';
import { Button } from '../../components/Button.tsx';
import { useStream } from '../../stores/use-stream.ts';
import { useWords } from '../../words/words.ts';
import commonEn from '../../words/en.json';
import en from './en.json';

export function SignInPrompts() {
  const t = useWords(en);
  const common = useWords(commonEn);
  const [dismissed, setDismissed] = useState<readonly string[]>([]);
  const prompts = useStream('profiles.signInPrompts', {}, ({ data }) => data?.prompts);
  return (
    <div data-react-aria-top-layer className="stack fixed top-60 end-20 z-70 gap-8 w-[min(480px,_calc(100vw-40px))]">
      {Object.entries(prompts ?? {})
        .filter(([id]) => !dismissed.includes(id))
        .map(([id, { program, text }]) => (
          <div
            key={id}
            role="alert"
            className="stack gap-8 p-14 border border-line-strong rounded-panel bg-raised shadow-raised"
          >
            <div className="flex items-center justify-between gap-8">
              <strong className="min-w-0 wrap-anywhere">{t('signIn.waits', { program })}</strong>
              <Button kind="quiet" icon aria-label={common('dismiss')} onPress={() => setDismissed([...dismissed, id])}>
                <X size={14} aria-hidden />
              </Button>
            </div>
            <pre dir="ltr" className="whitespace-pre-wrap wrap-anywhere select-text">
              {/* A code must not break at its hyphen. */}
              {text.split(/(\S+)/).map((part, at) => (
                <span key={at} className={at % 2 === 1 ? 'inline-block' : undefined}>
                  {part}
                </span>
              ))}
            </pre>
          </div>
        ))}
    </div>
  );
}
