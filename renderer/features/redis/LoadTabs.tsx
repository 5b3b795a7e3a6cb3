// Slow commands and command statistics of all nodes: each one list, with what hurts most at its top.

import {
  COMMAND_STATS_COLUMNS,
  SLOWLOG_COLUMNS,
  ERROR_AND_LATENCY_COLUMNS,
  latencyMonitorOffNotes,
} from '../../../shared/views/redis/load.ts';
import { ButtonLink } from '../../components/Button.tsx';
import { Panel } from '../../components/Screen.tsx';
import { EmptyState } from '../../components/States.tsx';
import { href } from '../../route.ts';
import { call } from '../../rpc/connection.ts';
import { useShownProfileId } from '../../stores/profile-store.ts';
import { useViewWords } from '../../views/view-words.ts';
import { ViewTable } from '../../views/ViewTable.tsx';
import { useWords } from '../../words/words.ts';
import en from './en.json';
import { useAnswer } from '../../rpc/use-answer.ts';
import { MultiServerListPanel } from '../../views/MultiServerListPanel.tsx';

/** The commands that a large key makes slow. Their first argument is that key. */
const FIRST_KEY =
  /^(?:M?[GS]ET|DEL|DUMP|SORT|H(?!ELLO)\w+|L(?:RANGE|REM|INDEX|INSERT|POS|TRIM)|S(?:MEMBERS|SCAN|UNION|INTER|DIFF)|[XZ](?:RE[MV])?RANGE\w*|JSON\.[GS]ET) /i;

export function SlowLogTab() {
  const t = useWords(en);
  const profileId = useShownProfileId();
  const answer = useAnswer(profileId, (signal) => call('redis.slowLog', { profileId }, { signal }));
  return (
    <MultiServerListPanel
      answer={answer}
      title="load.slowLog"
      columns={SLOWLOG_COLUMNS}
      rowKey={({ id }) => id}
      actions={{
        title: t('actions'),
        of({ command, firstArgument }) {
          const pattern = FIRST_KEY.test(command) && firstArgument;
          return (
            pattern && (
              <ButtonLink kind="quiet" href={href('redis', undefined, { tab: 'keys', pattern })}>
                {t('openKey')}
              </ButtonLink>
            )
          );
        },
      }}
      none={<EmptyState title={t('noSlowTitle')} text={t('noSlowText')} />}
    />
  );
}

export function RedisCommandStatsTab() {
  const t = useWords(en);
  const say = useViewWords();
  const profileId = useShownProfileId();
  const answer = useAnswer(profileId, (signal) => call('redis.commands', { profileId }, { signal }));
  const { data } = answer;
  return (
    <>
      {data && (
        <Panel title={say('load.troubles')}>
          {data.troubles === null ? (
            <p className="text-muted">{say('load.troublesUnread')}</p>
          ) : data.troubles.length === 0 ? (
            <p className="text-muted">{say('load.noTroubles')}</p>
          ) : (
            <ViewTable
              title="load.troubles"
              columns={ERROR_AND_LATENCY_COLUMNS}
              rows={data.troubles}
              rowKey={({ id }) => id}
            />
          )}
          {latencyMonitorOffNotes(data).map((each) => (
            <p key={each.key} className="small mt-8">
              {say(each)}
            </p>
          ))}
        </Panel>
      )}
      <MultiServerListPanel
        answer={answer}
        title="load.commands"
        columns={COMMAND_STATS_COLUMNS}
        rowKey={({ command }) => command}
        none={<EmptyState title={t('noCommands')} />}
      />
    </>
  );
}
