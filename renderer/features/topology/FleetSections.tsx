// The picture's parts: Redis, MongoDB, stores. A part that cannot be read says why and keeps its place.

import { Advice } from '../../components/advice/Advice.tsx';
import type { ReactNode } from 'react';
import type { FleetReadError, FleetState } from '../../../shared/model/fleet.ts';
import { isNotHealthy } from '../../../shared/model/health.ts';
import { HealthIcon } from '../../components/Health.tsx';
import { translateError, sayWording, useWords } from '../../words/words.ts';
import { Code } from '../../components/Code.tsx';
import { href } from '../../route.ts';
import { useStream } from '../../stores/use-stream.ts';
import { AppServerActions, AppServerCards } from './AppServerCards.tsx';
import { MemberCard, ReplicaSetDiagram } from './ReplicaSetDiagram.tsx';
import { DeferOffscreen } from '../../components/Screen.tsx';
import { SearchablePagedList } from '../../views/SearchablePagedList.tsx';
import { SplitSides } from './SplitSides.tsx';
import { lacksMajority, computeShardLayout, groupServersByHost, isSingleHostFleet } from './node-facts.ts';
import { ShardRows } from './ShardRows.tsx';
import { NodeCard } from './NodeCard.tsx';
import { SentinelCards } from './SentinelCards.tsx';
import { ServerCard } from './ServerCard.tsx';
import en from './en.json';

export type TopologyGrouping = 'shards' | 'hosts';

export interface FleetSectionsProps {
  readonly fleet: FleetState;
  readonly view: TopologyGrouping;
  readonly selected: string | undefined;
}

export function FleetSections({ fleet, view, selected }: FleetSectionsProps) {
  const t = useWords(en);
  const isPortEnough = isSingleHostFleet(fleet);
  const { redis, mongo, trouble } = fleet;
  const stores = (
    <Section title={t('stores')} trouble={trouble.backup}>
      <BackupStoreCards profileId={fleet.profile.id} />
    </Section>
  );
  const apps = Object.keys(fleet.appServers).length > 0 && (
    <Section title={t('apps')} aside={<AppServerActions servers={fleet.appServers} />} trouble={null}>
      <AppServerCards servers={fleet.appServers} />
    </Section>
  );
  if (view === 'hosts') {
    return (
      <>
        <ServersByHost fleet={fleet} selected={selected} />
        {apps}
        {stores}
      </>
    );
  }
  return (
    <>
      <Section title={redis?.mode === 'cluster' ? t('redisCluster') : t('redis')} trouble={trouble.redis}>
        {redis ? (
          <>
            <SplitSides {...redis} />
            <ShardRows fleet={fleet} selected={selected} isPortEnough={isPortEnough} />
            {redis.sentinel && <SentinelCards group={redis.sentinel} />}
          </>
        ) : (
          trouble.redis === null && <Absent kind={t('redis')} />
        )}
      </Section>
      <Section title={t('mongo')} aside={mongo && <SetWords fleet={fleet} />} trouble={trouble.mongo}>
        {mongo ? (
          <>
            <SplitSides {...mongo} />
            <ReplicaSetDiagram fleet={fleet} selected={selected} isPortEnough={isPortEnough} />
          </>
        ) : (
          trouble.mongo === null && <Absent kind={t('mongo')} />
        )}
      </Section>
      {apps}
      {stores}
    </>
  );
}

interface SectionProps {
  readonly title: string;
  readonly aside?: ReactNode;
  readonly trouble: FleetReadError | null;
  readonly children: ReactNode;
}

function Section({ title, aside, trouble, children }: SectionProps) {
  return (
    <section className="not-first:pt-16 not-first:border-t border-line" aria-label={title}>
      <div className="flex items-baseline gap-8 mb-10">
        <h2 className="text-body font-semibold">{title}</h2>
        {aside}
      </div>
      {trouble && (
        <p className="text-critical mb-10">
          <HealthIcon health="critical" /> {translateError(trouble).message}{' '}
          <Advice>{translateError(trouble).hint}</Advice>
        </p>
      )}
      {children}
    </section>
  );
}

