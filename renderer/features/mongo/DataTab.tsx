// The collections with their sizes, and inside one its documents and fields. The address knows which one is open.

import { useState } from 'react';
import { exactNamePattern, matchesWildcard, splitCommaList } from '../../../shared/name-patterns.ts';
import {
  COLLECTION_COLUMNS,
  collectionsSummary,
  SAMPLED_FIELD_COLUMNS,
  LARGEST_DOCUMENT_COLUMNS,
  collectionSampleSummary,
} from '../../../shared/views/mongo/data.ts';
import { Button, ButtonLink } from '../../components/Button.tsx';
import { Code } from '../../components/Code.tsx';
import { SegmentedControl } from '../../components/Field.tsx';
import { Panel } from '../../components/Screen.tsx';
import { EmptyState, ErrorState, Skeleton } from '../../components/States.tsx';
import { updateRouteParams, href, useRoute } from '../../route.ts';
import { call } from '../../rpc/connection.ts';
import { useAnswer, useAnswerWithFirstLook } from '../../rpc/use-answer.ts';
import { useShownProfileId } from '../../stores/profile-store.ts';
import { MultiServerListPanel } from '../../views/MultiServerListPanel.tsx';
import { ViewTable } from '../../views/ViewTable.tsx';
import { useViewWords } from '../../views/view-words.ts';
import { useWords } from '../../words/words.ts';
import { AggregationEditor } from '../data/documents/AggregationEditor.tsx';
import {
  CollectionMenu,
  DropDatabaseButton,
  NewCollectionButton,
  ViewsAndDropped,
} from '../data/documents/CollectionChanges.tsx';
import { DocumentFinder } from '../data/documents/DocumentFinder.tsx';
import { ImportDocumentsDialog } from '../data/documents/ImportDocumentsDialog.tsx';
import en from './en.json';
import { MongoNamespaceLabel } from './MongoNamespaceLabel.tsx';

export function DataTab() {
  const { collection } = useRoute().parameters;
  const profileId = useShownProfileId();
  return collection === undefined ? (
    <Collections />
  ) : (
    <InsideCollection key={`${profileId} ${collection}`} profileId={profileId} namespace={collection} />
  );
}

function Collections() {
  const t = useWords(en);
  const say = useViewWords();
  const profileId = useShownProfileId();
  const answer = useAnswerWithFirstLook(profileId, (isFirstLook, signal) =>
    call('mongo.collections', { profileId, isFirstLook }, { signal }),
  );
  const [isImporting, setIsImporting] = useState(false);
  const { only } = useRoute().parameters;
  const isListed = ({ namespace }: { readonly namespace: string }): boolean =>
    only === undefined || splitCommaList(only).some((pattern) => matchesWildcard(pattern, namespace));
  const list = answer.data && {
    ...answer.data,
    rows: answer.data.rows.filter(isListed),
    views: answer.data.views.filter(isListed),
    dropped: answer.data.dropped.filter(isListed),
  };
  // Growth is counted from a backup.
  const hasGrowth = (answer.data?.grownSinceMs ?? null) !== null;
  return (
    <>
      <div className="row justify-between gap-12">
        <p className="small me-auto">
          {answer.data && hasGrowth && only === undefined && collectionsSummary(answer.data).map(say).join(' ')}
        </p>
        {only !== undefined && (
          <ButtonLink kind="quiet" href={href('mongo', undefined, { tab: 'data' })}>
            {t('allCollections')}
          </ButtonLink>
        )}
        <NewCollectionButton onChanged={answer.ask} />
        <DropDatabaseButton list={answer.data} onChanged={answer.ask} />
        <Button aria-haspopup="dialog" onPress={() => setIsImporting(true)}>
          {t('import')}
        </Button>
      </div>
      {isImporting && (
        <ImportDocumentsDialog
          namespace=""
          onClose={(hasRun) => {
            setIsImporting(false);
            if (hasRun) answer.ask();
          }}
        />
      )}
      <MultiServerListPanel
        answer={{ ...answer, data: list }}
        title="mongo.collections"
        columns={COLLECTION_COLUMNS.filter(({ id }) => hasGrowth || id !== 'grown')}
        rowKey={({ namespace }) => namespace}
        around={{
          namespace: ({ namespace }) => (
            <a className="hover:underline" href={href('mongo', undefined, { tab: 'data', collection: namespace })}>
              <MongoNamespaceLabel name={namespace} />
            </a>
          ),
        }}
        none={<EmptyState title={say('mongo.noCollections')} />}
        actions={{
          title: t('actions'),
          of: ({ namespace }) => (
            <span className="row justify-end">
              <ButtonLink kind="quiet" href={href('mongo', undefined, { tab: 'data', collection: namespace })}>
                {t('lookInside')}
              </ButtonLink>
              <ButtonLink kind="quiet" href={href('runbooks', 'mongo.archive', { namespace })}>
                {t('archive')}
              </ButtonLink>
              <CollectionMenu namespace={namespace} onChanged={answer.ask} />
            </span>
          ),
        }}
      />
      <ViewsAndDropped list={list} onChanged={answer.ask} />
    </>
  );
}

