// Charts of several figures under one cursor; on other screens, those of the time that their own charts do not reach.

import type { ReactNode } from 'react';
import type { RecordedEvents } from '../../../shared/contract/recorder.ts';
import type { RecordedFigure } from '../../../shared/readings/recorded.ts';
import { goTo } from '../../route.ts';
import { call } from '../../rpc/connection.ts';
import { useAnswer } from '../../rpc/use-answer.ts';
import { useNow } from '../../stores/now-store.ts';
import { useShownProfileId, useFleet } from '../../stores/profile-store.ts';
import { timeRangeRefreshKey, timeRangeToParams, resolveTimeRange, type AbsoluteTimeRange } from './range.ts';
import { RecordedChart, type RecordedChartProps } from './RecordedChart.tsx';
import { isStillInTopology } from '../../../shared/model/health.ts';
import { formatAddress, type Address } from '../../../shared/address.ts';
import { shardColour } from '../../charts/shard-colour.ts';

export interface RecordedChartsProps extends Pick<
  RecordedChartProps,
  'profileId' | 'span' | 'compareMs' | 'colourOf' | 'onZoom'
> {
  readonly figures: readonly RecordedFigure[];
  readonly told: RecordedEvents | undefined;
  readonly toolsOf?: (figure: RecordedFigure, place: number) => ReactNode;
}

export function RecordedCharts({ figures, told: reported, toolsOf, ...props }: RecordedChartsProps) {
  // What somebody did may be the cause of what the lines show.
  const marked = (reported?.events ?? []).filter(
    ({ health, area, runId }) =>
      health === 'critical' || health === 'attention' || area === 'operations' || runId !== undefined,
  );
  return (
    <div className="grid gap-14 grid-cols-[repeat(auto-fit,minmax(min(100%,340px),1fr))]">
      {figures.map((figure, place) => (
        <RecordedChart
          {...props}
          key={figure}
          figure={figure}
          tools={toolsOf?.(figure, place)}
          events={marked}
          gaps={reported?.gaps ?? []}
          sinceMs={reported?.sinceMs ?? null}
        />
      ))}
    </div>
  );
}

export interface RecentRecordedChartsProps {
  readonly figures: readonly RecordedFigure[];
  readonly lastMs: number;
  /** Server → the colour that it has elsewhere on that screen. */
  readonly colours: ReadonlyMap<string, string>;
}

/** The newest time of that length. Drawing over a chart leads to the recorder. */
export function RecentRecordedCharts({ figures, lastMs, colours }: RecentRecordedChartsProps) {
  const profileId = useShownProfileId();
  const servers = useChartServers();
  const colourOf = (subject: string): string => colours.get(subject) ?? servers.colourOf(subject);
  const span = resolveTimeRange({ lastMs }, useNow());
  const { fromMs, toMs } = span;
  const { data } = useAnswer(
    profileId,
    (signal) => call('recorder.events', { profileId, fromMs, toMs }, { signal }),
    useNow((ms) => timeRangeRefreshKey({ fromMs, toMs }, ms)),
  );
  const onZoom = (closer: AbsoluteTimeRange): void => goTo('recorder', undefined, timeRangeToParams(closer));
  return (
    <RecordedCharts
      profileId={profileId}
      span={span}
      figures={figures}
      colourOf={colourOf}
      onZoom={onZoom}
      told={data}
      compareMs={0}
    />
  );
}

// The servers of the connection on screen, and their colours.

/** A server has one colour in all charts, and no other server of its kind has the same as long as there are enough colours. */
export function useChartServers() {
  const nodes = useFleet(({ data }) => data?.redisNodes) ?? {};
  const members = useFleet(({ data }) => data?.mongoMembers) ?? {};
  const [redis, mongo] = [inOrder(nodes), inOrder(members)];
  return {
    colourOf(subject: string): string {
      const place = Math.max(...[redis, mongo].map((servers) => servers.findIndex(({ id }) => id === subject)));
      return shardColour(place >= 0 ? place : hashOf(subject));
    },
    servers: [...redis, ...mongo],
  };
}

function inOrder(rows: Readonly<Record<string, Address & { readonly presence: string }>>) {
  return Object.entries(rows)
    .filter(([, row]) => isStillInTopology(row))
    .map(([id, row]) => ({ id, name: formatAddress(row) }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** A collection, or a server that left: any colour, but always the same. */
function hashOf(text: string): number {
  let hash = 0;
  for (const character of text) hash = (hash * 31 + character.codePointAt(0)!) % 997;
  return hash;
}
