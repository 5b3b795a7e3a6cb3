// What keeps Redis busy: its slow log by application, the time that each command takes, and the errors of all nodes.

import {
  COMMAND_STATS_COLUMNS,
  SLOWLOG_COLUMNS,
  commandTimeValue,
  groupSlowCommands,
  ERROR_AND_LATENCY_COLUMNS,
  latencyMonitorOffNotes,
} from '../../../shared/views/redis/load.ts';
import { ButtonLink } from '../../components/Button.tsx';
import { LayoutColumn, LayoutColumns, Panel } from '../../components/Screen.tsx';
import { EmptyState } from '../../components/States.tsx';
import { href } from '../../route.ts';
import { call } from '../../rpc/connection.ts';
import { useShownProfileId } from '../../stores/profile-store.ts';
import { useViewWords } from '../../views/view-words.ts';
import { ViewTable } from '../../views/ViewTable.tsx';
import { useWords } from '../../words/words.ts';
import en from './en.json';
import { useAnswer, type Answer } from '../../rpc/use-answer.ts';
import { MultiServerListPanel } from '../../views/MultiServerListPanel.tsx';
import type { CommandStatsList, SlowCommand } from '../../../shared/contract/redis/insight.ts';
import { formatCellValue } from '../../../shared/views/view.ts';
import { ShareBars } from '../../charts/ShareBars.tsx';
import { Code } from '../../components/Code.tsx';
import { formatLocalisedDuration, formatTimeOrDateTime } from '../../words/format.ts';

/** The commands that a large key makes slow. Their first argument is that key. */
const FIRST_KEY =
  /^(?:M?[GS]ET|DEL|DUMP|SORT|H(?!ELLO)\w+|L(?:RANGE|REM|INDEX|INSERT|POS|TRIM)|S(?:MEMBERS|SCAN|UNION|INTER|DIFF)|[XZ](?:RE[MV])?RANGE\w*|JSON\.[GS]ET) /i;

export function CommandsTab() {
  const profileId = useShownProfileId();
  const stats = useAnswer(profileId, (signal) => call('redis.commands', { profileId }, { signal }));
  return (
    <LayoutColumns className="grid-cols-2 items-start @max-[900px]/screen:grid-cols-1">
      <LayoutColumn>
        <SlowLog />
        {stats.data && <ErrorsAndSpikes stats={stats.data} />}
      </LayoutColumn>
      <LayoutColumn>
        <TimeByCommand answer={stats} />
      </LayoutColumn>
    </LayoutColumns>
  );
}

function SlowLog() {
  const t = useWords(en);
  const profileId = useShownProfileId();
  const answer = useAnswer(profileId, (signal) => call('redis.slowLog', { profileId }, { signal }));
  const openKey = ({ command, firstArgument }: SlowCommand) =>
    FIRST_KEY.test(command) && (
      <ButtonLink kind="quiet" href={href('redis', undefined, { tab: 'keys', pattern: firstArgument })}>
        {t('openKey')}
      </ButtonLink>
    );
  return (
    <MultiServerListPanel
      fill={false}
      answer={answer}
      title="load.slowLog"
      columns={SLOWLOG_COLUMNS.filter(({ id }) => id !== 'server')}
      rowKey={({ id }) => id}
      around={{
        command: ({ command }) => <Code className="wrap-anywhere whitespace-normal!">{command}</Code>,
        client: ({ server }, cell) => (
          <>
            {cell}
            <p className="small">{t('slow.on', { server })}</p>
          </>
        ),
      }}
      chart={(rows) => (
        <ShareBars
          rows={groupSlowCommands(rows)}
          rowKey={({ id }) => id}
          amountOf={({ totalMs }) => totalMs}
          format={formatLocalisedDuration}
          ownerOf={({ application, slowest }) => (slowest.isOfTools ? t('sender.tools') : application)}
          isAside={({ slowest }) => slowest.isOfTools}
          labelOf={({ slowest }) => <Code className="line-clamp-2 whitespace-normal!">{slowest.command}</Code>}
          detailOf={({ count, slowest: { tookMs, server, atMs } }) =>
            t('slow.detail', { count, tookMs, server, when: formatTimeOrDateTime(atMs) })
          }
          actionsOf={({ slowest }) => openKey(slowest)}
        />
      )}
      none={<EmptyState title={t('noSlowTitle')} text={t('noSlowText')} />}
    />
  );
}

function TimeByCommand({ answer }: { readonly answer: Answer<CommandStatsList> }) {
  const t = useWords(en);
  const say = useViewWords();
  const time = (ms: number): string => formatCellValue({ value: commandTimeValue(ms), as: 'ms' }, say);
  return (
    <MultiServerListPanel
      fill={false}
      answer={answer}
      title="load.commands"
      aside={
        <ButtonLink kind="quiet" href={href('redis', undefined, { tab: 'ask', watch: 'commands' })}>
          {t('whoSends')}
        </ButtonLink>
      }
      columns={COMMAND_STATS_COLUMNS.filter(({ id }) => !['sender', 'share', 'meanMs'].includes(id))}
      rowKey={({ command }) => command}
      chart={(rows) => (
        <ShareBars
          rows={rows}
          rowKey={({ command }) => command}
          amountOf={({ totalMs }) => totalMs}
          format={time}
          ownerOf={({ sender }) => t(`sender.${sender}`)}
          isAside={({ sender }) => sender !== 'applications'}
          labelOf={({ command }) => <Code>{command}</Code>}
          detailOf={({ calls, meanMs, failed, rejected }) =>
            t(failed + rejected > 0 ? 'stats.failed' : 'stats.detail', {
              calls,
              mean: time(meanMs),
              failed: failed + rejected,
            })
          }
          most={4}
        />
      )}
      none={<EmptyState title={t('noCommands')} />}
    />
  );
}

function ErrorsAndSpikes({ stats }: { readonly stats: CommandStatsList }) {
  const say = useViewWords();
  const { troubles } = stats;
  const hasFigures = (id: string): boolean => troubles!.some((row) => row[id as keyof typeof row] !== null);
  return (
    <Panel title={say('load.troubles')}>
      {troubles === null || troubles.length === 0 ? (
        <p className="text-muted">{say(troubles ? 'load.noTroubles' : 'load.troublesUnread')}</p>
      ) : (
        <ViewTable
          title="load.troubles"
          columns={ERROR_AND_LATENCY_COLUMNS.filter(({ id }) => id !== 'kind' && hasFigures(id))}
          rows={troubles}
          rowKey={({ id }) => id}
        />
      )}
      {latencyMonitorOffNotes(stats).map((each) => (
        <p key={each.key} className="small mt-8">
          {say(each)}
        </p>
      ))}
    </Panel>
  );
}
