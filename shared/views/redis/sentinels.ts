// Sentinels side by side: what each of them thinks, and who would take over from the primary, by their own rules.

import { formatAddress } from '../../address.ts';
import type { Health } from '../../model/health.ts';
import {
  sentinelAgreedPrimary,
  countKnownSentinels,
  sentinelMasterReports,
  sentinelPreferredReplicas,
  type SentinelPromotionBlocker,
  type SentinelGroup,
  type SentinelView,
} from '../../sentinel.ts';
import type { Text } from '../../text.ts';
import { healthToColourTone, viewText, type LabelledValue, type NamedColumn, type CellDisplayValue } from '../view.ts';

export type SentinelRow = ReturnType<typeof sentinelRow>;
export type FailoverCandidateRow = ReturnType<typeof candidateRows>[number];

export function sentinelsView(group: SentinelGroup) {
  const known = countKnownSentinels(group);
  const answering = sentinelMasterReports(group).length;
  return {
    master: group.master,
    primary: sentinelAgreedPrimary(group),
    /** Who would take over; several where the Sentinels see it differently. */
    successors: sentinelPreferredReplicas(group).map(({ address }) => address),
    answering,
    known,
    /** Votes that a failover takes. */
    needed: Math.floor(known / 2) + 1,
    sentinels: group.sentinels.map((view) => sentinelRow(view, sentinelAgreedPrimary(group))),
    replicas: candidateRows(group),
  };
}

export type SentinelsView = ReturnType<typeof sentinelsView>;

function sentinelRow(view: SentinelView, agreed: string | null) {
  const { opinion, presence, trouble, troubleCode, isTilted } = view;
  const state =
    troubleCode === 'denied'
      ? 'refuses'
      : presence !== 'live'
        ? presence
        : opinion === null
          ? 'elsewhere'
          : isTilted
            ? 'tilt'
            : 'answers';
  return {
    id: view.id,
    server: formatAddress(view),
    state,
    trouble,
    version: view.version,
    primary: opinion?.primary ?? null,
    isAgreed: opinion === null || opinion.primary === agreed,
    /** `s_down`, `o_down`, `failover_in_progress` */
    flags: opinion?.flags ?? null,
    failoverState: opinion?.failoverState ?? null,
    hasQuorum: opinion?.hasQuorum ?? null,
    quorum: opinion?.quorum ?? null,
    sentinels: opinion === null ? null : opinion.peers.length + 1,
    sentinelsDown: opinion?.peers.filter(({ isDown }) => isDown).length ?? null,
    replicas: opinion?.candidates.length ?? null,
    epoch: opinion?.epoch ?? null,
    downAfterMs: opinion?.downAfterMs ?? null,
    failoverTimeoutMs: opinion?.failoverTimeoutMs ?? null,
    parallelSyncs: opinion?.parallelSyncs ?? null,
  } as const;
}

/** By the Sentinel that knows the newest, with how many others would choose the same one. */
function candidateRows(group: SentinelGroup) {
  const opinions = sentinelMasterReports(group);
  const [newest] = [...opinions].sort((a, b) => b.epoch - a.epoch);
  const chosen = opinions.map(({ candidates }) => candidates.find(({ obstacle }) => obstacle === null)?.address);
  return (newest?.candidates ?? []).map(({ address, ...candidate }, index) => ({
    server: address,
    place: candidate.obstacle === null ? index + 1 : null,
    ...candidate,
    chosenBy: chosen.filter((each) => each === address).length,
    askedSentinels: opinions.length,
  }));
}

export function sentinelHealth({ presence, troubleCode, isTilted, trouble }: SentinelView): Health {
  if (troubleCode === 'denied' || presence === 'late') return 'unknown';
  return presence === 'down' || isTilted || trouble !== null ? 'attention' : 'healthy';
}

const STATE_HEALTH: Readonly<Record<SentinelRow['state'], Health>> = {
  answers: 'healthy',
  tilt: 'attention',
  elsewhere: 'attention',
  down: 'attention',
  refuses: 'unknown',
  late: 'unknown',
};

/** How it sees the primary. */
function thinks({ flags, failoverState }: SentinelRow): CellDisplayValue {
  if (flags === null) return null;
  if (flags.includes('failover_in_progress')) return viewText('sentinel.failingOver', { state: failoverState ?? '' });
  if (flags.includes('o_down')) return viewText('sentinel.allMiss');
  return viewText(flags.includes('s_down') ? 'sentinel.misses' : 'sentinel.hears');
}

