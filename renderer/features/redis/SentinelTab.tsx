// The Sentinels side by side, live. While no server can be read they are asked by themselves: they may know why.

import { formatAddress } from '../../../shared/address.ts';
import type { SentinelGroup } from '../../../shared/sentinel.ts';
import {
  FAILOVER_CANDIDATE_COLUMNS,
  SENTINEL_COLUMNS,
  sentinelFacts,
  sentinelsView,
} from '../../../shared/views/redis/sentinels.ts';
import { Button, ButtonLink } from '../../components/Button.tsx';
import { NameValueList } from '../../components/MetricTile.tsx';
import { Panel } from '../../components/Screen.tsx';
import { EmptyState, ErrorState, Notice, Skeleton } from '../../components/States.tsx';
import { href } from '../../route.ts';
import { call } from '../../rpc/connection.ts';
import { useFleet, useShownProfileId } from '../../stores/profile-store.ts';
import { useViewWords } from '../../views/view-words.ts';
import { ViewCell, ViewTable } from '../../views/ViewTable.tsx';
import { sayWording, useWords } from '../../words/words.ts';
import en from './en.json';
import { useAnswer } from '../../rpc/use-answer.ts';

export function SentinelTab() {
  const group = useFleet(({ data }) => (data?.trouble.redis === null ? data.redis?.sentinel : undefined));
  return group === undefined ? <AskedSentinels /> : <Sentinels group={group} />;
}

function AskedSentinels() {
  const t = useWords(en);
  const profileId = useShownProfileId();
  const { data, error, isAsking, ask } = useAnswer(profileId, (signal) =>
    call('redis.sentinels', { profileId }, { signal }),
  );
  if (error) return <ErrorState error={error} onRetry={ask} />;
  if (data === undefined) return <Skeleton lines={6} height={18} />;
  return (
    <>
      <div>
        <Button kind="quiet" isPending={isAsking} onPress={ask}>
          {t('readAgain')}
        </Button>
      </div>
      <Sentinels group={data} />
    </>
  );
}

function Sentinels({ group }: { readonly group: SentinelGroup }) {
  const t = useWords(en);
  const say = useViewWords();
  const view = sentinelsView(group);
  const troubled = group.sentinels.filter(({ trouble }) => trouble !== null);
  return (
    <>
      <Panel
        title={t('sentinelsOf', { master: view.master })}
        aside={
          <span className="row flex-wrap gap-8">
            <ButtonLink href={href('runbooks', 'redis.sentinel-failover')}>{t('sentinelFailover')}</ButtonLink>
            <ButtonLink kind="quiet" href={href('runbooks', 'redis.sentinel-set')}>
              {t('sentinelSet')}
            </ButtonLink>
            <ButtonLink kind="quiet" href={href('runbooks', 'redis.sentinel-reset')}>
              {t('sentinelReset')}
            </ButtonLink>
          </span>
        }
      >
        <div className="max-w-[440px]">
          <NameValueList
            facts={sentinelFacts(view).map(({ title, missing, ...cell }) => [
              say(title),
              cell.value === null && missing ? say(missing) : <ViewCell key={title.key} cell={cell} />,
            ])}
          />
        </div>
      </Panel>
      {troubled.length > 0 && (
        <Notice health="attention" title={t('sentinelTroubles')}>
          <ul className="stack gap-4">
            {troubled.map((one) => (
              <li key={one.id}>
                {formatAddress(one)}: {sayWording(one.trouble!)}
              </li>
            ))}
          </ul>
        </Notice>
      )}
      <Panel title={say('sentinel.title')}>
        <ViewTable title="sentinel.title" columns={SENTINEL_COLUMNS} rows={view.sentinels} rowKey={({ id }) => id} />
      </Panel>
      <Panel title={say('sentinel.candidates')}>
        {view.replicas.length === 0 ? (
          <EmptyState title={say('ready.nobody')} />
        ) : (
          <ViewTable
            title="sentinel.candidates"
            columns={FAILOVER_CANDIDATE_COLUMNS}
            rows={view.replicas}
            rowKey={({ server }) => server}
          />
        )}
      </Panel>
    </>
  );
}
