// Who answers an application by its read preference, and what one failure more would stop.

import { READ_PREFERENCE_COLUMNS, MEMBER_FAILURE_COLUMNS } from '../../../shared/views/mongo/insight.ts';
import { RelativeTime } from '../../components/RelativeTime.tsx';
import { Button, ButtonLink } from '../../components/Button.tsx';
import { Code } from '../../components/Code.tsx';
import { Panel } from '../../components/Screen.tsx';
import { ErrorState, Skeleton } from '../../components/States.tsx';
import { href } from '../../route.ts';
import { call } from '../../rpc/connection.ts';
import { useAnswer } from '../../rpc/use-answer.ts';
import { useShownProfileId } from '../../stores/profile-store.ts';
import { useViewWords } from '../../views/view-words.ts';
import { ViewTable } from '../../views/ViewTable.tsx';
import common from '../../words/en.json';
import { useWords } from '../../words/words.ts';
import en from './en.json';

export function ReadPreferencePanels() {
  const t = useWords(en);
  const tc = useWords(common);
  const say = useViewWords();
  const profileId = useShownProfileId();
  const { data, error, isAsking, ask } = useAnswer(profileId, (signal) =>
    call('mongo.readTest', { profileId }, { signal }),
  );
  return (
    <>
      <Panel
        title={say('mongo.reads')}
        aside={
          <span className="row gap-10">
            {data && <RelativeTime atMs={data.atMs} />}
            <Button kind="quiet" isPending={isAsking} onPress={ask}>
              {tc('list.readAgain')}
            </Button>
            <ButtonLink href={href('runbooks', 'mongo.measure-writes')}>{t('measureWrites')}</ButtonLink>
          </span>
        }
      >
        {error ? (
          <ErrorState error={error} onRetry={ask} />
        ) : data === undefined ? (
          <Skeleton lines={5} height={18} />
        ) : (
          <ViewTable
            title="mongo.reads"
            columns={READ_PREFERENCE_COLUMNS}
            rows={data.ways}
            rowKey={({ way }) => way}
            around={{ way: ({ way }) => <Code>{way}</Code> }}
          />
        )}
      </Panel>
      {data && data.without.length > 0 && (
        <Panel title={say('mongo.without')}>
          <ViewTable
            title="mongo.without"
            columns={MEMBER_FAILURE_COLUMNS}
            rows={data.without}
            rowKey={({ server }) => server}
          />
        </Panel>
      )}
    </>
  );
}
