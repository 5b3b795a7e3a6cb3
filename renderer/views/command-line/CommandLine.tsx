// A command line for looking, with its history. What may change a server is not sent from here: a runbook does that, with a plan and a record.

import { type KeyboardEvent, type ReactNode, useEffect, useState } from 'react';
import { create } from 'zustand';
import type { AppError } from '../../../shared/errors.ts';
import { Button, CopyButton } from '../../components/Button.tsx';
import { Code, CodeBlock } from '../../components/Code.tsx';
import { TextField } from '../../components/Field.tsx';
import { Panel } from '../../components/Screen.tsx';
import { ErrorNote } from '../../components/States.tsx';
import { toAppError } from '../../rpc/connection.ts';
import { useWords } from '../../words/words.ts';
import en from './en.json';

export interface CommandAnswer {
  readonly server: string;
  readonly tookMs: number;
  readonly text: string;
  readonly isCut?: boolean;
  /** The cursor, while the reply has more pages. */
  readonly rest?: { next(): Promise<CommandAnswer>; close(): void } | undefined;
}

export interface SentCommand {
  /** As the history may show it. */
  readonly shown: string;
  readonly answer: Promise<CommandAnswer>;
  /** Leads to the runbook, if the command turns out to be a change. */
  readonly asChange: (onAnswer: (answer: CommandAnswer) => void) => ReactNode;
}

interface Asked extends Pick<SentCommand, 'shown'> {
  /** It knows the command as it was typed, so it is dropped with the first answer. */
  readonly asChange: SentCommand['asChange'] | null;
  readonly id: number;
  readonly history: string;
  readonly isWaiting: boolean;
  readonly answer?: CommandAnswer;
  readonly error?: AppError | null;
}

const MAX_KEPT = 50;
/** The newest first. Kept while the window lives, and never on disk: a command may hold anything. */
const useHistory = create<readonly Asked[]>()(() => []);
const keep = (change: (all: readonly Asked[]) => readonly Asked[]): void =>
  useHistory.setState((all) => change(all).slice(0, MAX_KEPT), true);
const update = (id: number, more: Partial<Asked>): void =>
  keep((all) => all.map((each) => (each.id === id ? { ...each, ...more } : each)));
let lastId = 0;
/** Only the newest reply keeps its cursor, and only while its tab is open. */
let mayKeepCursor = 0;

function closeCursors(): void {
  mayKeepCursor = 0;
  for (const { id, answer } of useHistory.getState()) {
    answer?.rest?.close();
    if (answer?.rest) update(id, { answer: { ...answer, rest: undefined, isCut: true } });
  }
}

function settle(id: number, page: Promise<CommandAnswer>, before?: CommandAnswer): void {
  update(id, { isWaiting: true });
  page.then(
    (answer) => {
      const text = before ? `${before.text}\n${answer.text}` : answer.text;
      const isLeft = answer.rest !== undefined && id !== mayKeepCursor;
      if (isLeft) answer.rest.close();
      update(id, {
        isWaiting: false,
        error: null,
        asChange: null,
        answer: { ...answer, text, ...(isLeft && { rest: undefined, isCut: true }) },
      });
    },
    (error: unknown) =>
      update(id, {
        isWaiting: false,
        error: toAppError(error),
        ...(before && { answer: { ...before, rest: undefined, isCut: true } }),
      }),
  );
}

interface CommandLineProps {
  /** Each connection has a history for each kind of server. */
  readonly history: string;
  readonly placeholder: string;
  /** The fields that say where a command goes. */
  readonly children: ReactNode;
  readonly help: (command: string) => ReactNode;
  readonly onSend: (command: string) => SentCommand;
}

export function CommandLine({ history, placeholder, children, help, onSend }: CommandLineProps) {
  const t = useWords(en);
  const [command, setCommand] = useState('');
  /** How far back the arrow keys went; -1: not at all. */
  const [back, setBack] = useState(-1);
  const asked = useHistory().filter((each) => each.history === history);
  useEffect(() => closeCursors, [history]);
  const send = (): void => {
    if (command.trim() === '') return;
    closeCursors();
    const { answer, ...sent } = onSend(command);
    const id = (mayKeepCursor = lastId += 1);
    keep((all) => [{ ...sent, id, history, isWaiting: true }, ...all]);
    settle(id, answer);
    setCommand('');
    setBack(-1);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key === 'Enter') return send();
    const step = event.key === 'ArrowUp' ? 1 : event.key === 'ArrowDown' ? -1 : 0;
    if (step === 0) return;
    event.preventDefault();
    const next = Math.min(asked.length - 1, Math.max(-1, back + step));
    if (next === back) return;
    setBack(next);
    setCommand(asked[next]?.shown ?? '');
  };
  return (
    <>
      <Panel>
        <div className="flex flex-wrap gap-12 items-end">
          <div className="flex-[1_1_320px]" onKeyDownCapture={onKeyDown}>
            <TextField
              code
              autoFocus
              label={t('command')}
              value={command}
              onChange={setCommand}
              placeholder={placeholder}
            />
          </div>
          <div className="grid grid-flow-col auto-cols-[220px] gap-12">{children}</div>
          <Button kind="primary" onPress={send}>
            {t('send')}
          </Button>
        </div>
        <div className="small min-h-40 mt-8">{help(command)}</div>
      </Panel>
      {asked.map((each) => (
        <Answer key={each.id} asked={each} />
      ))}
    </>
  );
}

function Answer({ asked: { id, shown, asChange, isWaiting, answer, error } }: { readonly asked: Asked }) {
  const t = useWords(en);
  const isRefused = error?.code === 'denied' && error.details?.['command'] !== undefined;
  return (
    <Panel
      title={<Code className="whitespace-normal! wrap-anywhere">{shown}</Code>}
      aside={answer?.server && t('answered', { server: answer.server, tookMs: answer.tookMs })}
    >
      <div className="stack gap-6">
        {answer && (
          <>
            {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- the keyboard scrolls it */}
            <div className="max-h-480 overflow-auto" tabIndex={0}>
              <CodeBlock>{answer.text}</CodeBlock>
            </div>
            <div className="row justify-between small">
              {answer.rest ? (
                <Button isPending={isWaiting} onPress={() => settle(id, answer.rest!.next(), answer)}>
                  {t('more')}
                </Button>
              ) : (
                <span>{answer.isCut && t('answerCut')}</span>
              )}
              <CopyButton kind="quiet" text={answer.text} />
            </div>
          </>
        )}
        {isRefused ? <p>{t('isChange')}</p> : error && <ErrorNote error={error} />}
        {isRefused && <div>{asChange?.((changed) => settle(id, Promise.resolve(changed)))}</div>}
        {!answer && !error && <p className="text-muted">…</p>}
      </div>
    </Panel>
  );
}
