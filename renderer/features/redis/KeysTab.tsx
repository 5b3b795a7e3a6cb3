// The key browser, and beside it a scan as it goes on: families first, for millions of small keys weigh more than one large one; then the largest keys.

import { useState } from 'react';
import type { KeyScanState, LargeKey } from '../../../shared/contract/redis/insight.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import {
  keyScanFacts,
  keyScanSummary,
  keyScanView,
  LARGE_KEY_COLUMNS,
  SCANNED_SHARD_COLUMNS,
  hotKeysView,
  type KeyScanView,
} from '../../../shared/views/redis/keys.ts';
import type { Text } from '../../../shared/text.ts';
import { viewText, type NamedColumn, type ViewTextKey } from '../../../shared/views/view.ts';
import { RelativeTime } from '../../components/RelativeTime.tsx';
import { Button } from '../../components/Button.tsx';
import { ProgressBar } from '../../components/ProgressIndicator.tsx';
import { Fold, FoldList, Panel } from '../../components/Screen.tsx';
import { EmptyState, ErrorNote, ErrorState, Notice, StreamLoader } from '../../components/States.tsx';
import type { AppError } from '../../../shared/errors.ts';
import { call, toAppError } from '../../rpc/connection.ts';
import { useFleet, useShownProfileId } from '../../stores/profile-store.ts';
import { useStream } from '../../stores/use-stream.ts';
import { useViewWords } from '../../views/view-words.ts';
import { ViewMetricTile, ViewTable } from '../../views/ViewTable.tsx';
import { useWords } from '../../words/words.ts';
import { lazyComponent } from '../../lazy-component.tsx';
import { RedisDatabasePicker, useSelectedRedisDatabase } from './RedisDatabasePicker.tsx';
import en from './en.json';
import { KeyFamilies } from './KeyFamilies.tsx';
import { OpenKeyButton } from './OpenKeyButton.tsx';
import { SearchIndexes } from './SearchIndexes.tsx';

export const KeyBrowser = lazyComponent(async () => (await import('../data/keys/KeyBrowser.tsx')).KeyBrowser);

/** Enough to know the families of nearly every Redis, in a tenth of the time. */
const SAMPLE = 0.1;

export function KeysTab() {
  const profileId = useShownProfileId();
  const database = useSelectedRedisDatabase();
  return (
    <>
      <RedisDatabasePicker />

      <KeyBrowser
        key={`${profileId} ${database}`}
        profileId={profileId}
        database={database}
        analysis={<Analysis profileId={profileId} database={database} />}
      />
    </>
  );
}

function Analysis({ profileId, database }: { readonly profileId: string; readonly database: number }) {
  const t = useWords(en);
  const stream = useStream('redis.keyScan', { profileId, database });
  const isBehindProxy = useFleet(({ data }) => data?.redis?.isBehindProxy === true);
  if (isBehindProxy)
    return (
      <Panel fill>
        <EmptyState title={t('proxyTitle')} text={t('proxyText')} />
      </Panel>
    );
  return (
    <>
      {database === 0 && <SearchIndexes profileId={profileId} />}
      <StreamLoader stream={stream}>{(state) => <Keys state={state} profileId={profileId} />}</StreamLoader>
    </>
  );
}

function Keys({ state, profileId }: { readonly state: KeyScanState; readonly profileId: string }) {
  const t = useWords(en);
  const [refusal, setRefusal] = useState<AppError>();
  const view = keyScanView(state);
  const { database } = view;
  const begin = (share: number): void => {
    setRefusal(undefined);
    call('redis.startKeyScan', { profileId, database, share }).catch((error: unknown) => setRefusal(toAppError(error)));
  };
  const start = (
    <>
      <Button onPress={() => begin(1)}>{t('scanAll')}</Button>
      <Button onPress={() => begin(SAMPLE)}>{t('scanPart', { share: SAMPLE })}</Button>
    </>
  );
  return (
    <>
      {refusal && <ErrorNote error={refusal} />}
      {view.status === 'none' ? (
        <Panel fill>
          <EmptyState title={t('neverTitle')} text={t('neverText')} action={start} />
        </Panel>
      ) : view.error ? (
        <Panel fill>
          <ErrorState error={view.error} action={start} />
        </Panel>
      ) : (
        <Found view={view} start={start} profileId={profileId} />
      )}
    </>
  );
}

