// Indexes as they are on all members, those worth a look first, and the way to build, rebuild, hide and drop them.

import { useState } from 'react';
import type { IndexRow } from '../../../shared/contract/mongo/insight.ts';
import { INDEX_COLUMNS, indexSummary } from '../../../shared/views/mongo/insight.ts';
import { ButtonLink } from '../../components/Button.tsx';
import { Code } from '../../components/Code.tsx';
import { CheckboxField, SearchBox } from '../../components/Field.tsx';
import { EmptyState } from '../../components/States.tsx';
import { href } from '../../route.ts';
import { call } from '../../rpc/connection.ts';
import { useAnswerWithFirstLook } from '../../rpc/use-answer.ts';
import { useShownProfileId } from '../../stores/profile-store.ts';
import { MultiServerListPanel } from '../../views/MultiServerListPanel.tsx';
import { useViewWords } from '../../views/view-words.ts';
import { useWords } from '../../words/words.ts';
import en from './en.json';
import { MongoNamespaceLabel } from './MongoNamespaceLabel.tsx';

export function IndexesTab() {
  const t = useWords(en);
  const say = useViewWords();
  const profileId = useShownProfileId();
  const [search, setSearch] = useState('');
  const [isOdd, setIsOdd] = useState(false);
  const answer = useAnswerWithFirstLook(profileId, (isFirstLook, signal) =>
    call('mongo.indexes', { profileId, isFirstLook }, { signal }),
  );
  const { data } = answer;
  const rows = (data?.rows ?? []).filter(
    ({ namespace, keys, name, finding }) =>
      `${namespace} ${keys} ${name}`.includes(search.trim()) && !(isOdd && finding === null),
  );
  return (
    <>
      {data && (
        <div className="row flex-wrap justify-between gap-12">
          <div>
            {indexSummary(data).map((each) => (
              <p key={each.key}>{say(each)}</p>
            ))}
            <p className="small">{t('hideFirst')}</p>
          </div>
          <div className="row gap-12">
            <CheckboxField label={t('onlyOdd')} isSelected={isOdd} onChange={setIsOdd} />
            <SearchBox label={t('search')} value={search} onChange={setSearch} />
            <ButtonLink href={href('runbooks', 'mongo.create-index')}>{t('newIndex')}</ButtonLink>
          </div>
        </div>
      )}
      <MultiServerListPanel
        answer={data ? { ...answer, data: { ...data, rows } } : answer}
        title="mongo.indexes"
        columns={INDEX_COLUMNS}
        rowKey={({ id }) => id}
        around={{
          namespace: ({ namespace }) => <MongoNamespaceLabel name={namespace} />,
          keys: (row) => <Keys {...row} />,
        }}
        none={<EmptyState title={t(search === '' && !isOdd ? 'noIndexes' : 'nothingFound')} />}
        actions={{ title: t('actions'), of: (row) => <IndexActions row={row} /> }}
      />
    </>
  );
}

/** Findings and plans call an index by its name. The one that MongoDB makes of its keys says nothing new. */
function Keys({ keys, name }: IndexRow) {
  const usual = keys.replaceAll(/[{}"]/g, '').replaceAll(/[:,] /g, '_');
  return (
    <>
      <Code>{keys}</Code>
      {![usual, '_id_', ''].includes(name) && (
        <div className="small">
          <Code>{name}</Code>
        </div>
      )}
    </>
  );
}

function IndexActions({ row: { namespace, name, kinds, finding, build } }: { readonly row: IndexRow }) {
  const t = useWords(en);
  const isThere = finding !== 'missing' && name !== '_id_';
  const actions = !isThere ? [] : kinds.includes('hidden') ? (['show', 'drop'] as const) : (['hide'] as const);
  return (
    <>
      {build && (
        <ButtonLink kind="quiet" href={href('runbooks', 'mongo.create-index', build)}>
          {t(isThere ? 'expiry' : 'build')}
        </ButtonLink>
      )}
      <span className="row justify-end">
        {isThere && (
          <ButtonLink kind="quiet" href={href('runbooks', 'mongo.reindex', { namespace, index: name })}>
            {t('rebuild')}
          </ButtonLink>
        )}
        {actions.map((action) => (
          <ButtonLink
            key={action}
            kind="quiet"
            href={href('runbooks', 'mongo.drop-index', { namespace, index: name, action })}
          >
            {t(action)}
          </ButtonLink>
        ))}
      </span>
    </>
  );
}
