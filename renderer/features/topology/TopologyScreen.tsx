// Who is where and follows whom, live: Redis shards, the replica set, the stores; beside them the slot map or the chosen node.

import { presentIn } from '../../../shared/model/health.ts';
import { memo, useRef, useState } from 'react';
import type { FleetState } from '../../../shared/model/fleet.ts';
import { shardsOf } from '../../../shared/model/redis.ts';
import { ButtonLink } from '../../components/Button.tsx';
import { Panel, ScreenBody, ScreenHeader } from '../../components/Screen.tsx';
import { SegmentedControl } from '../../components/Field.tsx';
import { StreamLoader } from '../../components/States.tsx';
import { formatLocalisedList } from '../../words/format.ts';
import { useWords } from '../../words/words.ts';
import { href } from '../../route.ts';
import { useFleet, useShownProfileId } from '../../stores/profile-store.ts';
import { streamStore } from '../../stores/use-stream.ts';
import { SlotMap } from '../../charts/SlotMap.tsx';
import { SlotOwnersTable } from '../slots/SlotOwnersTable.tsx';
import { useSlotText } from '../slots/slot-text.ts';
import { FleetSections, type TopologyGrouping } from './FleetSections.tsx';
import { MemberInspector } from './inspector/MemberInspector.tsx';
import { NodeInspector } from './inspector/NodeInspector.tsx';
import { useChosenServer } from './use-chosen-server.ts';
import { useTopologyAnimations } from './use-moves.ts';
import en from './en.json';

export function TopologyScreen() {
  const profileId = useShownProfileId();
  const stream = useFleet((state) => state);
  return (
    <ScreenBody>
      <StreamLoader stream={stream} onRetry={() => streamStore('fleet.watch', { profileId }).retry()}>
        {(fleet) => <Topology key={profileId} fleet={fleet} />}
      </StreamLoader>
    </ScreenBody>
  );
}

function Topology({ fleet }: { readonly fleet: FleetState }) {
  const t = useWords(en);
  const [view, setView] = useState<TopologyGrouping>('shards');
  const picture = useRef<HTMLDivElement>(null);
  useTopologyAnimations(picture);
  const { node, member } = useChosenServer(fleet);
  const isCluster = fleet.redis?.mode === 'cluster';
  const side = node ? (
    <NodeInspector key={node.id} node={node} fleet={fleet} />
  ) : member ? (
    <MemberInspector key={member.key} member={member} fleet={fleet} />
  ) : isCluster ? (
    <SlotPanel fleet={fleet} />
  ) : null;
  return (
    <>
      <ScreenHeader
        title={t('title')}
        subtitle={<Subtitle fleet={fleet} />}
        actions={<Actions view={view} onView={setView} isCluster={isCluster} isQuiet={Boolean(node ?? member)} />}
      />
      <div
        className="grid flex-1 grid-cols-1 gap-14 min-h-520 data-side:grid-cols-[minmax(0,1.6fr)_minmax(310px,1fr)]"
        data-side={side !== null || undefined}
      >
        <Panel fill className="overflow-hidden">
          <div ref={picture} className="stack relative flex-1 gap-18 min-h-0 p-3 -m-3 overflow-auto">
            <FleetSections fleet={fleet} view={view} selected={node?.id ?? member?.key} />
          </div>
        </Panel>
        {side}
      </div>
    </>
  );
}

interface ActionsProps {
  readonly view: TopologyGrouping;
  readonly onView: (view: TopologyGrouping) => void;
  readonly isCluster: boolean;
  /** An inspector is open, and has the accent. */
  readonly isQuiet: boolean;
}

const Actions = memo(function Actions({ view, onView, isCluster, isQuiet }: ActionsProps) {
  const t = useWords(en);
  const choices = [
    { value: 'shards', label: t('byShard') },
    { value: 'hosts', label: t('byHost') },
  ] as const;
  return (
    <>
      <SegmentedControl label={t('view')} value={view} onChange={onView} choices={choices} />
      {isCluster && (
        <>
          <ButtonLink href={href('runbooks', 'redis.add-node')}>{t('addNode')}</ButtonLink>
          <ButtonLink kind={isQuiet ? 'plain' : 'primary'} href={href('runbooks', 'redis.failover')}>
            {t('failOver')}
          </ButtonLink>
        </>
      )}
    </>
  );
});

function Subtitle({ fleet }: { readonly fleet: FleetState }) {
  const t = useWords(en);
  const nodes = presentIn(fleet.redisNodes);
  const shards = nodes.filter(({ role, ranges }) => role === 'primary' && ranges.length > 0).length;
  const members = presentIn(fleet.mongoMembers).length;
  const { redis } = fleet;
  const words = [
    nodes.length > 0 ? t('nodes', { count: nodes.length }) : null,
    redis?.mode === 'cluster' ? t('shards', { count: shards }) : null,
    redis?.mode === 'cluster' && !redis.exported
      ? t('agreed', { epoch: String(redis.currentEpoch), agreeing: String(redis.agreeing), known: String(redis.known) })
      : null,
    redis?.exported ? t('exported', { nodes: String(redis.exported.nodes) }) : null,
    members > 0 ? t('members', { count: members }) : null,
  ].filter((word) => word !== null);
  return <span>{formatLocalisedList(words)}</span>;
}

/** The slot map, small: the picture of who owns what, beside the nodes. The slot map screen inspects. */
export function SlotPanel({ fleet }: { readonly fleet: FleetState }) {
  const t = useWords(en);
  const shards = shardsOf(fleet.redisNodes);
  const slotText = useSlotText(shards);
  const [chosen, setChosen] = useState<number | null>(null);
  const [pointed, setPointed] = useState<number | null>(null);
  const [emphasis, setEmphasis] = useState<number | null>(null);
  const shown = pointed ?? chosen;
  return (
    <Panel fill title={t('slotMap')} aside={t('slotMapAside')} className="overflow-hidden">
      <div className="stack flex-1 gap-8 min-h-0 overflow-auto">
        <div className="w-[min(100%,_52vh)] mx-auto">
          <SlotMap
            shards={shards}
            chosen={chosen}
            onChoose={setChosen}
            onPoint={setPointed}
            emphasis={emphasis}
            chosenText={slotText(chosen ?? 0)}
          />
        </div>
        <p className="small text-center">{shown === null ? '\u00a0' : slotText(shown)}</p>
        <SlotOwnersTable fleet={fleet} onPoint={setEmphasis} />
      </div>
    </Panel>
  );
}
