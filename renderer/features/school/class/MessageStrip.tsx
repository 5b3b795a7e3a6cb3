// The trainer's newest message, above the screens on which a trainee does the steps. The school shows it itself.

import { useState } from 'react';
import { MessageSquare } from 'lucide-react';
import { Banner } from '../../../components/States.tsx';
import { useRoute } from '../../../route.ts';
import { useStream } from '../../../stores/use-stream.ts';
import { useWords } from '../../../words/words.ts';
import { TrainerMessage } from './TraineeClassNotice.tsx';
import en from './en.json';

/** What is older than this when the page opens belongs to an earlier task. */
const NEWS_FOR_MS = 300_000;

export function MessageStrip() {
  const t = useWords(en);
  const { screen } = useRoute();
  const seat = useStream('classroom.seat', {}, ({ data }) => data);
  const [readUntilMs, setReadUntilMs] = useState(() => Date.now() - NEWS_FOR_MS);
  const message = seat?.messages.at(-1);
  if (screen === 'school' || message === undefined || message.atMs <= readUntilMs) return null;
  return (
    <Banner tone="attention" Icon={MessageSquare} role="status">
      <div className="flex-1 min-w-0">
        <TrainerMessage {...message} />
      </div>
      <button
        type="button"
        className="flex-none p-0 font-semibold underline cursor-pointer"
        onClick={() => setReadUntilMs(message.atMs)}
      >
        {t('says.hide')}
      </button>
    </Banner>
  );
}
