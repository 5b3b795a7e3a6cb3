// The saved and recent queries of a collection.

import { useState } from 'react';
import { Trash2 } from 'lucide-react';
import type { SavedQuery } from '../../../../shared/contract/mongo/data.ts';
import { formatMongoshQuery } from '../../../../shared/views/mongo/data.ts';
import { Button } from '../../../components/Button.tsx';
import { Dialog } from '../../../components/Dialog.tsx';
import { TextField } from '../../../components/Field.tsx';
import { ErrorNote } from '../../../components/States.tsx';
import { showErrorToast } from '../../../components/toasts.ts';
import { call } from '../../../rpc/connection.ts';
import { useAnswer } from '../../../rpc/use-answer.ts';
import { useWords } from '../../../words/words.ts';
import { HighlightedMongoshValue } from '../HighlightedMongoshValue.tsx';
import type { CollectionAddress, QueryTexts } from './use-documents.ts';
import en from './en.json';

interface SavedQueriesProps {
  readonly address: CollectionAddress;
  readonly typed: QueryTexts;
  readonly isPipeline: boolean;
  readonly onChoose: (texts: QueryTexts) => void;
}

export function SavedQueries({ onChoose, ...props }: SavedQueriesProps) {
  const t = useWords(en);
  const [isOpen, setOpen] = useState(false);
  const choose = (texts: QueryTexts): void => {
    setOpen(false);
    onChoose(texts);
  };
  return (
    <>
      <Button aria-haspopup="dialog" onPress={() => setOpen(true)}>
        {t('queries')}
      </Button>
      <Dialog title={t('queries.title')} isOpen={isOpen} atTop onClose={() => setOpen(false)}>
        <QueryLists {...props} onChoose={choose} />
      </Dialog>
    </>
  );
}

function QueryLists({ address, typed, isPipeline, onChoose }: SavedQueriesProps) {
  const t = useWords(en);
  const [newName, setNewName] = useState('');
  const { data, error, ask } = useAnswer('', (signal) =>
    call('mongo.savedQueries', { profileId: address.profileId }, { signal }),
  );
  const ofCollection = (data ?? []).filter(({ namespace }) => namespace === address.namespace);
  const queries = ofCollection.filter(({ pipeline }) => (pipeline !== '') === isPipeline);
  const remove = (name: string): void => void call('mongo.removeQuery', { ...address, name }).then(ask, showErrorToast);
  const row = ({ name, namespace: _namespace, ...texts }: SavedQuery, index: number) => (
    <li key={index} className="row gap-4">
      <button
        type="button"
        className="stack flex-1 min-w-0 px-8 py-6 border-0 rounded-small bg-transparent text-start cursor-pointer hover:bg-raised"
        onClick={() => onChoose(texts)}
      >
        <bdi className="self-start font-semibold">{name}</bdi>
        <code dir="ltr" className="w-full truncate">
          <HighlightedMongoshValue text={formatMongoshQuery(texts).slice(0, 200)} />
        </code>
      </button>
      {name !== '' && (
        <Button kind="quiet" icon aria-label={t('queries.remove', { name })} onPress={() => remove(name)}>
          <Trash2 size={14} aria-hidden />
        </Button>
      )}
    </li>
  );
  const recent = queries.filter(({ name }) => name === '');
  return (
    <div className="stack gap-10">
      {Object.values(typed).some(Boolean) && (
        <form
          className="flex items-end gap-10 [&>:first-child]:flex-1"
          onSubmit={(event) => {
            event.preventDefault();
            call('mongo.saveQuery', { ...address, ...typed, name: newName }).then(
              () => (setNewName(''), ask()),
              showErrorToast,
            );
          }}
        >
          <TextField label={t('queries.name')} value={newName} onChange={setNewName} autoFocus />
          <Button type="submit" isDisabled={newName.trim() === ''}>
            {t(ofCollection.some(({ name }) => name !== '' && name === newName.trim()) ? 'queries.replace' : 'save')}
          </Button>
        </form>
      )}
      {error && <ErrorNote error={error} />}
      {data && queries.length === 0 && <p className="text-muted">{t('queries.none')}</p>}
      <ul>{queries.filter(({ name }) => name !== '').map(row)}</ul>
      {recent.length > 0 && (
        <section>
          <header className="row justify-between">
            <h3 className="small">{t('queries.recent')}</h3>
            <Button kind="quiet" onPress={() => remove('')}>
              {t('queries.clear')}
            </Button>
          </header>
          <ul>{recent.map(row)}</ul>
        </section>
      )}
    </div>
  );
}