const isWell = ({ flags }: SentinelRow): boolean => !flags?.some((flag) => flag.endsWith('_down'));

export const SENTINEL_COLUMNS: readonly NamedColumn<SentinelRow>[] = [
  { id: 'server', title: 'sentinel.one' },
  {
    id: 'state',
    title: 'sentinel.state',
    value: ({ state }) => viewText(`sentinel.state.${state}`),
    tone: ({ state }) => (state === 'answers' ? undefined : healthToColourTone(STATE_HEALTH[state])),
  },
  {
    id: 'primary',
    title: 'sentinel.leadsTo',
    tone: ({ isAgreed }) => (isAgreed ? undefined : 'attention'),
  },
  { id: 'flags', title: 'sentinel.thinks', value: thinks, tone: (row) => (isWell(row) ? undefined : 'attention') },
  {
    id: 'hasQuorum',
    title: 'sentinel.canFailOver',
    value: ({ hasQuorum }) => (hasQuorum === null ? null : viewText(hasQuorum ? 'yes' : 'no')),
    tone: ({ hasQuorum }) => (hasQuorum === false ? 'critical' : undefined),
  },
  {
    id: 'sentinels',
    title: 'sentinel.knows',
    value: ({ sentinels, sentinelsDown, replicas }) =>
      sentinels === null
        ? null
        : viewText('sentinel.knowsOf', { sentinels, down: sentinelsDown!, replicas: replicas! }),
    tone: ({ sentinelsDown }) => (sentinelsDown ? 'attention' : undefined),
  },
  { id: 'epoch', title: 'sentinel.epoch', as: 'number' },
  { id: 'quorum', title: 'sentinel.quorum', as: 'number' },
  { id: 'downAfterMs', title: 'sentinel.downAfter', as: 'ms' },
  { id: 'failoverTimeoutMs', title: 'sentinel.failoverTimeout', as: 'ms' },
];

const OBSTACLES: Readonly<Record<SentinelPromotionBlocker, Text>> = {
  down: viewText('sentinel.obstacle.down'),
  disconnected: viewText('sentinel.obstacle.disconnected'),
  silent: viewText('sentinel.obstacle.silent'),
  priority: viewText('sentinel.obstacle.priority'),
  'old-info': viewText('sentinel.obstacle.old-info'),
  'link-down': viewText('sentinel.obstacle.link-down'),
};

export const FAILOVER_CANDIDATE_COLUMNS: readonly NamedColumn<FailoverCandidateRow>[] = [
  { id: 'server', title: 'sentinel.replica' },
  {
    id: 'place',
    title: 'sentinel.place',
    value: ({ place, obstacle }) =>
      obstacle !== null
        ? OBSTACLES[obstacle]
        : place === 1
          ? viewText('sentinel.next')
          : viewText('sentinel.later', { place: place! }),
    tone: ({ place, obstacle }) => (place === 1 ? 'healthy' : obstacle === null ? undefined : 'attention'),
  },
  { id: 'priority', title: 'sentinel.priority', as: 'number' },
  { id: 'offset', title: 'sentinel.offset', as: 'number' },
  { id: 'runId', title: 'sentinel.runId', value: ({ runId }) => runId.slice(0, 8) || null },
  {
    id: 'chosenBy',
    title: 'sentinel.chosenBy',
    value: ({ chosenBy, askedSentinels }) => viewText('of', { some: chosenBy, all: askedSentinels }),
  },
];

export function sentinelFacts({
  primary,
  successors,
  answering,
  known,
  needed,
}: SentinelsView): readonly LabelledValue[] {
  return [
    { title: viewText('sentinel.primaryNow'), value: primary, missing: viewText('sentinel.nobodySays') },
    {
      title: viewText('sentinel.successor'),
      value: successors.length === 0 ? null : successors,
      missing: viewText('ready.nobody'),
    },
    {
      title: viewText('sentinel.votes'),
      value: viewText('sentinel.votesOf', { answering, known, needed }),
      tone: answering < needed ? 'critical' : answering < known ? 'attention' : undefined,
    },
  ];
}
