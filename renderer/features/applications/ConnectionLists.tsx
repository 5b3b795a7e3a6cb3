// The connections behind the map, for whoever has to find or end a single one.

import type { ReactNode } from 'react';
import { CONNECTION_POOL_COLUMNS } from '../../../shared/views/mongo/insight.ts';
import { CLIENT_COLUMNS } from '../../../shared/views/redis/load.ts';
import { ButtonLink } from '../../components/Button.tsx';
import { EmptyState } from '../../components/States.tsx';
import { href } from '../../route.ts';
import { call } from '../../rpc/connection.ts';
import { useAnswer } from '../../rpc/use-answer.ts';
import { useShownProfileId } from '../../stores/profile-store.ts';
import { MultiServerListPanel } from '../../views/MultiServerListPanel.tsx';
import { useViewWords } from '../../views/view-words.ts';
import { useWords } from '../../words/words.ts';
import en from './en.json';

export function RedisConnectionList({ aside }: { readonly aside: ReactNode }) {
  const t = useWords(en);
  const profileId = useShownProfileId();
  const answer = useAnswer(profileId, (signal) => call('redis.clients', { profileId }, { signal }));
  return (
    <MultiServerListPanel
      fill={false}
      aside={aside}
      answer={answer}
      title="load.clients"
      columns={CLIENT_COLUMNS}
      rowKey={({ id, nodeId }) => `${nodeId} ${id}`}
      none={<EmptyState title={t('noClients')} />}
      actions={{
        title: t('actions'),
        // Nobody is helped by cutting off a node from its primary.
        of: ({ id, nodeId, kind }) =>
          !['replica', 'primary', 'marsad'].includes(kind) && (
            <ButtonLink kind="quiet" href={href('runbooks', 'redis.disconnect-client', { node: nodeId, client: id })}>
              {t('disconnect')}
            </ButtonLink>
          ),
      }}
    />
  );
}

export function MongoConnectionList({ aside }: { readonly aside: ReactNode }) {
  const t = useWords(en);
  const say = useViewWords();
  const profileId = useShownProfileId();
  const pools = useAnswer(profileId, (signal) => call('mongo.pools', { profileId }, { signal }));
  return (
    <>
      <MultiServerListPanel
        fill={false}
        aside={aside}
        answer={pools}
        title="mongo.pools"
        columns={CONNECTION_POOL_COLUMNS}
        rowKey={({ id }) => id}
        none={<EmptyState title={t('noClients')} />}
      />
      <p className="small">{say('mongo.poolsUntold')}</p>
    </>
  );
}
