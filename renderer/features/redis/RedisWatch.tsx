// Watches the commands of all primaries, or a channel. It starts only when it is asked to, and ends when it is left.

import { useEffect, useRef, useState } from 'react';
import { CHANNEL_KINDS, type RedisWatchState } from '../../../shared/contract/redis/watch.ts';
import { WATCH_LIMITS } from '../../../shared/model/data/watch-limits.ts';
import type { AppError } from '../../../shared/errors.ts';
import {
  WATCHED_LINE_COLUMNS,
  watchCost,
  watchSummary,
  watchTotals,
  watchWarnings,
  type Watched,
} from '../../../shared/views/redis/watch.ts';
import { Button } from '../../components/Button.tsx';
import { Code } from '../../components/Code.tsx';
import { SelectField, TextField } from '../../components/Field.tsx';
import { Panel } from '../../components/Screen.tsx';
import { ErrorNote, Notice } from '../../components/States.tsx';
import { watchEngineStream } from '../../rpc/connection.ts';
import { useViewWords } from '../../views/view-words.ts';
import { ViewTable } from '../../views/ViewTable.tsx';
import { useWords } from '../../words/words.ts';
import en from './en.json';
import { ShareBars } from '../../charts/ShareBars.tsx';
import { formatNumber } from '../../words/format.ts';

const SECONDS = [5, 10, 30, 60, 300];

interface Watch {
  readonly isRunning: boolean;
  readonly state?: RedisWatchState;
  readonly error?: AppError | undefined;
}

export function RedisWatch({ profileId, watched }: { readonly profileId: string; readonly watched: Watched }) {
  const t = useWords(en);
  const say = useViewWords();
  const isCommands = watched === 'commands';
  const [channel, setChannel] = useState('');
  // A pattern with a star also matches the channel of that very name.
  const [kind = channel.includes('*') ? 'pattern' : 'channel', setKind] = useState<(typeof CHANNEL_KINDS)[number]>();
  const [filter, setFilter] = useState('');
  const [seconds, setSeconds] = useState(isCommands ? 10 : 60);
  const [{ isRunning, state, error }, setWatch] = useState<Watch>({ isRunning: false });
  // Not a store's stream: that would open again, and so watch again, after a lost connection.
  const unwatch = useRef<() => void>(null);
  useEffect(() => () => unwatch.current?.(), []);
  const stop = (failure?: AppError): void => {
    unwatch.current?.();
    setWatch((before) => ({ ...before, isRunning: false, error: failure }));
  };
  const canStart = !isRunning && (isCommands || channel !== '');
  const start = (): void => {
    setWatch({ isRunning: true });
    unwatch.current = watchEngineStream(
      'redis.watch',
      { profileId, of: isCommands ? watched : kind, channel, filter, seconds },
      {
        onState(next) {
          setWatch({ isRunning: true, state: next });
          if (next.isOver) stop();
        },
        onEnd: stop,
      },
    );
  };
  const totals = state ? watchTotals(watched, { ...state, applications: [] }) : [];
  return (
    <>
      <Panel>
        <div
          className="flex flex-wrap gap-12 items-end"
          onKeyDownCapture={({ key, target }) =>
            key === 'Enter' && target instanceof HTMLInputElement && canStart && start()
          }
        >
          {!isCommands && (
            <>
              <div className="flex-[1_1_200px]">
                <TextField
                  code
                  autoFocus
                  label={t('watch.channel')}
                  value={channel}
                  onChange={setChannel}
                  placeholder={kind === 'pattern' ? 'orders:*' : 'orders'}
                />
              </div>
              <div className="w-170">
                <SelectField
                  label={t('watch.kind')}
                  value={kind}
                  onChange={(next) => setKind(next as typeof kind)}
                  choices={CHANNEL_KINDS.map((value) => ({ value, label: t(`watch.kind.${value}`) }))}
                />
              </div>
            </>
          )}
          <div className="flex-[1_1_200px]">
            <TextField
              code
              label={t(`watch.filter.${watched}`)}
              value={filter}
              onChange={setFilter}
              placeholder={isCommands ? 'hget cart:*' : ''}
            />
          </div>
          <div className="w-140">
            <SelectField
              label={t('watch.for')}
              value={String(seconds)}
              onChange={(next) => setSeconds(Number(next))}
              choices={SECONDS.filter((each) => !isCommands || each <= WATCH_LIMITS.seconds.commands).map((each) => ({
                value: String(each),
                label: t('watch.duration', { durationMs: each * 1000 }),
              }))}
            />
          </div>
          <Button kind="primary" isDisabled={!isRunning && !canStart} onPress={() => (isRunning ? stop() : start())}>
            {t(isRunning ? 'watch.stop' : 'watch.start')}
          </Button>
        </div>
        <p className="small mt-8">{say(watchCost(watched))}</p>
      </Panel>
      {error && <ErrorNote error={error} />}
      {state && (
        <>
          <p>{watchSummary(watched, state).map(say).join(' ')}</p>
          {watchWarnings(state)
            .map(say)
            .map((warning) => (
              <Notice key={warning} health="attention" title={warning} />
            ))}
          <div className="grid grid-cols-[repeat(auto-fit,minmax(320px,1fr))] gap-12 items-start">
            {state.senders.length > 0 && (
              <Panel title={say('watch.byApplication')}>
                <ShareBars
                  rows={state.senders}
                  rowKey={({ name }) => name}
                  amountOf={({ count }) => count}
                  format={(count) => formatNumber(count, 0)}
                  ownerOf={({ application }) => application || say('watch.others')}
                  isAside={({ application }) => application === ''}
                  labelOf={({ name }) => (name ? <Code>{name}</Code> : say('watch.others'))}
                />
              </Panel>
            )}
            {totals.map(({ title, columns, rows }) => (
              <Panel key={title} title={say(title)}>
                <ViewTable title={title} columns={columns} rows={rows} rowKey={({ name }) => name} />
              </Panel>
            ))}
          </div>
          {state.lines.length > 0 && (
            <Panel title={say(`watch.latest.${watched}`)}>
              <ViewTable
                title={`watch.latest.${watched}`}
                columns={WATCHED_LINE_COLUMNS[watched]}
                rows={[...state.lines].reverse()}
                rowKey={({ id }) => String(id)}
                around={{ text: ({ text }) => <Code className="whitespace-normal! wrap-anywhere">{text}</Code> }}
              />
            </Panel>
          )}
        </>
      )}
    </>
  );
}
