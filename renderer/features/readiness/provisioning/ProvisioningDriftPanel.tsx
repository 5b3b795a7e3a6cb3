// The kit beside what is running. Servers that differ in the same way share a table; a gap leads to the plan of its runbook.

import { useState } from 'react';
import {
  countComparedSettings,
  type ComparedConfigSetting,
  type ServerConfigComparison,
  type ProvisioningInputs,
} from '../../../../shared/model/readiness/provisioning.ts';
import { RelativeTime } from '../../../components/RelativeTime.tsx';
import { Button, CopyButton } from '../../../components/Button.tsx';
import { Code } from '../../../components/Code.tsx';
import { DataTable } from '../../../components/DataTable.tsx';
import { CheckboxField } from '../../../components/Field.tsx';
import { HealthLabel } from '../../../components/Health.tsx';
import { Panel } from '../../../components/Screen.tsx';
import { ErrorState, Notice, Skeleton } from '../../../components/States.tsx';
import { adviceHref } from '../../runbooks/plan-address.ts';
import { call } from '../../../rpc/connection.ts';
import { useAnswer } from '../../../rpc/use-answer.ts';
import { useRunbook } from '../../../stores/runbooks-store.ts';
import { sayText, sayWording, useWords } from '../../../words/words.ts';
import en from './en.json';

const HEALTH = { differs: 'attention', unknown: 'unknown', same: 'healthy' } as const;

export function ProvisioningDriftPanel({
  profileId,
  answers,
}: {
  readonly profileId: string;
  readonly answers: ProvisioningInputs;
}) {
  const t = useWords(en);
  const [showsAll, setShowsAll] = useState(false);
  const { data, error, isAsking, ask } = useAnswer(JSON.stringify([profileId, answers]), (signal) =>
    call('provision.compare', { profileId, answers }, { signal }),
  );
  if (error) return <ErrorState error={error} onRetry={ask} />;
  if (data === undefined) return <Skeleton lines={6} height={22} />;
  const counts = countComparedSettings(data.servers);
  const asText = data.servers.flatMap(({ kind, server, lines }) =>
    lines.map((line) =>
      [kind, server, t(`state.${line.state}`), line.setting, line.wanted, line.running, line.remedy?.runbookId].join(
        '\t',
      ),
    ),
  );
  const shown = data.servers
    .map((server) => ({ ...server, lines: server.lines.filter(({ state }) => showsAll || state !== 'same') }))
    .filter(({ lines }) => lines.length > 0);
  return (
    <>
      <Notice
        health={counts.differs > 0 ? 'attention' : counts.same > 0 ? 'healthy' : 'unknown'}
        title={t('compare.result', counts)}
        action={
          <div className="row flex-wrap gap-10">
            <CheckboxField label={t('compare.all')} isSelected={showsAll} onChange={setShowsAll} />
            <CopyButton text={asText.join('\n')} />
            <Button onPress={ask} isPending={isAsking}>
              {t('compare.again')}
            </Button>
          </div>
        }
      >
        {t('compare.read')} <RelativeTime atMs={data.atMs} />
      </Notice>
      {alike(shown).map((servers) => (
        <ServerLines key={`${servers[0]!.kind} ${servers[0]!.server} ${servers[0]!.file}`} servers={servers} />
      ))}
    </>
  );
}

function alike(servers: readonly ServerConfigComparison[]): readonly (readonly ServerConfigComparison[])[] {
  const groups = new Map<string, readonly ServerConfigComparison[]>();
  for (const server of servers) {
    const key = JSON.stringify([server.kind, server.lines]);
    groups.set(key, [...(groups.get(key) ?? []), server]);
  }
  return [...groups.values()];
}

function ServerLines({ servers }: { readonly servers: readonly ServerConfigComparison[] }) {
  const t = useWords(en);
  const { kind, file, lines } = servers[0]!;
  const names = servers.map(({ server }) => server).filter((name) => name !== '');
  const value = (words: string | null) => (
    <code dir="ltr" className="whitespace-normal wrap-anywhere">
      {words === null ? '?' : words || '–'}
    </code>
  );
  return (
    <Panel
      title={
        <span className="row flex-wrap gap-x-10">
          {t(`kind.${kind}`)}
          {names.map((name) => (
            <Code key={name} className="font-normal">
              {name}
            </Code>
          ))}
        </span>
      }
      aside={servers.length === 1 ? <Code>{file}</Code> : undefined}
    >
      <DataTable
        caption={[t(`kind.${kind}`), ...names].join(' ')}
        rows={lines}
        rowKey={({ setting }) => setting}
        columns={[
          {
            id: 'setting',
            header: t('column.setting'),
            isRowHeader: true,
            width: '25%',
            cell: ({ setting }) => value(setting),
          },
          { id: 'wanted', header: t('column.wanted'), width: '16%', cell: ({ wanted }) => value(wanted) },
          { id: 'running', header: t('column.running'), width: '16%', cell: ({ running }) => value(running) },
          {
            id: 'state',
            header: t('column.state'),
            width: '12%',
            cell: ({ state }) => <HealthLabel health={HEALTH[state]}>{t(`state.${state}`)}</HealthLabel>,
          },
          {
            id: 'next',
            header: t('column.next'),
            cell: (line) => <WhatToDo line={line} above={lines[lines.indexOf(line) - 1]} />,
          },
        ]}
      />
    </Panel>
  );
}

const wordsOf = (line?: ComparedConfigSetting) => line?.why ?? line?.remedy?.byHand;

function WhatToDo({
  line,
  above,
}: {
  readonly line: ComparedConfigSetting;
  readonly above: ComparedConfigSetting | undefined;
}) {
  const t = useWords(en);
  const { remedy } = line;
  const runbook = useRunbook(remedy?.runbookId ?? '');
  const words = wordsOf(line);
  return (
    <div className="whitespace-normal">
      {remedy?.runbookId && (
        <a
          href={adviceHref({ runbookId: remedy.runbookId, parameters: remedy.parameters })}
          className="text-information font-medium hover:underline"
        >
          {runbook ? sayText({ key: 'title' }, runbook.texts) : remedy.runbookId}
        </a>
      )}
      {words && (
        <p className="text-muted">{words.en === wordsOf(above)?.en ? t('compare.above') : sayWording(words)}</p>
      )}
    </div>
  );
}
