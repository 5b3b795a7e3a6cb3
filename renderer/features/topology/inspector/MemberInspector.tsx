// All of one MongoDB member.

import { formatAddress } from '../../../../shared/address.ts';
import type { FleetState } from '../../../../shared/model/fleet.ts';
import { isElectable, mongoFigure, type MongoMember, memberReachability } from '../../../../shared/model/mongo.ts';
import { MONGO_READINGS, type MongoFigure } from '../../../../shared/readings/mongo.ts';
import { RelativeTime } from '../../../components/RelativeTime.tsx';
import { ButtonLink } from '../../../components/Button.tsx';
import { formatDateTime, formatLocalisedDuration, formatNumber, formatSize } from '../../../words/format.ts';
import { useViewWords } from '../../../views/view-words.ts';
import { useWords } from '../../../words/words.ts';
import { href } from '../../../route.ts';
import { type InspectorProperty, InspectorPropertyList, ServerInspector } from './ServerInspector.tsx';
import { MemberStateLabel } from '../ReplicaSetDiagram.tsx';
import en from '../en.json';

export function MemberInspector({ member, fleet }: { readonly member: MongoMember; readonly fleet: FleetState }) {
  const t = useWords(en);
  return (
    <ServerInspector
      kind={t('mongo')}
      address={formatAddress(member)}
      tag={<MemberStateLabel state={member.state} />}
      health={member.health}
      trouble={member.trouble}
      actions={<Actions member={member} />}
    >
      <InspectorPropertyList title={t('inspector.state')} facts={useStateFacts(member, fleet)} />
      <InspectorPropertyList title={t('inspector.figures')} facts={useFigureFacts(member, fleet)} />
      <InspectorPropertyList title={t('inspector.identity')} facts={useIdentityFacts(member)} />
    </ServerInspector>
  );
}

function Actions({ member }: { readonly member: MongoMember }) {
  const t = useWords(en);
  const canLead = member.state === 'SECONDARY' && isElectable(member);
  return (
    <>
      {canLead && (
        <ButtonLink kind="primary" href={href('runbooks', 'mongo.failover', { successor: member.key })}>
          {t('inspector.makePrimary')}
        </ButtonLink>
      )}
      {member.state === 'PRIMARY' && (
        <ButtonLink kind="primary" href={href('runbooks', 'mongo.failover')}>
          {t('inspector.stepDown')}
        </ButtonLink>
      )}
      {!member.arbiter && <ButtonLink href={href('lag')}>{t('inspector.showLag')}</ButtonLink>}
    </>
  );
}

function useStateFacts(member: MongoMember, fleet: FleetState): InspectorProperty[] {
  const t = useWords(en);
  const source = member.syncSource === null ? undefined : fleet.mongoMembers[member.syncSource];
  return [
    [t('inspector.field.presence'), t(`inspector.presence.${memberReachability(member)}`)],
    [
      t('inspector.field.lastSeen'),
      member.presence === 'live' || member.lastSeenMs === 0 ? null : (
        <RelativeTime key="age" atMs={member.lastSeenMs} />
      ),
    ],
    [t('inspector.field.syncSource'), source ? formatAddress(source) : null],
    [t('inspector.field.priority'), member.priority === null ? null : formatNumber(member.priority, 2)],
    [t('inspector.field.votes'), member.votes === null ? null : formatNumber(member.votes)],
    [t('inspector.field.hidden'), member.hidden === null ? null : t(member.hidden ? 'inspector.yes' : 'inspector.no')],
    [
      t('inspector.field.delay'),
      member.delaySeconds === 0 ? null : formatLocalisedDuration(member.delaySeconds * 1_000),
    ],
    [t('inspector.field.elected'), member.electedMs === null ? null : formatDateTime(member.electedMs)],
  ];
}

function useFigureFacts(member: MongoMember, fleet: FleetState): InspectorProperty[] {
  const t = useWords(en);
  const say = useViewWords();
  if (member.arbiter) return [];
  const row = fleet.mongoFigures[member.key];
  const shown = (figure: MongoFigure, words: (value: number) => string): string => {
    const value = mongoFigure(row, figure);
    return value === null ? '–' : words(value);
  };
  const rate = (value: number): string => formatNumber(value, value < 10 ? 1 : 0);
  const pair = (some: MongoFigure, limit: MongoFigure): string =>
    `${shown(some, formatSize)} / ${shown(limit, formatSize)}`;
  return [
    [
      say(MONGO_READINGS.lagMs.title),
      member.state === 'PRIMARY' ? null : shown('lagMs', (value) => formatLocalisedDuration(Math.round(value))),
    ],
    [say(MONGO_READINGS.opsPerSecond.title), shown('opsPerSecond', rate)],
    [t('inspector.field.inserts'), shown('insertsPerSecond', rate)],
    [t('inspector.field.queries'), shown('queriesPerSecond', rate)],
    [t('inspector.field.updates'), shown('updatesPerSecond', rate)],
    [t('inspector.field.deletes'), shown('deletesPerSecond', rate)],
    [say(MONGO_READINGS.connections.title), shown('connections', rate)],
    [say(MONGO_READINGS.cacheUsedBytes.title), pair('cacheUsedBytes', 'cacheMaxBytes')],
    [t('inspector.field.dirty'), shown('cacheDirtyBytes', formatSize)],
  ];
}

function useIdentityFacts(member: MongoMember): InspectorProperty[] {
  const t = useWords(en);
  return [
    [t('inspector.field.version'), member.version],
    [t('inspector.field.memberId'), String(member.memberId)],
    [t('inspector.field.electionId'), member.electionId],
  ];
}
