// Both databases on one axis of time, what destroyed data, and the way from a chosen time to its restore.

import { useState } from 'react';
import type { BackupSet } from '../../../../shared/model/backup.ts';
import type { Lane, Mark } from '../../../../shared/model/timeline.ts';
import { timeBefore } from '../../../../shared/timeline/marks.ts';
import { laneParts } from '../../../../shared/timeline/parts.ts';
import { Segmented } from '../../../components/Field.tsx';
import { HealthWord } from '../../../components/Health.tsx';
import { HelpLink } from '../../../components/HelpLink.tsx';
import { Disclosure, Panel } from '../../../components/Screen.tsx';
import { Skeleton } from '../../../components/States.tsx';
import { useViewWords } from '../../../views/view-words.ts';
import { useWords } from '../../../words/words.ts';
import { ChosenTime, type Chosen } from './ChosenTime.tsx';
import { ContinuousSwitch } from './ContinuousSwitch.tsx';
import { MarkList } from './MarkList.tsx';
import { TimelineChart } from './TimelineChart.tsx';
import { useTimeline } from './use-timeline.ts';
import en from './en.json';

const MINUTE_MS = 60_000;
const ZOOMS = { '5m': 5, '1h': 60, '6h': 360, '1d': 1440, '7d': 7 * 1440, '30d': 30 * 1440 } as const;
type Zoom = keyof typeof ZOOMS;

export function TimelinePanel({ sets }: { readonly sets: readonly BackupSet[] }) {
  const t = useWords(en);
  const say = useViewWords();
  const [view, setView] = useState<{ readonly zoom: Zoom; readonly toMs?: number }>({ zoom: '1h' });
  const [chosen, setChosen] = useState<Chosen | null>(null);
  const timeline = useTimeline(ZOOMS[view.zoom] * MINUTE_MS, view.toMs);
  /** Keeps the chosen time in sight, and follows the present wherever that does. */
  const show = (zoom: Zoom, atMs = Infinity): void => {
    const lengthMs = ZOOMS[zoom] * MINUTE_MS;
    setView(
      atMs > Date.now() - lengthMs * 0.9 ? { zoom } : { zoom, toMs: Math.max(1, Math.round(atMs + lengthMs / 2)) },
    );
  };
  const choose = (next: Chosen | null): void => {
    setChosen(next);
    if (next === null) show(view.zoom);
    else if (timeline && (next.atMs < timeline.fromMs || next.atMs > timeline.toMs)) show(view.zoom, next.atMs);
  };
  const lookBefore = (mark: Mark): void => choose({ atMs: mark.atMs, until: timeBefore(mark), mark });
  return (
    <Panel title={say('timeline.title')} aside={<HelpLink task="restore-to-a-moment" />}>
      <div className="stack gap-14">
        <div className="row flex-wrap justify-between gap-12">
          <ContinuousSwitch />
          <Segmented
            label={t('zoom')}
            value={view.zoom}
            onChange={(zoom) => show(zoom, chosen?.atMs)}
            choices={(Object.keys(ZOOMS) as Zoom[]).map((value) => ({ value, label: t(`zoom.${value}`) }))}
          />
        </div>
        {timeline === undefined && <Skeleton lines={3} />}
        {timeline?.lanes.length === 0 && <p className="text-muted">{say('coverage.none')}</p>}
        {timeline !== undefined && timeline.lanes.length > 0 && (
          <>
            <TimelineChart timeline={timeline} chosenMs={chosen?.atMs} onChoose={(atMs) => setChosen({ atMs })} />
            <MarkList timeline={timeline} onLook={lookBefore} />
            <Parts lanes={timeline.lanes} />
            <ChosenTime sets={sets} lanes={timeline.lanes} chosen={chosen} onChoose={choose} />
          </>
        )}
      </div>
    </Panel>
  );
}

/** What the bars draw, in words. */
function Parts({ lanes }: { readonly lanes: readonly Lane[] }) {
  const t = useWords(en);
  const say = useViewWords();
  return (
    <Disclosure summary={t('parts')}>
      <div className="flex flex-wrap gap-x-32 gap-y-8">
        {lanes.map((lane) => (
          <div key={lane.database} className="stack gap-4">
            <p className="font-semibold">{say(`timeline.${lane.database}`)}</p>
            <ul className="stack gap-4">
              {laneParts(lane).map(({ health, words }, index) => (
                <li key={index}>
                  <HealthWord health={health}>{say(words)}</HealthWord>
                </li>
              ))}
            </ul>
          </div>
        ))}
      </div>
    </Disclosure>
  );
}
