// The class lab as it is now. While none runs, it shows a plain drawing of the lab that is meant, and says that it is only that.

import { useEffect, useState, type ReactNode } from 'react';
import type { AppError } from '../../../../shared/errors.ts';
import type { ClassLabState, ClassLabServer, LabTopologyName } from '../../../../shared/model/school/class-lab.ts';
import type { CourseSession, DiagramPart } from '../../../../shared/model/school/course.ts';
import { Button } from '../../../components/Button.tsx';
import { ConfirmActionDialog } from '../../../components/Dialog.tsx';
import { ProgressBar } from '../../../components/ProgressIndicator.tsx';
import { Panel } from '../../../components/Screen.tsx';
import { ErrorNote, StreamLoader } from '../../../components/States.tsx';
import { href } from '../../../route.ts';
import { call, toAppError } from '../../../rpc/connection.ts';
import { useStream } from '../../../stores/use-stream.ts';
import { sayWording, useWords } from '../../../words/words.ts';
import { liveDiagramNodes, plannedDiagramNodes } from './diagram-nodes.ts';
import { PlatformDiagram } from './PlatformDiagram.tsx';
import en from './en.json';
import { CLASS_LAB_PROFILE } from '../../../../shared/model/places/class-lab-profile.ts';

export interface LabDiagramProps {
  /** The session whose lab can be started here. An exercise builds its own. */
  readonly session?: Pick<CourseSession, 'shape' | 'servers'>;
  readonly lights?: readonly DiagramPart[];
}

export function LabDiagram({ session, lights = [] }: LabDiagramProps) {
  const t = useWords(en);
  const stream = useStream('classLab.watch', {});
  const isLive = stream.data?.status === 'ready';
  return (
    <Panel
      title={t(isLive ? 'live' : 'plain')}
      aside={
        <a className="underline hover:text-text" href={href('school', undefined, { tab: 'lab' })}>
          {t('open')}
        </a>
      }
    >
      <StreamLoader stream={stream}>
        {(lab) => (
          <div className="stack gap-12">
            {isLive ? (
              <LiveDrawing servers={lab.servers} lights={lights} />
            ) : (
              <PlatformDiagram nodes={plannedDiagramNodes(session?.servers ?? [])} lights={lights} />
            )}
            {(!isLive || (session && lab.shape !== session.shape)) && (
              <StartLabPrompt lab={lab} shape={session?.shape} why={t(isLive ? 'otherShape' : 'off')} />
            )}
          </div>
        )}
      </StreamLoader>
    </Panel>
  );
}

export interface StartLabPromptProps {
  readonly lab: ClassLabState;
  /** What its button builds. */
  readonly shape: LabTopologyName | undefined;
  readonly why: string;
}

/** For where another lab is needed than there is: says why, starts it, and shows how far it is. */
export function StartLabPrompt({ lab: { status, doing }, shape, why }: StartLabPromptProps) {
  const t = useWords(en);
  return status === 'building' ? (
    <div className="stack gap-4">
      <ProgressBar share={null} label={t('building')} />
      <output className="small">{doing ? sayWording(doing) : t('building')}</output>
    </div>
  ) : (
    <>
      <p className="small">{status === 'failed' && doing ? sayWording(doing) : why}</p>
      {shape && <StartLab shape={shape} replaces={status === 'ready'} />}
    </>
  );
}

function StartLab({ shape, replaces }: Pick<CourseSession, 'shape'> & { readonly replaces: boolean }) {
  const t = useWords(en);
  const [isAsking, setAsking] = useState(false);
  const [isPending, setPending] = useState(false);
  const [error, setError] = useState<AppError>();
  const isInUse = useStream(
    'school.watch',
    {},
    ({ data }) => data?.current?.attempt.outcome === 'working' && data.current.shape !== null,
  );
  const build = (): void => {
    setPending(true);
    setError(undefined);
    call('classLab.build', { shape })
      .catch((failure: unknown) => setError(toAppError(failure)))
      .finally(() => setPending(false));
  };
  if (isInUse) return <p className="small">{t('inUse')}</p>;
  return (
    <>
      {error && <ErrorNote error={error} />}
      <div>
        <Button isPending={isPending} onPress={replaces ? () => setAsking(true) : build}>
          {t(replaces ? 'replace' : 'start')}
        </Button>
      </div>
      {isAsking && (
        <ConfirmActionDialog
          isQuestion
          title={t('replace.title')}
          action={t('start')}
          onAct={build}
          onClose={() => setAsking(false)}
        >
          <p>{t('replace.text')}</p>
        </ConfirmActionDialog>
      )}
    </>
  );
}

interface LiveProps {
  readonly servers: readonly ClassLabServer[];
  readonly lights: readonly DiagramPart[];
}

/** The lab is read whichever connection the other screens show. Until it is, the roles are drawn as unknown. `children` then replace the platform. */
export function LiveDrawing(props: LiveProps & { readonly children?: ReactNode }) {
  const connection = useStream('profiles.watch', {}, ({ data }) => data?.profiles[CLASS_LAB_PROFILE]?.connection);
  const [error, setError] = useState<AppError>();
  useEffect(() => {
    if (connection !== 'idle') return;
    call('profiles.connect', { profileId: CLASS_LAB_PROFILE, secrets: {} }).catch((failure: unknown) =>
      setError(toAppError(failure)),
    );
  }, [connection]);
  if (connection !== undefined && connection !== 'idle') return props.children ?? <ReadDrawing {...props} />;
  return (
    <>
      <PlatformDiagram nodes={liveDiagramNodes(props.servers, undefined)} lights={props.lights} />
      {error && <ErrorNote error={error} />}
    </>
  );
}

function ReadDrawing({ servers, lights }: LiveProps) {
  const roles = useStream('fleet.watch', { profileId: CLASS_LAB_PROFILE }, ({ data, status }) =>
    data && status !== 'failed' ? { redisNodes: data.redisNodes, mongoMembers: data.mongoMembers } : undefined,
  );
  return <PlatformDiagram nodes={liveDiagramNodes(servers, roles)} lights={lights} />;
}
