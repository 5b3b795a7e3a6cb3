// The options of a question, one under the other. Once it is answered, each can say why it is right or wrong.

import { Radio, RadioGroup } from 'react-aria-components';
import { Tag } from '../../components/Health.tsx';
import { Markdown } from '../../components/Markdown.tsx';
import { useWords } from '../../words/words.ts';
import en from './en.json';

export interface QuestionChoicesProps {
  readonly label: string;
  readonly value: string | null;
  readonly onChange: (value: string) => void;
  readonly isReadOnly?: boolean;
  /** `words` and `why` are Markdown. */
  readonly choices: readonly {
    readonly value: string;
    readonly words: string;
    readonly why?: string;
    readonly isRight?: boolean;
  }[];
}

export function QuestionChoices({ label, choices, ...props }: QuestionChoicesProps) {
  const t = useWords(en);
  return (
    <RadioGroup {...props} aria-label={label.replaceAll('`', '')} className="stack gap-6">
      {choices.map(({ value, words, why, isRight }) => (
        <Radio
          key={value}
          value={value}
          className={`group gap-10 relative flex items-start px-12 py-8 border rounded-small not-data-readonly:cursor-pointer not-data-readonly:data-hovered:bg-raised data-selected:bg-raised ${isRight ? 'border-healthy' : 'border-line-strong data-selected:border-accent-line data-selected:data-readonly:border-attention'}`}
        >
          <span
            className="flex-none w-14 h-14 mt-3 border border-muted rounded-full group-data-selected:border-4 group-data-selected:border-accent-line"
            aria-hidden
          />
          <div className="stack flex-1 gap-2 min-w-0">
            <Markdown>{words}</Markdown>
            {why !== undefined && (
              <div className="text-muted">
                <Markdown>{why}</Markdown>
              </div>
            )}
          </div>
          {isRight && <Tag tone="healthy">{t('rightOption')}</Tag>}
        </Radio>
      ))}
    </RadioGroup>
  );
}