function SetWords({ fleet }: { readonly fleet: FleetState }) {
  const t = useWords(en);
  const { mongo } = fleet;
  if (!mongo || mongo.mode === 'standalone') return null;
  const { voters, votersUp } = mongo;
  return (
    <span className="small">
      <strong className="font-semibold text-text">
        <bdi>{mongo.name}</bdi>
      </strong>
      {' · '}
      {mongo.term > 0 && (
        <>
          <bdi>{t('set.term', { term: String(mongo.term) })}</bdi>
          {' · '}
        </>
      )}
      {voters === null || votersUp === null
        ? t('set.votesUnknown')
        : t('set.majority', {
            majority: String(Math.floor(voters / 2) + 1),
            voters: String(voters),
            up: String(votersUp),
          })}
      {mongo.primary === null && <span className="text-critical"> · {t('set.noPrimary')}</span>}
    </span>
  );
}

function Absent({ kind }: { readonly kind: string }) {
  const t = useWords(en);
  return <p className="text-muted">{t('absent', { kind })}</p>;
}

export interface ServersByHostProps {
  readonly fleet: FleetState;
  readonly selected: string | undefined;
}

/** The same nodes by machine: what stands together falls together. */
export function ServersByHost({ fleet, selected }: ServersByHostProps) {
  const { shards } = computeShardLayout(fleet.redisNodes);
  const shardOf = new Map(
    shards.flatMap(({ index, primary, replicas }) => [primary, ...replicas].map(({ id }) => [id, index])),
  );
  return (
    <SearchablePagedList
      items={groupServersByHost(fleet)}
      namesOf={({ host, nodes }) => [host, ...nodes.map(({ id }) => id)].join(' ')}
      isUnwell={({ nodes, members }) => nodes.some(isNotHealthy) || members.some(isNotHealthy)}
      isSelected={({ nodes, members }) =>
        nodes.some(({ id }) => id === selected) || members.some(({ key }) => key === selected)
      }
    >
      {(part) => (
        <ul className="stack gap-18">
          {part.map(({ host, nodes, members }) => (
            <DeferOffscreen as="li" key={host} rows={part.length}>
              {() => (
                <>
                  <h2 className="small mb-7 font-medium">
                    <Code>{host}</Code>
                  </h2>
                  <div className="grid grid-cols-[repeat(auto-fill,minmax(200px,1fr))] gap-10">
                    {nodes.map((node) => (
                      <NodeCard
                        key={node.id}
                        node={node}
                        figures={fleet.redisFigures[node.id]}
                        isMajorityLost={lacksMajority(fleet.redis)}
                        shard={shardOf.get(node.id) ?? null}
                        isSelected={selected === node.id}
                        isPortEnough
                      />
                    ))}
                    {members.map((member) => (
                      <MemberCard
                        key={member.key}
                        member={member}
                        source={undefined}
                        figures={fleet.mongoFigures[member.key]}
                        isMajorityLost={lacksMajority(fleet.mongo)}
                        isSelected={selected === member.key}
                        isPortEnough
                      />
                    ))}
                  </div>
                </>
              )}
            </DeferOffscreen>
          ))}
        </ul>
      )}
    </SearchablePagedList>
  );
}

/** Where backup sets are kept: room, sets, and what is wrong with the place. */
export function BackupStoreCards({ profileId }: { readonly profileId: string }) {
  const t = useWords(en);
  const data = useStream('backups.watch', { profileId }, (stream) => stream.data);
  const stores = Object.values(data?.stores ?? {});
  if (data && stores.length === 0) return <p className="text-muted">{t('store.none')}</p>;
  return (
    <div className="grid grid-cols-[repeat(auto-fill,minmax(280px,1fr))] gap-10">
      {stores.map(({ id, place, freeBytes, trouble, unfinished }) => {
        const count = Object.values(data?.sets ?? {}).filter(({ store }) => store === id).length;
        const words = [
          t('store.sets', { count }),
          freeBytes === null ? null : t('store.free', { free: freeBytes }),
          unfinished.length > 0 ? t('store.unfinished', { count: unfinished.length }) : null,
        ].filter((word) => word !== null);
        return (
          <ServerCard key={id} href={href('backups')} health={trouble === null ? 'healthy' : 'critical'} name={place}>
            <span className="small wrap-anywhere">{trouble ? sayWording(trouble) : words.join(' · ')}</span>
          </ServerCard>
        );
      })}
    </div>
  );
}
