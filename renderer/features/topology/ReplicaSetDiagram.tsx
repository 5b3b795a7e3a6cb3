// The MongoDB replica set: the primary, and below it the other members in the order of the configuration.

import { formatAddress } from '../../../shared/address.ts';
import type { FleetState } from '../../../shared/model/fleet.ts';
import type { FiguresRow } from '../../../shared/model/redis.ts';
import {
  mongoFigure,
  type MongoMember,
  memberFailoverBlocker,
  memberReachability,
} from '../../../shared/model/mongo.ts';
import { RelativeTime } from '../../components/RelativeTime.tsx';
import { Code } from '../../components/Code.tsx';
import { formatNumber, formatRate } from '../../words/format.ts';
import { useWords } from '../../words/words.ts';
import { href, useRoute } from '../../route.ts';
import { cardHealth, lacksMajority, memberReplicationLink, membersInOrder } from './node-facts.ts';
import { ReplicationTree } from './ReplicationTree.tsx';
import { ServerCard } from './ServerCard.tsx';
import en from './en.json';

export interface ReplicaSetDiagramProps {
  readonly fleet: FleetState;
  readonly selected: string | undefined;
  readonly isPortEnough: boolean;
}

export function ReplicaSetDiagram({ fleet, selected, isPortEnough }: ReplicaSetDiagramProps) {
  const t = useWords(en);
  const members = membersInOrder(fleet.mongoMembers);
  const primary = members.find(({ key }) => key === fleet.mongo?.primary || fleet.mongo?.mode === 'standalone');
  const cardOf = (member: MongoMember) => (
    <MemberCard
      key={member.key}
      member={member}
      source={
        member.syncSource === null || member.syncSource === primary?.key
          ? undefined
          : fleet.mongoMembers[member.syncSource]
      }
      figures={fleet.mongoFigures[member.key]}
      isMajorityLost={lacksMajority(fleet.mongo)}
      isSelected={selected === member.key}
      isPortEnough={isPortEnough}
    />
  );
  const vacancy = (
    <p className="row justify-center min-h-56 border-2 border-dashed border-critical rounded-small font-semibold text-critical">
      {t('set.noPrimary')}
    </p>
  );
  return (
    <ReplicationTree
      primary={primary ? cardOf(primary) : vacancy}
      abreast={4}
      followers={members
        .filter((member) => member !== primary)
        .map((member) => ({
          key: member.key,
          link: memberReplicationLink(member, fleet.mongoFigures[member.key]),
          card: cardOf(member),
        }))}
    />
  );
}

export interface MemberCardProps {
  readonly member: MongoMember;
  /** What it syncs from, where that is not the primary. */
  readonly source: MongoMember | undefined;
  readonly figures: FiguresRow | undefined;
  readonly isMajorityLost: boolean;
  readonly isSelected: boolean;
  readonly isPortEnough: boolean;
}

export function MemberCard({ member, source, figures, isMajorityLost, isSelected, isPortEnough }: MemberCardProps) {
  const isPrimary = member.state === 'PRIMARY';
  const { screen } = useRoute();
  const addressOf = ({ host, port }: MongoMember): string =>
    isPortEnough ? `:${port}` : formatAddress({ host, port });
  return (
    <ServerCard
      href={isSelected ? href(screen) : href(screen, undefined, { member: member.key })}
      health={cardHealth(member.health, isMajorityLost && memberReachability(member) === 'live')}
      name={addressOf(member)}
      title={formatAddress(member)}
      presence={memberReachability(member)}
      isSelected={isSelected}
      tag={<MemberStateLabel state={member.state} />}
      tagName={isPrimary ? 'primary of the set' : undefined}
      id={member.key}
      colour={isPrimary ? 'var(--healthy)' : undefined}
    >
      <span className="small">
        <MemberWords
          member={member}
          figures={figures}
          isMajorityLost={isMajorityLost}
          source={source && addressOf(source)}
        />
      </span>
    </ServerCard>
  );
}

function MemberWords({
  member,
  figures,
  isMajorityLost,
  source,
}: {
  readonly isMajorityLost: boolean;
  readonly member: MongoMember;
  readonly figures: FiguresRow | undefined;
  readonly source: string | undefined;
}) {
  const t = useWords(en);
  const standing = memberReachability(member);
  if (standing !== 'live') {
    return (
      <>
        {t(`node.${standing}`)}
        {member.lastSeenMs > 0 && (
          <>
            {' · '}
            <RelativeTime atMs={member.lastSeenMs} />
          </>
        )}
      </>
    );
  }
  if (member.arbiter) return t('set.arbiter');
  const ops = mongoFigure(figures, 'opsPerSecond');
  const connections = mongoFigure(figures, 'connections');
  const isFollower = member.state !== 'PRIMARY' && member.key !== 'standalone';
  const isReady = memberFailoverBlocker(member, mongoFigure(figures, 'lagMs')) === null;
  const words = [
    isFollower ? t(isMajorityLost ? 'set.noMajority' : isReady ? 'set.electable' : 'set.notElectable') : null,
    isFollower || ops === null ? null : t('node.ops', { rate: formatRate(ops) }),
    isFollower || connections === null ? null : t('set.connections', { open: formatNumber(connections) }),
    member.priority === null || member.priority === 1 ? null : t('set.priority', { priority: String(member.priority) }),
    member.votes === 0 ? t('set.noVote') : null,
    member.hidden ? t('set.hidden') : null,
    member.delaySeconds > 0 ? t('set.delayed', { delay: member.delaySeconds * 1_000 }) : null,
  ].filter((word) => word !== null);
  return (
    <>
      {words.join(' · ')}
      {source !== undefined && (
        <>
          {' · '}
          {t('set.syncsFrom')} <Code>{source}</Code>
        </>
      )}
    </>
  );
}

type KnownState = keyof typeof en extends infer Key ? (Key extends `state.${infer State}` ? State : never) : never;

/** A member's state in a word; one the catalogue does not know is shown as the server says it. */
export function MemberStateLabel({ state }: { readonly state: string }) {
  const t = useWords(en);
  return isKnown(state) ? t(`state.${state}`) : <Code>{state}</Code>;
}

function isKnown(state: string): state is KnownState {
  return Object.hasOwn(en, `state.${state}`);
}
