// One point in time: whether each database can be restored to it, the plan that does it, and a look at the data before that.

import { useState } from 'react';
import {
  msToClusterTime,
  clusterTimeToMs,
  parseClusterTime,
  type ClusterTime,
} from '../../../../shared/backups/moment.ts';
import { parseDateTime } from '../../../../shared/input/date-time.ts';
import type { BackupSet } from '../../../../shared/model/backup.ts';
import type { OplogCoverage, MongoRestorePoint } from '../../../../shared/model/coverage.ts';
import type { TimelineLane, TimelineMark } from '../../../../shared/model/timeline.ts';
import { describeRestorePoint } from '../../../../shared/views/coverage.ts';
import { ButtonLink } from '../../../components/Button.tsx';
import { TextField } from '../../../components/Field.tsx';
import { HealthLabel } from '../../../components/Health.tsx';
import { href } from '../../../route.ts';
import { call } from '../../../rpc/connection.ts';
import { useShownProfileId } from '../../../stores/profile-store.ts';
import { usePolledQuery } from '../../../stores/use-asked-again.ts';
import { useViewWords } from '../../../views/view-words.ts';
import { formatExactTime } from '../../../words/format.ts';
import { sayWording, useWords } from '../../../words/words.ts';
import { useOplogCoverage } from '../use-retention.ts';
import { PointInTimePreview } from './PointInTimePreview.tsx';
import en from './en.json';

/** Whoever asks for a time wants the values of that time. The plan says what is overwritten. */
const REPLACING = { redisConflict: 'replace' };

export interface SelectedRestoreTime {
  readonly atMs: number;
  /** Where it is just before a mark: that mark, and the time as exactly as it is known. */
  readonly mark?: TimelineMark;
  readonly until?: string;
  /** Where it was typed. */
  readonly typed?: string;
}

interface ChosenTimeProps {
  readonly sets: readonly BackupSet[];
  readonly lanes: readonly TimelineLane[];
  readonly chosen: SelectedRestoreTime | null;
  readonly onChoose: (chosen: SelectedRestoreTime | null) => void;
}

export function RestoreTimePanel({ sets, lanes, chosen, onChoose }: ChosenTimeProps) {
  const t = useWords(en);
  const [draft, setDraft] = useState('');
  const { fault } = parseDateTime(draft);
  const type = (typed: string): void => {
    const { value: atMs } = parseDateTime(typed);
    setDraft(atMs === undefined ? typed : '');
    onChoose(atMs === undefined ? null : { atMs, typed });
  };
  return (
    <div className="flex flex-wrap items-start gap-x-24 gap-y-10 pt-8 border-t border-line">
      <div className="basis-full *:flex-row *:flex-wrap *:items-center *:gap-x-12 [&_input]:w-220">
        <TextField
          type="datetime-local"
          label={t('ask')}
          help={t('askHelp')}
          value={chosen === null ? draft : (chosen.typed ?? localText(chosen.atMs))}
          onChange={type}
          error={!chosen && draft !== '' && fault && fault.kind !== 'date.form' ? sayWording(fault.cause) : undefined}
        />
      </div>
      {chosen !== null && <Answers sets={sets} lanes={lanes} chosen={chosen} />}
    </div>
  );
}

