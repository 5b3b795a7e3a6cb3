// What happened, newest first: failovers, nodes that came and went, sets, runs.

import { memo, useState } from 'react';
import type { FleetState } from '../../../shared/model/fleet.ts';
import type { FleetSubsystem, FleetEvent } from '../../../shared/model/health.ts';
import { isJsonEqual } from '../../../shared/wire/same.ts';
import { HealthIcon } from '../../components/Health.tsx';
import { Panel, Scrollable } from '../../components/Screen.tsx';
import { SegmentedControl } from '../../components/Field.tsx';
import { formatTimeOrDateTime } from '../../words/format.ts';
import { sayText, useWords } from '../../words/words.ts';
import { useToday } from '../../stores/now-store.ts';
import { href } from '../../route.ts';
import { useTextWithRunbookTitle, useRunbooks, textWithRunbookTitle } from '../../stores/runbooks-store.ts';
import { SearchablePagedList } from '../../views/SearchablePagedList.tsx';
import { timeRangeAround, recorderHref } from '../recorder/range.ts';
import { mergeSlotMigrationEvents } from './event-lines.ts';
import en from './en.json';
import styles from './FleetEventList.module.css';

type Filter = FleetSubsystem | 'all';
const FILTERS: readonly Filter[] = ['all', 'redis', 'mongo', 'backup'];

export const FleetEventList = memo(function EventList({ events }: { readonly events: FleetState['events'] }) {
  const t = useWords(en);
  const today = useToday();
  const { runbooks } = useRunbooks();
  const [filter, setFilter] = useState<Filter>('all');
  const shown = mergeSlotMigrationEvents(Object.values(events)).filter(
    ({ area }) => filter === 'all' || area === filter,
  );
  const choices = FILTERS.map((value) => ({ value, label: t(`events.${value}`) }));
  return (
    <Panel
      title={t('events.title')}
      className={styles.panel}
      aside={<SegmentedControl label={t('events.filter')} value={filter} onChange={setFilter} choices={choices} />}
    >
      {shown.length === 0 && (
        <>
          <p>{filter === 'all' ? t('events.none') : t('events.noneOfArea')}</p>
          <p className="text-muted">{t('events.noneText')}</p>
        </>
      )}
      {shown.length > 0 && (
        <Scrollable label={t('events.title')} className={styles.list}>
          <SearchablePagedList
            key={filter}
            items={shown}
            namesOf={({ title }) => sayText(textWithRunbookTitle(title, runbooks))}
          >
            {(part) => (
              <ol key={today}>
                {part.map((event) => (
                  <Line key={event.id} event={event} />
                ))}
              </ol>
            )}
          </SearchablePagedList>
        </Scrollable>
      )}
    </Panel>
  );
});

/** Only the line of a migration under way is drawn again. */
const Line = memo(function Line({ event }: { readonly event: FleetEvent }) {
  const t = useWords(en);
  const { atMs, health, runId } = event;
  const title = useTextWithRunbookTitle(event.title);
  return (
    <li className={styles.event}>
      <a className={`${styles.time} hover:underline`} href={recorderHref(timeRangeAround(atMs))} title={t('lookBack')}>
        <time dir="ltr" dateTime={new Date(atMs).toISOString()}>
          {formatTimeOrDateTime(atMs)}
        </time>
      </a>
      <HealthIcon health={health} />
      <span className={styles.words}>{sayText(title)}</span>
      {runId !== undefined && (
        <a className={styles.link} href={href('runs', runId)}>
          {t('events.run')}
        </a>
      )}
    </li>
  );
}, isJsonEqual);
