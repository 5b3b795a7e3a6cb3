// The platform from top to bottom, in the order in which a request meets it. It is text in boxes: it can be read aloud, and it mirrors.

import type { ReactNode } from 'react';
import type { Health } from '../../../../shared/model/health.ts';
import type { DiagramPart } from '../../../../shared/model/school/course.ts';
import { Code } from '../../../components/Code.tsx';
import { HealthIcon } from '../../../components/Health.tsx';
import { useWords } from '../../../words/words.ts';
import { diagramPartOfNode, diagramNodesByShard, type DiagramNode } from './diagram-nodes.ts';
import en from './en.json';

export interface PlatformDiagramProps {
  readonly nodes: readonly DiagramNode[];
  /** What the text beside it speaks of. */
  readonly lights: readonly DiagramPart[];
}

export function PlatformDiagram({ nodes, lights }: PlatformDiagramProps) {
  const t = useWords(en);
  const chips = (some: readonly DiagramNode[]): ReactNode =>
    some.map((node) => (
      <Server key={node.name} node={node} isLit={lights.some((part) => part === diagramPartOfNode(node))} />
    ));
  const ofKind = (kind: DiagramNode['kind']) => nodes.filter((node) => node.kind === kind);
  const [apps, members, sentinels, shards] = [
    ofKind('app'),
    ofKind('mongod'),
    ofKind('sentinel'),
    diagramNodesByShard(nodes),
  ];
  const hasBoth = shards.length > 0 && members.length > 0;
  const stem = apps.length > 0 && <Line />;
  return (
    <div className="stack w-full max-w-560 mx-auto">
      {apps.length > 0 && (
        <>
          <div className="stack self-center w-170">
            <Chip isLit={lights.includes('visitor')} name={t('visitor')} />
            <Line />
            <Chip isLit={lights.includes('cdn')} name={t('cdn')} under={t('notInLab')} isDashed />
            <Line />
            {chips(ofKind('nginx'))}
          </div>
          <Line />
          <Layer title={t('apps')}>
            <div className="grid grid-flow-col auto-cols-fr gap-6">{chips(apps)}</div>
          </Layer>
        </>
      )}
      <div className="flex items-start gap-8">
        {shards.length > 0 && (
          <div className={`stack min-w-0 ${shards.length > 1 ? 'flex-[2.7]' : 'flex-1'}`}>
            {stem}
            <Layer title={t('redis')}>
              <div className="grid grid-cols-[repeat(auto-fit,minmax(74px,1fr))] items-start gap-x-6 gap-y-10">
                {shards.map(([head, ...replicas]) => (
                  <div key={head!.name} className="stack">
                    {chips([head!])}
                    {replicas.map((replica) => (
                      <div key={replica.name} className="stack">
                        <Line />
                        {chips([replica])}
                      </div>
                    ))}
                  </div>
                ))}
              </div>
              {sentinels.length > 0 && <div className="grid grid-cols-3 gap-6 mt-10">{chips(sentinels)}</div>}
            </Layer>
          </div>
        )}
        {members.length > 0 && (
          <div className="stack flex-1 min-w-104">
            {stem}
            <Layer title={t('mongo')}>
              <div className={`grid gap-6 ${hasBoth ? '' : 'grid-flow-col auto-cols-fr'}`}>{chips(members)}</div>
            </Layer>
          </div>
        )}
      </div>
    </div>
  );
}

function Line() {
  return <div className="self-center w-2 h-12 bg-line-strong" aria-hidden />;
}

function Layer({ title, children }: { readonly title: string; readonly children: ReactNode }) {
  return (
    <div className="px-7 pt-5 pb-7 border border-line rounded-panel bg-background" role="group" aria-label={title}>
      <div className="small mb-4 text-center font-medium" aria-hidden>
        {title}
      </div>
      {children}
    </div>
  );
}

const HEALTH: Readonly<Record<DiagramNode['state'], Health | undefined>> = {
  planned: undefined,
  running: 'healthy',
  silent: 'unknown',
  paused: 'attention',
  down: 'critical',
};

function Server({ node: { name, kind, role, state }, isLit }: { readonly node: DiagramNode; readonly isLit: boolean }) {
  const t = useWords(en);
  const isWell = state === 'running' || state === 'planned';
  const job = kind === 'nginx' ? t('balancer') : role ? t(`role.${role}`) : undefined;
  return (
    <Chip
      name={<Code className="text-[11.5px]">{name}</Code>}
      under={isWell ? job : t(`state.${state}`)}
      health={state === 'running' && role === 'unknown' ? 'unknown' : HEALTH[state]}
      isLit={isLit}
      isDashed={state === 'planned'}
      server={name}
    />
  );
}

interface ChipProps {
  readonly name: ReactNode;
  readonly under?: string | undefined;
  readonly health?: Health | undefined;
  readonly isLit: boolean;
  /** It does not run here. */
  readonly isDashed?: boolean;
  readonly server?: string;
}

function Chip({ name, under, health, isLit, isDashed = false, server }: ChipProps) {
  const t = useWords(en);
  const ground = isLit
    ? 'border-information bg-[color-mix(in_srgb,var(--information)_14%,var(--panel))]'
    : `${health === 'critical' ? 'border-danger-line' : 'border-line-strong'} bg-panel`;
  return (
    <div
      className={`stack items-center px-3 py-5 border rounded-small text-center transition-colors duration-(--slow) ${isDashed ? 'border-dashed' : ''} ${ground}`}
      data-server={server}
    >
      <span className="row gap-4 font-semibold">
        {health && <HealthIcon health={health} decorative={health !== 'healthy'} />}
        {name}
      </span>
      {under !== undefined && <span className="small leading-[1.3]">{under}</span>}
      {isLit && <span className="sr-only">{t('lit')}</span>}
    </div>
  );
}
