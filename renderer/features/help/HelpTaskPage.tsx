// One task: when you need it, its steps with links into the console, the same by command, and what can go wrong.

import type { ReactNode } from 'react';
import { parseHelpMarkup, type HelpTask } from '../../../shared/manual/tasks.ts';
import { MANUAL_WORDS } from '../../../shared/manual/words.ts';
import type { Wording } from '../../../shared/text.ts';
import { CopyButton } from '../../components/Button.tsx';
import { CodeBlock } from '../../components/Code.tsx';
import { HelpLink } from '../../components/HelpLink.tsx';
import { sayWording, useWords } from '../../words/words.ts';
import en from './en.json';

export const HELP_HEADING_CLASSES = 'small mb-6 font-semibold';

export function HelpTaskPage({ task, tasks }: { readonly task: HelpTask; readonly tasks: readonly HelpTask[] }) {
  const t = useWords(en);
  return (
    <>
      <div>
        <h2 data-first tabIndex={-1} className="mb-4 text-[15px] font-title outline-none">
          {sayWording(task.title)}
        </h2>
        <p className="text-muted">
          <Marked words={task.when} />
        </p>
      </div>
      <Section name="steps">
        <ol className="stack gap-10">
          {task.steps.map((step, index) => (
            <li key={step.en} className="flex gap-10">
              <span className="row flex-none justify-center w-20 h-20 rounded-full bg-raised text-label font-semibold">
                {index + 1}
              </span>
              <p className="min-w-0">
                <Marked words={step} />{' '}
                {step.go !== undefined && (
                  <a href={step.go} className="text-information underline whitespace-nowrap">
                    {t('go')}
                  </a>
                )}
              </p>
            </li>
          ))}
        </ol>
      </Section>
      {task.commands.length > 0 && (
        <Section name="commands">
          <ul className="stack gap-12">
            {task.commands.map((command) => (
              <li key={command.run} className="stack gap-4">
                <div dir="ltr" className="relative [&>button]:absolute [&>button]:top-4 [&>button]:end-4 [&>pre]:pe-38">
                  <CodeBlock>{command.run}</CodeBlock>
                  <CopyButton kind="quiet" iconOnly text={command.run} />
                </div>
                <p className="text-muted">
                  <Marked words={command} />
                </p>
              </li>
            ))}
          </ul>
        </Section>
      )}
      <Section name="trouble">
        <ul className="stack gap-8">
          {task.trouble.map((words) => (
            <li key={words.en} className="ps-10 border-s-2 border-line-strong">
              <Marked words={words} />
            </li>
          ))}
        </ul>
      </Section>
      {task.next.length > 0 && (
        <Section name="next">
          {tasks
            .filter(({ id }) => task.next.includes(id))
            .map(({ id, title }) => (
              <div key={id}>
                <HelpLink task={id}>{sayWording(title)}</HelpLink>
              </div>
            ))}
        </Section>
      )}
      {task.more.length > 0 && (
        <Section name="more">
          {task.more.map((page) => (
            <p key={page} className="text-muted wrap-anywhere">
              <code dir="ltr">{page}</code>
            </p>
          ))}
        </Section>
      )}
    </>
  );
}

interface SectionProps {
  readonly name: 'steps' | 'commands' | 'trouble' | 'next' | 'more';
  readonly children: ReactNode;
}

function Section({ name, children }: SectionProps) {
  return (
    <section>
      <h3 className={HELP_HEADING_CLASSES}>{sayWording(MANUAL_WORDS(name))}</h3>
      {children}
    </section>
  );
}

function Marked({ words }: { readonly words: Wording }) {
  return parseHelpMarkup(sayWording(words)).map(({ kind, text }, index) => {
    if (kind === 'plain') return text;
    return kind === 'label' ? (
      <strong key={index} className="font-semibold text-text">
        {text}
      </strong>
    ) : (
      <code key={index} dir="ltr" className="inline-block max-w-full wrap-anywhere">
        {text}
      </code>
    );
  });
}
