// A command line to any node, for looking. What may change a server is not sent from here: the runbook does that, with a plan and a record.

import { type KeyboardEvent, useEffect, useState } from 'react';
import { create } from 'zustand';
import type { CommandHelp, RedisCommandReply } from '../../../shared/contract/redis/insight.ts';
import type { AppError } from '../../../shared/errors.ts';
import { redisNodeRows } from '../../../shared/views/redis/nodes.ts';
import { Button, ButtonLink, CopyButton } from '../../components/Button.tsx';
import { Code, CodeBlock } from '../../components/Code.tsx';
import { SelectField, TextField } from '../../components/Field.tsx';
import { Panel } from '../../components/Screen.tsx';
import { ErrorNote } from '../../components/States.tsx';
import { href } from '../../route.ts';
import { call, toAppError } from '../../rpc/connection.ts';
import { useFleet, useShownProfileId } from '../../stores/profile-store.ts';
import { useWords } from '../../words/words.ts';
import { selectRedisDatabase, RedisDatabasePicker, useSelectedRedisDatabase } from './RedisDatabasePicker.tsx';
import en from './en.json';

interface Asked {
  readonly profileId: string;
  readonly command: string;
  readonly node: string;
  readonly database: number;
  /** Is undefined while the command is under way. */
  readonly answer?: RedisCommandReply;
  readonly error?: AppError;
}

const MAX_KEPT = 50;
/** The newest first. Kept while the window lives, and never on disk: a command may hold anything. */
const useHistory = create<readonly Asked[]>()(() => []);
const keep = (next: readonly Asked[]): void => useHistory.setState(next.slice(0, MAX_KEPT), true);

export function RedisCommandLineTab() {
  const t = useWords(en);
  const profileId = useShownProfileId();
  const database = useSelectedRedisDatabase();
  const [node, setNode] = useState('');
  const [command, setCommand] = useState('');
  /** How far back the arrow keys went; -1: not at all. */
  const [back, setBack] = useState(-1);
  const asked = useHistory().filter((each) => each.profileId === profileId);
  const send = (): void => {
    if (command.trim() === '') return;
    const one: Asked = { profileId, command, node, database };
    const settle = (more: Partial<Asked>): void =>
      keep(useHistory.getState().map((each) => (each === one ? { ...one, ...more } : each)));
    keep([one, ...useHistory.getState()]);
    setCommand('');
    setBack(-1);
    call('redis.ask', { profileId, node, database, command }).then(
      (answer) => {
        settle({ answer });
        // Every command has a connection of its own, so the page has to remember a SELECT.
        const selected = /^\s*select\s+["']?(\d+)["']?\s*$/i.exec(command)?.[1];
        if (selected !== undefined) selectRedisDatabase(profileId, Number(selected));
      },
      (error: unknown) => settle({ error: toAppError(error) }),
    );
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (!(event.target instanceof HTMLInputElement)) return; // the choice of a node has keys of its own
    if (event.key === 'Enter') return send();
    const step = event.key === 'ArrowUp' ? 1 : event.key === 'ArrowDown' ? -1 : 0;
    if (step === 0) return;
    event.preventDefault();
    const next = Math.min(asked.length - 1, Math.max(-1, back + step));
    if (next === back) return;
    setBack(next);
    setCommand(asked[next]?.command ?? '');
  };
  return (
    <>
      <RedisDatabasePicker />
      <Panel>
        <div
          className="grid grid-cols-[minmax(0,1fr)_minmax(180px,260px)_auto] gap-12 items-end"
          onKeyDownCapture={onKeyDown}
        >
          <TextField
            code
            autoFocus
            label={t('command')}
            value={command}
            onChange={setCommand}
            placeholder="TTL cart:118"
          />
          <NodeChoice node={node} onChange={setNode} />
          <Button kind="primary" onPress={send}>
            {t('send')}
          </Button>
        </div>
        <Help profileId={profileId} command={command} />
      </Panel>
      {asked.map((each, index) => (
        <Answer key={asked.length - index} asked={each} />
      ))}
    </>
  );
}

function NodeChoice({ node, onChange }: { readonly node: string; readonly onChange: (node: string) => void }) {
  const t = useWords(en);
  const servers = useFleet(({ data }) =>
    (data ? redisNodeRows(data).map(({ server, role }) => `${server} ${role}`) : []).join('\n'),
  );
  const choices = servers.split('\n').flatMap((line) => {
    const [value = '', description = ''] = line.split(' ');
    return value === '' ? [] : [{ value, label: value, description }];
  });
  return (
    <SelectField
      label={t('node')}
      value={node}
      onChange={onChange}
      choices={[{ value: '', label: t('nodeOfKey') }, ...choices]}
    />
  );
}

const REST_MS = 250;

/** What the server says about the command that is being typed. */
function Help({ profileId, command }: { readonly profileId: string; readonly command: string }) {
  const t = useWords(en);
  const name = /^\s*([\w.-]{1,60})/.exec(command)?.[1]?.toUpperCase() ?? '';
  const [help, setHelp] = useState<{ readonly name: string; readonly help: CommandHelp | null }>();
  useEffect(() => {
    if (name === '') return undefined;
    const timer = setTimeout(() => {
      call('redis.commandHelp', { profileId, name }).then(
        (found) => setHelp({ name, help: found }),
        () => undefined, // typing goes on without help
      );
    }, REST_MS);
    return () => clearTimeout(timer);
  }, [profileId, name]);
  const shown = help?.name === name ? help.help : null;
  return (
    <div className="small min-h-40 mt-8">
      {shown === null ? (
        t('commandHint')
      ) : (
        <>
          <Code className="whitespace-normal!">{shown.usage}</Code>
          <p dir="ltr">{[shown.summary, shown.complexity].filter(Boolean).join(' · ')}</p>
        </>
      )}
    </div>
  );
}

function Answer({ asked: { command, node, database, answer, error } }: { readonly asked: Asked }) {
  const t = useWords(en);
  const isRefused = error?.code === 'denied' && error.details?.['command'] !== undefined;
  return (
    <Panel
      title={<Code className="whitespace-normal! wrap-anywhere">{command}</Code>}
      aside={
        answer &&
        t('answered', {
          server: database === 0 ? answer.server : `${answer.server}/${database}`,
          tookMs: answer.tookMs,
        })
      }
    >
      {error && <ErrorNote error={error} />}
      {isRefused && (
        <div className="mt-8">
          <ButtonLink
            href={href('runbooks', 'redis.command', {
              command,
              database: String(database),
              ...(node !== '' && { node }),
            })}
          >
            {t('asRunbook')}
          </ButtonLink>
        </div>
      )}
      {answer && (
        <div className="stack gap-6">
          <div className="max-h-480 overflow-auto">
            <CodeBlock>{answer.text}</CodeBlock>
          </div>
          <div className="row justify-between small">
            <span>{answer.isCut && t('answerCut')}</span>
            <CopyButton kind="quiet" text={answer.text} />
          </div>
        </div>
      )}
      {!answer && !error && <p className="text-muted">…</p>}
    </Panel>
  );
}
