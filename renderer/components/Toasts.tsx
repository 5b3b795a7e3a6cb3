// Where toasts appear: at the end of the page, read aloud politely, never above a button that is being aimed at.

import { useStore } from 'zustand';
import { X } from 'lucide-react';
import { useWords } from '../words/words.ts';
import { Button } from './Button.tsx';
import { HealthIcon } from './Health.tsx';
import { dismissToast, toastStore } from './toasts.ts';
import commonEn from '../words/en.json';

export function Toasts() {
  const t = useWords(commonEn);
  const toasts = useStore(toastStore, (state) => state.toasts);
  return (
    <output className="stack fixed bottom-20 end-20 z-60 gap-8 w-[min(380px,_calc(100vw-40px))] pointer-events-none">
      {toasts.map(({ id, health, text, hint }) => (
        <div
          key={id}
          className="flex items-start gap-10 ps-14 pe-8 py-8 border border-line-strong rounded-panel bg-raised shadow-raised pointer-events-auto animate-arrive [&>svg]:mt-9"
        >
          <HealthIcon health={health} />
          <div className="flex-1 min-w-0 py-5 wrap-anywhere">
            <p>{text}</p>
            {hint !== undefined && <p className="text-muted">{hint}</p>}
          </div>
          <Button kind="quiet" icon aria-label={t('dismiss')} onPress={() => dismissToast(id)}>
            <X size={14} aria-hidden />
          </Button>
        </div>
      ))}
    </output>
  );
}