interface FoundProps {
  readonly view: KeyScanView;
  readonly start: React.ReactNode;
  readonly profileId: string;
}

function Found({ view, start, profileId }: FoundProps) {
  const t = useWords(en);
  const say = useViewWords();
  const [summary, ...more] = keyScanSummary(view).map(say);
  const { database } = view;
  const isRunning = view.status === 'running';
  const failed = view.shards.filter(({ status }) => status === 'failed');
  const seenShare = view.total === null || view.total === 0 ? null : Math.min(1, view.seen / view.total);
  return (
    <>
      <Panel>
        <div className="row flex-wrap justify-between gap-12">
          <div className="min-w-0" aria-live={isRunning ? 'off' : 'polite'}>
            <p className="font-semibold">{summary}</p>
            {view.endedMs !== null && (
              <p className="text-muted">
                <RelativeTime atMs={view.endedMs} />
              </p>
            )}
            {more.map((words) => (
              <p key={words} className="text-muted">
                {words}
              </p>
            ))}
          </div>
          <div className="row gap-10">
            {isRunning ? (
              <Button
                onPress={() => void call('redis.stopKeyScan', { profileId, database }).catch(discardAs('clean-up'))}
              >
                {t('stop')}
              </Button>
            ) : (
              start
            )}
          </div>
        </div>
        {isRunning && (
          <div className="mt-12">
            <ProgressBar share={seenShare} label={t('progress')} className="h-5 bg-raised" />
          </div>
        )}
        <div className="flex flex-wrap gap-x-40 gap-y-12 mt-16">
          {keyScanFacts(view).map((fact) => (
            <ViewMetricTile key={fact.title.key} fact={fact} />
          ))}
        </div>
      </Panel>
      {failed.length > 0 && (
        <Notice health="critical" title={t('unreadShards')}>
          <ViewTable
            title="keyScan.shards"
            columns={SCANNED_SHARD_COLUMNS}
            rows={failed}
            rowKey={({ server }) => server}
          />
        </Notice>
      )}
      {view.seen > 0 && (
        <FoldList>
          <KeyTable title="keys.largest" columns={LARGE_KEY_COLUMNS} rows={view.largest} />
          <KeyTable {...hotKeysView(view)} />
        </FoldList>
      )}
      <Panel title={say('keys.families')} aside={t('familiesHint')}>
        {view.families.length === 0 ? (
          <p className="text-muted">
            {isRunning ? t('soon') : view.total === 0 && failed.length === 0 ? t('noKeys') : t('noneSeen')}
          </p>
        ) : (
          <KeyFamilies view={view} profileId={profileId} />
        )}
        {view.moreFamilies > 0 && (
          <p className="small mt-8">{say(viewText('keys.moreFamilies', { count: view.moreFamilies }))}</p>
        )}
      </Panel>
    </>
  );
}

interface KeyTableProps<Row> {
  readonly title: ViewTextKey;
  readonly columns: readonly NamedColumn<Row>[];
  readonly rows: readonly Row[];
  readonly note?: Text | null;
}

/** Single keys, each of which can be opened. Nothing where there are none. */
function KeyTable<Row extends Pick<LargeKey, 'key' | 'server'>>({
  title,
  columns,
  rows,
  note = null,
}: KeyTableProps<Row>) {
  const say = useViewWords();
  if (rows.length === 0) return note && <p className="small text-muted py-8">{say(note)}</p>;
  return (
    <Fold title={say(title)}>
      {note && <p className="small text-muted mb-8">{say(note)}</p>}
      <ViewTable
        title={title}
        columns={columns}
        rows={rows}
        rowKey={({ key, server }) => `${server} ${key.base64 ?? key.text}`}
        around={{ key: ({ key }, cell) => (key.base64 === null ? cell : <OpenKeyButton name={key} />) }}
      />
    </Fold>
  );
}
