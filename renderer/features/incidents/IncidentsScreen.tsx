// Every incident of this console and its team, newest first, and the button that declares one.

import { useState } from 'react';
import { Siren } from 'lucide-react';
import type { IncidentSummary } from '../../../shared/model/alerting/incident.ts';
import { Button } from '../../components/Button.tsx';
import { HelpLink } from '../../components/HelpLink.tsx';
import { DataTable } from '../../components/DataTable.tsx';
import { EmptyState, StreamLoader } from '../../components/States.tsx';
import { Panel, ScreenBody, ScreenHeader } from '../../components/Screen.tsx';
import { formatLocalisedDuration, formatTimeOrDateTime } from '../../words/format.ts';
import { sayText, useWords } from '../../words/words.ts';
import { href } from '../../route.ts';
import { useNow } from '../../stores/now-store.ts';
import { streamStore, useStream } from '../../stores/use-stream.ts';
import { DeclareIncidentDialog, SeverityTag } from './DeclareIncidentDialog.tsx';
import { profileDisplayName } from '../profiles/profile-name.ts';
import { personAndMachine } from '../../../shared/model/audit.ts';
import { SkippedLines } from './SkippedLines.tsx';
import en from './en.json';

export function IncidentsScreen() {
  const t = useWords(en);
  const [isDeclaring, setIsDeclaring] = useState(false);
  const stream = useStream('incidents.watch', {});
  const declare = (
    <Button kind="primary" aria-haspopup="dialog" onPress={() => setIsDeclaring(true)}>
      <Siren size={15} aria-hidden />
      {t('declare.button')}
    </Button>
  );
  return (
    <ScreenBody>
      <ScreenHeader
        title={t('title')}
        subtitle={t('subtitle')}
        actions={
          <>
            <HelpLink task="incident" />
            {declare}
          </>
        }
      />
      <SkippedLines />
      <StreamLoader stream={stream} onRetry={() => streamStore('incidents.watch', {}).retry()}>
        {({ incidents }) => {
          const newest = Object.values(incidents).sort((a, b) => b.declaredMs - a.declaredMs);
          return (
            <Panel title={t('list.all')} fill>
              {newest.length === 0 ? (
                <EmptyState icon={<Siren size={22} />} title={t('list.empty')} text={t('list.emptyText')} />
              ) : (
                <IncidentTable incidents={newest} />
              )}
            </Panel>
          );
        }}
      </StreamLoader>
      {isDeclaring && <DeclareIncidentDialog onClose={() => setIsDeclaring(false)} />}
    </ScreenBody>
  );
}

function IncidentTable({ incidents }: { readonly incidents: readonly IncidentSummary[] }) {
  const t = useWords(en);
  return (
    <DataTable
      caption={t('list.all')}
      rows={incidents}
      rowKey={({ id }) => id}
      columns={[
        {
          id: 'declared',
          header: t('list.declared'),
          width: '130px',
          cell: ({ declaredMs }) => (
            <time dateTime={new Date(declaredMs).toISOString()}>{formatTimeOrDateTime(declaredMs)}</time>
          ),
        },
        { id: 'severity', header: t('list.severity'), width: '90px', cell: (one) => <SeverityTag incident={one} /> },
        {
          id: 'what',
          header: t('list.what'),
          isRowHeader: true,
          cell: ({ id, title }) => (
            <a className="font-semibold hover:underline" href={href('incidents', id)}>
              {title}
            </a>
          ),
        },
        {
          id: 'phase',
          header: t('list.phase'),
          width: '140px',
          cell: ({ phase, closedMs }) =>
            closedMs === null ? sayText({ key: `incident.phase.${phase}` }) : t('list.closed'),
        },
        {
          id: 'lasted',
          header: t('list.lasted'),
          numeric: true,
          width: '110px',
          cell: (one) => <Lasted incident={one} />,
        },
        {
          id: 'by',
          header: t('list.by'),
          cell: ({ declaredBy, machine }) => <bdi>{personAndMachine(declaredBy, machine)}</bdi>,
        },
        {
          id: 'profile',
          header: t('list.profile'),
          width: '150px',
          cell: ({ profileId, profileName }) => profileDisplayName({ id: profileId, name: profileName }),
        },
      ]}
    />
  );
}

/** From the declaration to its end; for open ones until now, in whole minutes. */
function Lasted({ incident: { declaredMs, closedMs } }: { readonly incident: IncidentSummary }) {
  const nowMs = useNow();
  if (closedMs !== null) return formatLocalisedDuration(Math.max(0, closedMs - declaredMs));
  const openMs = Math.max(0, nowMs - declaredMs);
  return formatLocalisedDuration(
    openMs < 60_000 ? Math.floor(openMs / 1000) * 1000 : Math.floor(openMs / 60_000) * 60_000,
  );
}
