// MongoDB on the Overview: its members, and how busy they are.

import { mongoFacts } from '../../../../shared/views/fleet.ts';
import { useWords } from '../../../words/words.ts';
import { ReplicaSetDiagram, type ReplicaSetDiagramProps } from '../../topology/ReplicaSetDiagram.tsx';
import { OverviewAreaPanel } from './OverviewAreaPanel.tsx';
import { LAG_CHART_MIN_SCALE_MS, MetricTrend, TREND_GRID_CLASSES } from './MetricTrend.tsx';
import en from '../en.json';
import { SplitSides } from '../../topology/SplitSides.tsx';

const COLOUR = 'var(--shard-3)';

export function MongoOverviewPanel(props: ReplicaSetDiagramProps) {
  const t = useWords(en);
  const { fleet } = props;
  const { voters = null, votersUp = null, oplogWindowMs = null, oplogFull, mode, version = '' } = fleet.mongo ?? {};
  const { lag, ops, cache } = mongoFacts(fleet);
  const isSet = mode === 'replica-set';
  const aside = [
    ...(isSet && voters !== null && votersUp !== null ? [t('mongo.votes', { up: votersUp, voters })] : []),
    oplogWindowMs === null
      ? version
      : t(oplogFull === false ? 'mongo.oplogGrows' : 'mongo.oplog', { window: oplogWindowMs }),
  ];
  return (
    <OverviewAreaPanel fleet={fleet} area="mongo" aside={aside.join(' · ')}>
      {fleet.mongo && (
        <>
          {/* Beside a cluster, whose shards are taller, the links take up the difference. */}
          <div className={fleet.redis?.mode === 'cluster' ? '@min-[1100px]/screen:[--link-length:76px]' : ''}>
            <SplitSides {...fleet.mongo} />
            <ReplicaSetDiagram {...props} />
          </div>
          <div className={TREND_GRID_CLASSES}>
            <MetricTrend
              fact={ops}
              screen="mongo"
              colour={COLOUR}
              line={{ chart: 'mongo-ops', figure: 'opsPerSecond' }}
            />
            {isSet && (
              <MetricTrend
                fact={lag}
                screen="lag"
                colour={COLOUR}
                line={{ chart: 'mongo-lag', figure: 'lagMs', scale: LAG_CHART_MIN_SCALE_MS }}
              />
            )}
            <MetricTrend fact={cache} screen="mongo" colour={COLOUR} />
          </div>
        </>
      )}
    </OverviewAreaPanel>
  );
}