function Answers({
  sets,
  lanes,
  chosen,
}: Pick<ChosenTimeProps, 'sets' | 'lanes'> & { readonly chosen: SelectedRestoreTime }) {
  const t = useWords(en);
  const say = useViewWords();
  const [mongo, redis] = (['mongo', 'redis'] as const).map((name) => lanes.find(({ database }) => database === name));
  // Asked again only while the answer may still change.
  const coverage = useOplogCoverage(sets, String(Math.min(mongo?.spans.at(-1)?.toMs ?? 0, chosen.atMs + 1000)));
  const time = new Date(chosen.atMs).toISOString();
  const until = { mongo: chosen.until ?? time, redis: time };
  const moment = parseClusterTime(until.mongo).value ?? msToClusterTime(chosen.atMs);
  const { atMs, mark } = chosen;
  const profileId = useShownProfileId();
  const planned = usePolledQuery(
    redis ? profileId : null,
    `${atMs} ${Math.min(redis?.spans.at(-1)?.toMs ?? 0, atMs)}`,
    async (signal) => ({ atMs, set: (await call('backups.redisCoverage', { profileId, atMs }, { signal })).set }),
  );
  // A mark names its branch, and is a place in the stream also where times are not known.
  const ofMark = mark?.database === 'redis' && mark.restore !== null;
  const place = ofMark ? { redisStop: 'mark', ...(mark.branch && { redisBranch: mark.branch }) } : {};
  const ofRedis = { ...place, ...REPLACING };
  const isKnown = ofMark || planned?.atMs === atMs;
  const isCovered = {
    mongo: coverage !== undefined && describeRestorePoint(coverage, moment).point !== null,
    redis: ofMark || (isKnown && Boolean(planned?.set)),
  };
  const databases = lanes.map(({ database }) => database).filter((database) => isCovered[database]);
  const planOf = (parameters: Readonly<Record<string, string>>): string =>
    href('runbooks', 'backup.restore', parameters);
  return (
    <>
      <output className="stack flex-[1_1_320px] gap-8">
        {mongo && coverage && (
          <div className="row flex-wrap gap-x-16 gap-y-8">
            <span className="w-64 font-semibold">{say('timeline.mongo')}</span>
            <MongoAnswer coverage={coverage} moment={moment} />
          </div>
        )}
        {redis && isKnown && (
          <div className="row flex-wrap gap-x-16 gap-y-8">
            <span className="w-64 font-semibold">{say('timeline.redis')}</span>
            <HealthLabel health={isCovered.redis ? 'healthy' : 'attention'}>
              {t(isCovered.redis ? 'redis.yes' : 'redis.no')}
            </HealthLabel>
            {isCovered.redis && (
              <ButtonLink href={planOf({ what: 'redis', until: time, ...ofRedis })}>{t('redis.plan')}</ButtonLink>
            )}
            {databases.length > 1 && (
              <ButtonLink
                href={planOf({ what: 'all', mode: 'in-place', until: until.mongo, redisUntil: time, ...ofRedis })}
              >
                {t('planBoth')}
              </ButtonLink>
            )}
          </div>
        )}
      </output>
      {databases.length > 0 && (isKnown || !redis) && (
        <PointInTimePreview key={chosen.until ?? ''} databases={databases} until={until} mark={chosen.mark} />
      )}
    </>
  );
}

function MongoAnswer({ coverage, moment }: { readonly coverage: OplogCoverage; readonly moment: ClusterTime }) {
  const t = useWords(en);
  const say = useViewWords();
  const { words, point, near, isLater } = describeRestorePoint(coverage, moment);
  return (
    <>
      <HealthLabel health={point ? 'healthy' : 'attention'}>{say(words)}</HealthLabel>
      {point && (
        <PlanLink point={point} coverage={coverage}>
          {t('plan')}
        </PlanLink>
      )}
      {isLater && <ButtonLink href={href('runbooks', 'backup.oplog-slice')}>{t('saveSince')}</ButtonLink>}
      {near.map((other) => (
        <PlanLink key={`${other.branch} ${other.moment}`} point={other} coverage={coverage}>
          {other.moment === moment
            ? t('planBranch', { branch: other.branch })
            : t('near', { at: formatExactTime(clusterTimeToMs(other.moment)) })}
        </PlanLink>
      ))}
    </>
  );
}

interface PlanLinkProps {
  readonly point: MongoRestorePoint;
  readonly coverage: OplogCoverage;
  readonly children: string;
}

function PlanLink({ point: { moment, set, branch }, coverage, children }: PlanLinkProps) {
  const isSecond = moment === msToClusterTime(clusterTimeToMs(moment));
  const until = isSecond ? new Date(clusterTimeToMs(moment)).toISOString() : moment;
  const hasBranches = coverage.spans.some((span) => span.branch !== branch);
  const parameters = { set: set.id, what: 'mongo', until, ...(hasBranches && { branch }) };
  return <ButtonLink href={href('runbooks', 'backup.restore', parameters)}>{children}</ButtonLink>;
}

/** Formats a time for a `datetime-local` input. */
function localText(atMs: number): string {
  return new Date(atMs - new Date(atMs).getTimezoneOffset() * 60_000).toISOString().slice(0, 19);
}
