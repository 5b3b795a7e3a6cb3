// Everything that was written down during a run, and a place to write more, also long after it ended.

import { useState } from 'react';
import type { RunbookInfo, RunNote, RunState, RunSummary } from '../../../../shared/model/run.ts';
import { Button } from '../../../components/Button.tsx';
import { TextField } from '../../../components/Field.tsx';
import { Panel } from '../../../components/Screen.tsx';
import { sayText, useWords } from '../../../words/words.ts';
import { formatTimeOrDateTime } from '../../../words/format.ts';
import { ConfirmActionDialog } from '../../../components/Dialog.tsx';
import { showToast } from '../../../components/toasts.ts';
import { call } from '../../../rpc/connection.ts';
import { useStream } from '../../../stores/use-stream.ts';
import guidedEn from '../guided/en.json';
import { usePendingWork } from '../../../components/form/gestures.ts';
import { readDraft, useDraft, writeDraft } from '../../../components/form/use-draft.ts';

export interface RunNotesProps {
  readonly state: RunState;
  readonly texts: RunbookInfo['texts'] | undefined;
  readonly drafts: RunNoteDrafts;
}

export function RunNotes({ state, texts, drafts }: RunNotesProps) {
  const t = useWords(guidedEn);
  const titleOf = (stepId: string): string | undefined => {
    const step = state.plan.steps.find((each) => each.id === stepId);
    return step === undefined ? undefined : sayText(step.title, texts);
  };
  return (
    <Panel title={t('notes.title')}>
      <div className="stack gap-12">
        <RunNoteList notes={Object.values(state.notes)} stepOf={titleOf} />
        <form
          className="stack gap-12 gap-8 [&>button]:self-end"
          onSubmit={(event) => {
            event.preventDefault();
            drafts.keep(null);
          }}
        >
          <TextField
            label={t('notes.write')}
            help={t('notes.writeHelp')}
            value={drafts.of(null)}
            onChange={(words) => drafts.write(null, words)}
            rows={2}
          />
          <Button type="submit" isPending={drafts.isKeeping} isDisabled={drafts.of(null).trim() === ''}>
            {t('notes.keep')}
          </Button>
        </form>
      </div>
    </Panel>
  );
}

export interface RunNoteListProps {
  readonly notes: readonly RunNote[];
  /** The step's title, where notes of several steps stand together. */
  readonly stepOf?: (stepId: string) => string | undefined;
}

/** Notes and changes of hands, oldest first: who wrote what, when. */
export function RunNoteList({ notes, stepOf }: RunNoteListProps) {
  const t = useWords(guidedEn);
  if (notes.length === 0) return null;
  const inOrder = [...notes].sort((a, b) => a.atMs - b.atMs);
  return (
    <ul className="stack gap-8">
      {inOrder.map((note) => {
        const step = note.stepId === null ? undefined : stepOf?.(note.stepId);
        return (
          <li
            key={note.id}
            className="ps-12 border-s-2 border-s-line-strong data-[kind=handover]:border-s-information"
            data-kind={note.kind}
          >
            <p className="small flex flex-wrap gap-x-10 gap-y-0">
              <time dateTime={new Date(note.atMs).toISOString()}>{formatTimeOrDateTime(note.atMs)}</time>
              <span>{note.by}</span>
              {note.handedOver && <strong>{t('notes.handedOver', { to: note.handedOver.to })}</strong>}
              {step !== undefined && <span>{step}</span>}
            </p>
            <p className="whitespace-pre-wrap wrap-anywhere">{note.handedOver?.words ?? note.text}</p>
          </li>
        );
      })}
    </ul>
  );
}

const LONGEST_NAME = 80;

/** Hands a run to another operator: to whom, and what they must know. Their name stands in the journal from then on. */
export function HandOverRunDialog({ run, onClose }: { readonly run: RunSummary; readonly onClose: () => void }) {
  const t = useWords(guidedEn);
  const [to, setTo] = useState('');
  const [note, setNote] = useState('');
  const name = to.trim();
  // The colleague's console points the run out only if the name is spelt as it is there.
  const colleagues = useStream('team.watch', {}, ({ data }) => [
    ...new Set(data?.connections[run.profileId]?.consoles.map(({ operator }) => operator)),
  ]);
  const handOver = async (): Promise<void> => {
    await call('runs.handOver', { runId: run.id, to: name, note: note.trim() });
    showToast({ health: 'healthy', text: t('handOver.done', { to: name }) });
  };
  return (
    <ConfirmActionDialog
      title={t('handOver.title')}
      action={t('handOver.button')}
      isReady={name !== '' && name.length <= LONGEST_NAME}
      keepOpen={to !== '' || note !== ''}
      onClose={onClose}
      onAct={handOver}
    >
      <p>{t('handOver.text', { operator: run.operator })}</p>
      <TextField label={t('handOver.to')} value={to} onChange={setTo} autoFocus isRequired />
      <div className="row flex-wrap gap-6 empty:hidden" role="group" aria-label={t('handOver.colleagues')}>
        {colleagues.map((colleague) => (
          <Button key={colleague} onPress={() => setTo(colleague)}>
            {colleague}
          </Button>
        ))}
      </div>
      <TextField label={t('handOver.note')} help={t('handOver.noteHelp')} value={note} onChange={setNote} rows={4} />
    </ConfirmActionDialog>
  );
}

type NotesByStep = Readonly<Record<string, string | undefined>>;

/** What is being written beside the steps of one run. */
export interface RunNoteDrafts {
  /** A step's draft; `null` is the run's own. */
  of(stepId: string | null): string;
  write(stepId: string | null, words: string): void;
  /** Writes the draft into the run's journal, and empties it once that has happened. */
  keep(stepId: string | null): void;
  readonly isKeeping: boolean;
}

export function useRunNoteDrafts(runId: string): RunNoteDrafts {
  const name = `run-notes ${runId}`;
  const [drafts] = useDraft<NotesByStep>(name);
  const [isKeeping, begin] = usePendingWork();
  const of = (stepId: string | null): string => drafts?.[stepId ?? ''] ?? '';
  const write = (stepId: string | null, words: string): void =>
    writeDraft(name, { ...readDraft<NotesByStep>(name), [stepId ?? '']: words || undefined });
  return {
    of,
    write,
    isKeeping,
    keep(stepId) {
      const text = of(stepId).trim();
      if (text !== '') begin(() => call('runs.note', { runId, stepId, text }).then(() => write(stepId, '')));
    },
  };
}
