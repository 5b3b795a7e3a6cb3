// The class lab on a slide: the platform, or the Overview's picture of the shards or of the replica set, with buttons that cause a
// failover. While no lab runs, it is the plain drawing.

import { useMemo, useRef } from 'react';
import { formatAddress } from '../../../../shared/address.ts';
import type { FleetState } from '../../../../shared/model/fleet.ts';
import { CLASS_LAB_PROFILE } from '../../../../shared/model/places/class-lab-profile.ts';
import type { Shard } from '../../../../shared/model/redis.ts';
import type { ClassLabServer } from '../../../../shared/model/school/class-lab.ts';
import type { CourseSession, DiagramPart } from '../../../../shared/model/school/course.ts';
import type { LabView } from '../../../../shared/model/school/lesson.ts';
import { marsadCommand } from '../../../../shared/writers/marsad-command.ts';
import { slotOwnersFromShards } from '../../../charts/slot-raster.ts';
import { SlotMapCanvas } from '../../../charts/SlotMapCanvas.tsx';
import { AsyncActionButton, CopyButton } from '../../../components/Button.tsx';
import { Code } from '../../../components/Code.tsx';
import { StreamLoader } from '../../../components/States.tsx';
import { call } from '../../../rpc/connection.ts';
import { useStream } from '../../../stores/use-stream.ts';
import { useWords } from '../../../words/words.ts';
import { ReplicaSetDiagram } from '../../topology/ReplicaSetDiagram.tsx';
import { ShardColumn } from '../../topology/ShardColumn.tsx';
import { useShardLayout } from '../../topology/ShardRows.tsx';
import { useTopologyAnimations } from '../../topology/use-moves.ts';
import { plannedDiagramNodes } from './diagram-nodes.ts';
import en from './en.json';
import { LiveDrawing, StartLabPrompt } from './LabDiagram.tsx';
import { PlatformDiagram } from './PlatformDiagram.tsx';

export interface LabSlideDrawingProps {
  readonly session: Pick<CourseSession, 'shape' | 'servers'>;
  readonly view: LabView;
  readonly lights: readonly DiagramPart[];
}

const SERVER_KINDS = { platform: null, shards: 'redis', slots: 'redis', 'replica-set': 'mongod' } as const;

export function LabSlideDrawing({ session, view, lights }: LabSlideDrawingProps) {
  const t = useWords(en);
  const stream = useStream('classLab.watch', {});
  const inView = ({ kind }: Pick<ClassLabServer, 'kind'>): boolean =>
    view === 'platform' || kind === SERVER_KINDS[view];
  return (
    <StreamLoader stream={stream}>
      {(lab) => {
        const servers = lab.status === 'ready' ? lab.servers.filter(inView) : [];
        return (
          <section className="stack gap-10 text-body" aria-label={t(servers.length > 0 ? 'live' : 'plain')}>
            {servers.length > 0 ? (
              <LiveDrawing servers={servers} lights={lights}>
                {view === 'platform' ? undefined : <LiveServers view={view} servers={servers} />}
              </LiveDrawing>
            ) : (
              <PlatformDiagram nodes={plannedDiagramNodes(session.servers.filter(inView))} lights={lights} />
            )}
            {(servers.length === 0 || lab.shape !== session.shape) && (
              <div className="row flex-wrap justify-center gap-x-12 gap-y-4">
                <StartLabPrompt
                  lab={lab}
                  shape={session.shape}
                  why={t(lab.status === 'ready' ? 'otherShape' : 'off')}
                />
              </div>
            )}
          </section>
        );
      }}
    </StreamLoader>
  );
}

interface LiveServersProps {
  readonly view: Exclude<LabView, 'platform'>;
  readonly servers: readonly ClassLabServer[];
}

function LiveServers(props: LiveServersProps) {
  const stream = useStream('fleet.watch', { profileId: CLASS_LAB_PROFILE });
  // Before the first reading the fleet is empty, which would be drawn as a set without a primary.
  const read = stream.data?.clock.tick === 0 ? { ...stream, data: undefined } : stream;
  return <StreamLoader stream={read}>{(fleet) => <ReadServers {...props} fleet={fleet} />}</StreamLoader>;
}

function ReadServers({ view, servers, fleet }: LiveServersProps & { readonly fleet: FleetState }) {
  const { shards } = useShardLayout(fleet.redisNodes);
  const picture = useRef<HTMLDivElement>(null);
  useTopologyAnimations(picture);
  const cards = { fleet, selected: undefined, isPortEnough: true };
  return (
    <>
      {/* The cards are links to an inspector, which a slide does not have. */}
      <div
        ref={picture}
        className={`relative flex items-center gap-16 [&_a]:cursor-default ${view === 'replica-set' ? '' : '@min-[1260px]/figure:min-w-840'}`}
        onClickCapture={(event) => event.preventDefault()}
      >
        {view === 'slots' && <SlotSquare shards={shards} />}
        {view === 'replica-set' ? (
          <div className="flex-1">
            <ReplicaSetDiagram {...cards} />
          </div>
        ) : (
          <ul className="flex-1 min-w-0 grid grid-flow-col auto-cols-fr gap-10">
            {shards.map((shard) => (
              <li key={shard.index} className="@container/shard min-w-0">
                <ShardColumn {...cards} shard={shard} shards={shards} compact={view === 'slots'} />
              </li>
            ))}
          </ul>
        )}
      </div>
      {view === 'slots' ? (
        <MoveCommand shards={shards} />
      ) : (
        <div className="row flex-wrap justify-center gap-4">
          {servers.map((server) => (
            <ServerSwitch key={server.name} server={server} />
          ))}
        </div>
      )}
    </>
  );
}

function SlotSquare({ shards }: { readonly shards: readonly Shard[] }) {
  const owners = useMemo(() => slotOwnersFromShards(shards), [shards]);
  return (
    <div className="relative flex-none size-200" dir="ltr">
      <SlotMapCanvas owners={owners} />
    </div>
  );
}

/** A move needs its plan and a confirmation, which a terminal gives while the slide stays on the screen. */
function MoveCommand({ shards }: { readonly shards: readonly Shard[] }) {
  const t = useWords(en);
  const target = shards.find(({ primary }) => !primary.ranges.some(({ from }) => from === 0));
  if (!target) return null;
  const command = marsadCommand('run', ['redis.move-slots', 'slots=0-999', `to=${formatAddress(target.primary)}`], {
    profile: CLASS_LAB_PROFILE,
  });
  return (
    <div className="small row flex-wrap justify-center gap-x-8">
      {t('move')} <Code>{command}</Code>
      <CopyButton kind="quiet" iconOnly text={command} />
    </div>
  );
}

function ServerSwitch({ server: { name, address, process } }: { readonly server: ClassLabServer }) {
  const t = useWords(en);
  const isRunning = process === 'running';
  return (
    <AsyncActionButton
      kind={isRunning ? 'plain' : 'primary'}
      act={() =>
        isRunning ? call('classLab.inject', { fault: 'kill', on: name }) : call('classLab.startServer', { name })
      }
    >
      {t(isRunning ? 'kill' : 'revive', { name })} <Code className="text-[0.85em]">{address.replace(/.*:/, ':')}</Code>
    </AsyncActionButton>
  );
}
