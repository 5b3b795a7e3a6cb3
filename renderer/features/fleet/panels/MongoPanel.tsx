// MongoDB on the Overview: its members, and how busy they are.

import { mongoFacts } from '../../../../shared/views/fleet.ts';
import { useWords } from '../../../words/words.ts';
import { MemberSet, type MemberSetProps } from '../../topology/MemberSet.tsx';
import { AreaPanel } from './AreaPanel.tsx';
import { LAG_SCALE_MS, Trend, TRENDS } from './Trend.tsx';
import en from '../en.json';

const COLOUR = 'var(--shard-3)';

export function MongoPanel(props: MemberSetProps) {
  const t = useWords(en);
  const { fleet } = props;
  const { voters = null, votersUp = null, oplogWindowMs = null, mode, version = '' } = fleet.mongo ?? {};
  const { lag, ops, cache } = mongoFacts(fleet);
  const isSet = mode === 'replica-set';
  const aside = [
    ...(isSet && voters !== null && votersUp !== null ? [t('mongo.votes', { up: votersUp, voters })] : []),
    oplogWindowMs === null ? version : t('mongo.oplog', { window: oplogWindowMs }),
  ];
  return (
    <AreaPanel fleet={fleet} area="mongo" aside={aside.join(' · ')}>
      {fleet.mongo && (
        <>
          {/* Beside a cluster, whose shards are taller, the links take up the difference. */}
          <div className={fleet.redis?.mode === 'cluster' ? '@min-[1100px]/screen:[--link-length:76px]' : ''}>
            <MemberSet {...props} />
          </div>
          <div className={TRENDS}>
            <Trend fact={ops} screen="mongo" colour={COLOUR} line={{ chart: 'mongo-ops', figure: 'opsPerSecond' }} />
            {isSet && (
              <Trend
                fact={lag}
                screen="lag"
                colour={COLOUR}
                line={{ chart: 'mongo-lag', figure: 'lagMs', scale: LAG_SCALE_MS }}
              />
            )}
            <Trend fact={cache} screen="mongo" colour={COLOUR} />
          </div>
        </>
      )}
    </AreaPanel>
  );
}