const PARTS = ['documents', 'aggregation', 'fields'] as const;

function InsideCollection(address: { readonly profileId: string; readonly namespace: string }) {
  const { namespace } = address;
  const t = useWords(en);
  const { parameters } = useRoute();
  const part = PARTS.find((each) => each === parameters['part']) ?? 'documents';
  const { data: fields = [] } = useAnswer(namespace, (signal) => call('mongo.fieldNames', address, { signal }));
  const collections = namespace;
  return (
    <>
      <div className="row flex-wrap justify-between gap-12">
        <h2 className="text-[15px] font-semibold">
          <Code>{namespace}</Code>
        </h2>
        <div className="me-auto">
          <SegmentedControl
            label={t('inside')}
            value={part}
            onChange={(next) => updateRouteParams({ part: next }, true)}
            choices={PARTS.map((value) => ({ value, label: t(`inside.${value}`) }))}
          />
        </div>
        <div className="row flex-wrap gap-8">
          <ButtonLink kind="quiet" href={href('mongo', undefined, { tab: 'data' })}>
            {t('allCollections')}
          </ButtonLink>
          <ButtonLink href={href('compare', undefined, { collections: exactNamePattern(namespace) })}>
            {t('compareOrCopy')}
          </ButtonLink>
          <ButtonLink href={href('runbooks', 'mongo.archive', { namespace })}>{t('archive')}</ButtonLink>
          <ButtonLink href={href('runbooks', 'mongo.compact', { collections })}>{t('compact')}</ButtonLink>
          <ButtonLink href={href('runbooks', 'mongo.validate', { collections })}>{t('validate')}</ButtonLink>
        </div>
      </div>
      {/* They stay, so that a look at the fields loses nothing that was typed. */}
      <div hidden={part !== 'documents'}>
        <DocumentFinder address={address} fields={fields} />
      </div>
      <div hidden={part !== 'aggregation'}>
        <AggregationEditor address={address} fields={fields} />
      </div>
      {part === 'fields' && <Fields namespace={namespace} />}
    </>
  );
}

function Fields({ namespace }: { readonly namespace: string }) {
  const say = useViewWords();
  const profileId = useShownProfileId();
  const { data, error, ask } = useAnswer(`${profileId} ${namespace}`, (signal) =>
    call('mongo.sample', { profileId, namespace }, { signal }),
  );
  if (error) return <ErrorState error={error} onRetry={ask} />;
  if (data?.sampled === 0) return <EmptyState title={say('mongo.noDocuments')} />;
  const largest = data?.isLargestOfAll === false ? 'mongo.largestSampled' : 'mongo.largest';
  return (
    <>
      <Panel title={say('mongo.fields')}>
        {data === undefined ? (
          <Skeleton lines={6} height={18} />
        ) : (
          <>
            {collectionSampleSummary(data).map((each) => (
              <p key={each.key} className="small mb-8">
                {say(each)}
              </p>
            ))}
            <ViewTable
              title="mongo.fields"
              columns={SAMPLED_FIELD_COLUMNS}
              rows={data.fields}
              rowKey={({ path }) => path}
              around={{ path: ({ path }) => <Code>{path}</Code> }}
            />
          </>
        )}
      </Panel>
      {data && data.largest.length > 0 && (
        <Panel title={say(largest)}>
          <ViewTable
            title={largest}
            columns={LARGEST_DOCUMENT_COLUMNS}
            rows={data.largest}
            rowKey={({ id }) => id}
            around={{
              id: ({ shellId: id }) => (
                <a
                  className="hover:underline"
                  href={href('mongo', undefined, { tab: 'data', collection: namespace, id })}
                >
                  <Code>{id}</Code>
                </a>
              ),
            }}
          />
        </Panel>
      )}
    </>
  );
}
