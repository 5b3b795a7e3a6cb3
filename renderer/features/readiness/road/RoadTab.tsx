// The road from one machine to a replica set and a cluster: what comes next, and every station with the reading behind it. It reads when it is
// opened and when somebody asks: the road changes by runs, and whoever comes back from one opens it anew.

import { useReducer } from 'react';
import type { RoadToClusterProgress, RoadMilestone } from '../../../../shared/model/readiness/road.ts';
import { RelativeTime } from '../../../components/RelativeTime.tsx';
import { Button, ButtonLink, CopyButton } from '../../../components/Button.tsx';
import { HelpLink } from '../../../components/HelpLink.tsx';
import { Panel, ScreenHeader } from '../../../components/Screen.tsx';
import { ErrorState, Notice, Skeleton } from '../../../components/States.tsx';
import { RunbookStepRow, type StepDisplayStatus } from '../../../components/RunbookStepRow.tsx';
import { href } from '../../../route.ts';
import { call } from '../../../rpc/connection.ts';
import { useAnswer } from '../../../rpc/use-answer.ts';
import { useSelectedProfileRow, useShownProfileId } from '../../../stores/profile-store.ts';
import { sayWording, useWords } from '../../../words/words.ts';
import { openProfileEditor } from '../../profiles/use-chosen-profile.ts';
import { RoadScoreComparison, ShopVisitorImpact } from './Witnesses.tsx';
import { adviceHref } from '../../runbooks/plan-address.ts';
import en from './en.json';
import { CLASS_LAB_PROFILE } from '../../../../shared/model/places/class-lab-profile.ts';

const SIGNS: Readonly<Record<RoadMilestone['state'], StepDisplayStatus>> = {
  done: 'done',
  open: 'pending',
  unknown: 'unknown',
  'not-used': 'skipped',
};

/** The stations at which requests wait. */
const PAUSING: readonly string[] = ['set', 'cluster'];

export function RoadTab() {
  const t = useWords(en);
  const profileId = useShownProfileId();
  const [presses, press] = useReducer((count: number) => count + 1, 0);
  const read = (signal: AbortSignal) => call('road.read', { profileId }, { signal });
  const { data: road, error, isAsking } = useAnswer(profileId, read, String(presses));
  const asText = ({ stations }: RoadToClusterProgress): string =>
    stations
      .map(({ title, state, seen }) => `${sayWording(title)} (${t(`state.${state}`)}): ${sayWording(seen)}`)
      .join('\n');
  return (
    <>
      <ScreenHeader
        title={t('title')}
        subtitle={t('subtitle')}
        actions={
          <>
            <HelpLink task="road-to-a-cluster" />
            {road && <CopyButton text={asText(road)} />}
            <Button isPending={isAsking} onPress={press}>
              {t('read')}
            </Button>
          </>
        }
      />
      {road && !error ? (
        <div className="grid grid-cols-[minmax(0,3fr)_minmax(280px,2fr)] items-start gap-14">
          <Stations road={road} />
          <div className="stack gap-14">
            <Next road={road} />
            <WithoutNginx road={road} />
            <RoadScoreComparison profileId={profileId} road={road} />
            {profileId === CLASS_LAB_PROFILE ? (
              <ShopVisitorImpact />
            ) : (
              <Panel title={t('practise')}>
                <div className="stack items-start gap-8">
                  <p className="text-muted">{t('practise.text')}</p>
                  <ButtonLink href={href('school', undefined, { tab: 'lab' })}>{t('practise.open')}</ButtonLink>
                </div>
              </Panel>
            )}
          </div>
        </div>
      ) : (
        <Panel fill>{error ? <ErrorState error={error} onRetry={press} /> : <Skeleton lines={9} height={40} />}</Panel>
      )}
    </>
  );
}

function Next({ road: { stations, next, unfinishedRunId } }: { readonly road: RoadToClusterProgress }) {
  const t = useWords(en);
  const row = useSelectedProfileRow();
  const station = stations.find(({ id }) => id === next);
  if (unfinishedRunId !== null)
    return (
      <Panel title={t('next')}>
        <div className="stack items-start gap-8">
          <p>{t('unfinished')}</p>
          <ButtonLink kind="primary" href={href('runs', unfinishedRunId)}>
            {t('unfinished.open')}
          </ButtonLink>
        </div>
      </Panel>
    );
  if (station === undefined)
    return (
      <Notice health="healthy" title={t('arrived')}>
        {t('arrived.text')}
      </Notice>
    );
  const { title, seen, felt, offer } = station;
  return (
    <Panel title={t('next')}>
      <div className="stack items-start gap-8">
        <p className="font-semibold">{sayWording(title)}</p>
        {offer === null && <p>{sayWording(seen)}</p>}
        <p className="text-muted">{sayWording(felt)}</p>
        {offer !== null && (
          <ButtonLink kind="primary" href={adviceHref(offer)}>
            {t('plan')}
          </ButtonLink>
        )}
        {offer === null && next === 'nginx' && row?.fromLab === false && (
          <Button kind="primary" aria-haspopup="dialog" onPress={() => openProfileEditor(row.profile)}>
            {t('edit')}
          </Button>
        )}
      </div>
    </Panel>
  );
}

/** The databases can go on without the stations of the application, at the price of an outage. */
function WithoutNginx({ road: { stations, next, unfinishedRunId } }: { readonly road: RoadToClusterProgress }) {
  const t = useWords(en);
  const station = stations.find(({ id, offer }) => offer !== null && id !== 'apps' && id !== 'clients');
  if (next !== 'nginx' || unfinishedRunId !== null || !station?.offer) return null;
  return (
    <Panel title={t('without')}>
      <div className="stack items-start gap-8">
        <p className="text-muted">{t('without.text')}</p>
        <ButtonLink href={adviceHref(station.offer)}>{sayWording(station.title)}…</ButtonLink>
      </div>
    </Panel>
  );
}

function Stations({ road: { stations, next, atMs } }: { readonly road: RoadToClusterProgress }) {
  const t = useWords(en);
  const counted = stations.filter(({ state }) => state !== 'not-used');
  const done = counted.filter(({ state }) => state === 'done').length;
  return (
    <Panel title={t('reached', { done, all: counted.length })} aside={<RelativeTime atMs={atMs} />}>
      <ol aria-label={t('stations')} className="[&>li:last-child]:border-b-0">
        {stations.map(({ id, state, title, seen }) => (
          <RunbookStepRow
            key={id}
            sign={id === next && state === 'open' ? 'waiting' : SIGNS[state]}
            title={sayWording(title)}
            detail={sayWording(seen)}
            kind={t(PAUSING.includes(id) ? 'kind.pause' : 'kind.none')}
            word={t(id === next && state === 'open' ? 'next' : `state.${state}`)}
          />
        ))}
      </ol>
    </Panel>
  );
}
