// The lab of a class as a place: build it in a shape, break it, undo that, and keep states of it.

import { useState } from 'react';
import type { ClassLabState } from '../../../../shared/model/school/class-lab.ts';
import { Button } from '../../../components/Button.tsx';
import { ConfirmActionDialog } from '../../../components/Dialog.tsx';
import { ProgressBar } from '../../../components/ProgressIndicator.tsx';
import { LayoutColumn, LayoutColumns, Panel, ScreenHeader } from '../../../components/Screen.tsx';
import { ErrorState, Notice, Skeleton, StreamLoader } from '../../../components/States.tsx';
import { goTo } from '../../../route.ts';
import { call } from '../../../rpc/connection.ts';
import { useAnswer } from '../../../rpc/use-answer.ts';
import { useStream } from '../../../stores/use-stream.ts';
import { sayWording, useWords } from '../../../words/words.ts';
import { selectAndRememberProfile } from '../../profiles/use-chosen-profile.ts';
import { ActiveFaults } from './ActiveFaults.tsx';
import { ClassPreflightPanel } from './ClassPreflightPanel.tsx';
import { LabFaultList } from './LabFaultList.tsx';
import { FaultScenariosPanel } from './FaultScenariosPanel.tsx';
import { LabServersPanel } from './LabServersPanel.tsx';
import { LabTopologyPicker } from './LabTopologyPicker.tsx';
import { LabSnapshotsPanel } from './LabSnapshotsPanel.tsx';
import en from './en.json';
import { CLASS_LAB_PROFILE } from '../../../../shared/model/places/class-lab-profile.ts';
import { useFaultWork } from './fault-work.ts';

export function LabTab() {
  const t = useWords(en);
  const stream = useStream('classLab.watch', {});
  const lab = stream.data;
  const doing = useFaultWork();
  return (
    <>
      <ScreenHeader title={t('title')} subtitle={t('subtitle')} actions={lab && <Actions lab={lab} />} />
      <StreamLoader stream={stream}>
        {(state) => (state.status === 'ready' ? <ReadyLab lab={state} /> : <NoLab lab={state} />)}
      </StreamLoader>
      {doing !== null && (
        <Panel title={doing} className="sticky bottom-0 shadow-raised">
          <ProgressBar share={null} label={doing} />
        </Panel>
      )}
    </>
  );
}

function Actions({ lab }: { readonly lab: ClassLabState }) {
  const t = useWords(en);
  const [isStopping, setIsStopping] = useState(false);
  const isKnown = useStream('profiles.watch', {}, ({ data }) => data?.profiles[CLASS_LAB_PROFILE] !== undefined);
  const isForRoad = lab.shape === 'single';
  const open = (): void => {
    selectAndRememberProfile(CLASS_LAB_PROFILE);
    if (isForRoad) goTo('readiness', undefined, { tab: 'road' });
    else goTo('fleet');
  };
  if (lab.status === 'off') return null;
  return (
    <>
      <Button aria-haspopup="dialog" onPress={() => setIsStopping(true)}>
        {t('stop.ask')}
      </Button>
      {lab.status === 'ready' && (
        <Button kind="primary" isDisabled={!isKnown} onPress={open}>
          {t(isForRoad ? 'open.road' : 'open')}
        </Button>
      )}
      {isStopping && (
        <ConfirmActionDialog
          isQuestion
          kind="danger"
          title={t('stop.title')}
          action={t('stop.action')}
          onAct={() => call('classLab.stop', {})}
          onClose={() => setIsStopping(false)}
        >
          <p>{t('stop.text')}</p>
        </ConfirmActionDialog>
      )}
    </>
  );
}

function NoLab({ lab }: { readonly lab: ClassLabState }) {
  const t = useWords(en);
  const doing = lab.doing === null ? undefined : sayWording(lab.doing);
  if (lab.status === 'building') {
    const title = lab.shape === null ? t('starting') : t('building', { shape: t(`shape.${lab.shape}`) });
    return (
      <Panel title={title}>
        <ProgressBar share={null} label={title} />
        <output className="mt-10 min-h-20 text-muted">{doing}</output>
      </Panel>
    );
  }
  return (
    <>
      {lab.status === 'failed' && (
        <Notice isUrgent health="critical" title={t('failed')}>
          {doing}
        </Notice>
      )}
      <LabTopologyPicker lab={lab} />
      <LayoutColumns className="flex-none grid-cols-2 items-start">
        <ClassPreflightPanel />
        <LabSnapshotsPanel lab={lab} />
      </LayoutColumns>
    </>
  );
}

function ReadyLab({ lab }: { readonly lab: ClassLabState }) {
  const { data, error, ask } = useAnswer('catalogue', (signal) => call('classLab.catalogue', {}, { signal }));
  if (error) return <ErrorState error={error} onRetry={ask} />;
  if (!data) return <Skeleton lines={6} height={18} />;
  return (
    <>
      <LayoutColumns className="flex-none grid-cols-1 min-[1200px]:grid-cols-2 items-start">
        <LabServersPanel lab={lab} />
        <LayoutColumn>
          <ActiveFaults lab={lab} faults={data.faults} />
          <FaultScenariosPanel lab={lab} scenarios={data.scenarios} />
        </LayoutColumn>
      </LayoutColumns>
      <LabFaultList lab={lab} faults={data.faults} />
      <LayoutColumns className="flex-none grid-cols-2 items-start">
        <LabSnapshotsPanel lab={lab} />
        <ClassPreflightPanel />
      </LayoutColumns>
      <LabTopologyPicker lab={lab} />
    </>
  );
}
