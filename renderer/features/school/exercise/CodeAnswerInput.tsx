// A step that is answered with JavaScript. The engine runs it; the page never does.

import { useId } from 'react';
import { Button } from '../../../components/Button.tsx';
import { useWords } from '../../../words/words.ts';
import { SourceTextArea } from '../../editor/SourceTextArea.tsx';
import type { ExerciseAnswerProps } from './Answers.tsx';
import en from './en.json';
import { useAnswerDraft } from './use-draft.ts';

export interface CodeAnswerInputProps extends ExerciseAnswerProps {
  readonly starter: string;
}

export function CodeAnswerInput({
  label,
  given,
  starter,
  draftName,
  isLocked,
  isPending,
  onAnswer,
}: CodeAnswerInputProps) {
  const t = useWords(en);
  const helpId = useId();
  const [source, change] = useAnswerDraft(draftName, typeof given === 'string' ? given : starter);
  return (
    <>
      <div className="stack h-380 min-h-200 overflow-hidden resize-y border border-line-strong rounded-small">
        <SourceTextArea label={label} source={source} onChange={change} problems={[]} describedBy={helpId} />
      </div>
      <div className="row flex-wrap gap-x-12 gap-y-4">
        <Button kind="primary" isDisabled={isLocked} isPending={isPending} onPress={() => onAnswer(source)}>
          {t(isPending ? 'code.running' : 'code.run')}
        </Button>
        <p id={helpId} className="small">
          {t('code.help')}
        </p>
      </div>
    </>
  );
}
