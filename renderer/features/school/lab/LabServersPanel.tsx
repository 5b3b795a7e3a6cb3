// The processes of the lab. It tells what the system knows of them; whether they are well, the console's own screens tell.

import type { Health } from '../../../../shared/model/health.ts';
import type { ClassLabState, ClassLabServer } from '../../../../shared/model/school/class-lab.ts';
import { Code } from '../../../components/Code.tsx';
import { DataTable } from '../../../components/DataTable.tsx';
import { HealthLabel } from '../../../components/Health.tsx';
import { Panel } from '../../../components/Screen.tsx';
import { call } from '../../../rpc/connection.ts';
import { useWords } from '../../../words/words.ts';
import en from './en.json';
import { MachineMenu } from '../../topology/machine/LabMachine.tsx';
import { AsyncActionButton } from '../../../components/Button.tsx';

const HEALTH: Readonly<Record<ClassLabServer['process'], Health>> = {
  running: 'healthy',
  paused: 'attention',
  down: 'critical',
};

export function LabServersPanel({ lab }: { readonly lab: ClassLabState }) {
  const t = useWords(en);
  return (
    <Panel title={t('servers')} aside={lab.shape === null ? undefined : t(`shape.${lab.shape}`)}>
      <DataTable
        caption={t('servers')}
        rows={lab.servers}
        rowKey={({ name }) => name}
        columns={[
          { id: 'name', header: t('server'), isRowHeader: true, cell: ({ name }) => <Code>{name}</Code> },
          { id: 'address', header: t('address'), cell: ({ address }) => <Code>{address}</Code> },
          {
            id: 'process',
            header: t('process'),
            cell: ({ process }) => <HealthLabel health={HEALTH[process]}>{t(`process.${process}`)}</HealthLabel>,
          },
          {
            id: 'actions',
            header: <span className="sr-only">{t('actions')}</span>,
            cell: (server) => <ServerActions server={server} />,
          },
        ]}
      />
    </Panel>
  );
}

/** The first button stays in its place when its meaning changes, so that it keeps the focus. */
function ServerActions({ server: { name, process } }: { readonly server: ClassLabServer }) {
  const t = useWords(en);
  const first = ({ running: 'pause', paused: 'wake', down: 'start' } as const)[process];
  return (
    <div className="row justify-end gap-4">
      <AsyncActionButton
        kind={process === 'running' ? 'quiet' : 'plain'}
        aria-label={t(`server.${first}.named`, { name })}
        act={() =>
          process === 'running'
            ? call('classLab.inject', { fault: 'pause', on: name })
            : call('classLab.startServer', { name })
        }
      >
        {t(`server.${first}`)}
      </AsyncActionButton>
      <AsyncActionButton
        kind="quiet"
        isDisabled={process === 'down'}
        aria-label={t('server.kill.named', { name })}
        act={() => call('classLab.inject', { fault: 'kill', on: name })}
      >
        {t('server.kill')}
      </AsyncActionButton>
      <MachineMenu name={name} label={t('server.more')} />
    </div>
  );
}
