// The applications of one system on one side, its data on the other, and a line for each use that was seen.

import { Database, KeyRound, Layers, ListOrdered, Lock } from 'lucide-react';
import { useState } from 'react';
import { Button as AriaButton } from 'react-aria-components';
import type { Application, DataGroup } from '../../../shared/model/apps/inventory.ts';
import { someOf } from '../../../shared/text.ts';
import {
  evidenceTexts,
  groupLabel,
  groupPaceTexts,
  groupSizeText,
  holdsOf,
  isInUse,
  otherClientsText,
  purposeText,
  seenUses,
  unattributedHoldsText,
  type SystemInventory,
} from '../../../shared/views/applications/inventory.ts';
import { countWithNounText } from '../../../shared/views/view.ts';
import { Button } from '../../components/Button.tsx';
import { Tag } from '../../components/Health.tsx';
import { useViewWords } from '../../views/view-words.ts';
import { useWords } from '../../words/words.ts';
import en from './en.json';

/** Rows have fixed heights in pixels, so that the lines need no measuring. */
const APPLICATION_ROW = 76;
const GROUP_ROW = 56;
const FIRST_APPLICATIONS = 5;
/** More than the least are shown only if they are in use. */
const FIRST_GROUPS = { least: 6, most: 12 };

const ICONS = { queue: ListOrdered, sessions: KeyRound, locks: Lock, cache: Layers, unknown: Database };
const CARD = 'size-full px-10 border border-line rounded-small bg-raised text-start text-text';

const idOf = ({ database, members }: DataGroup): string => `${database} ${members.join()}`;

interface UsageMapProps {
  readonly inventory: SystemInventory;
  onCorrect(group: DataGroup): void;
}

export function UsageMap({ inventory, onCorrect }: UsageMapProps) {
  const t = useWords(en);
  const say = useViewWords();
  const [showsAll, setShowsAll] = useState(false);
  const [pointed, setPointed] = useState<string>();
  const applications = inventory.applications.slice(0, showsAll ? undefined : FIRST_APPLICATIONS);
  const groups = inventory.groups.filter(
    (group, index) => showsAll || index < (isInUse(group) ? FIRST_GROUPS.most : FIRST_GROUPS.least),
  );
  const hidden = inventory.applications.length + inventory.groups.length - applications.length - groups.length;
  const height = Math.max(applications.length * APPLICATION_ROW, groups.length * GROUP_ROW, GROUP_ROW);
  // The applications are spread over the height, so that their lines are flat enough to follow.
  const applicationRow = height / Math.max(1, applications.length);
  const lines = groups.flatMap((group, to) =>
    seenUses(group).flatMap((use) => {
      const from = applications.findIndex(({ id }) => id === use.application);
      const isDimmed = pointed !== undefined && pointed !== idOf(group) && pointed !== use.application;
      return from < 0 ? [] : [{ ...use, isDimmed, from: (from + 0.5) * applicationRow, to: (to + 0.5) * GROUP_ROW }];
    }),
  );
  const pointing = (at: string) => ({
    onPointerEnter: () => setPointed(at),
    onPointerLeave: () => setPointed(undefined),
  });
  return (
    <>
      <div className="grid grid-cols-[minmax(0,5fr)_minmax(48px,2fr)_minmax(0,6fr)]">
        <ul aria-label={t('screen')} className="stack justify-around">
          {applications.length === 0 && <li className="py-16 text-muted">{t('noApplications')}</li>}
          {applications.map((application) => (
            <li key={application.id} className="py-3" style={{ height: APPLICATION_ROW }} {...pointing(application.id)}>
              <ApplicationCard inventory={inventory} application={application} />
            </li>
          ))}
        </ul>
        <svg
          aria-hidden
          className="w-full rtl:-scale-x-100"
          height={height}
          viewBox={`0 0 100 ${height}`}
          preserveAspectRatio="none"
          fill="none"
        >
          {lines.map(({ from, to, as, isDimmed }) => (
            <path
              key={`${from} ${to}`}
              d={`M0 ${from} C50 ${from} 50 ${to} 100 ${to}`}
              vectorEffect="non-scaling-stroke"
              stroke="var(--information)"
              strokeWidth={as === 'consumer' ? 3 : 1.25}
              opacity={isDimmed ? 0.1 : 0.9}
            />
          ))}
        </svg>
        <ul aria-label={t('data')}>
          {groups.length === 0 && <li className="py-16 text-muted">{t('noData')}</li>}
          {groups.map((group) => (
            <li key={idOf(group)} className="py-3" style={{ height: GROUP_ROW }} {...pointing(idOf(group))}>
              <GroupCard group={group} onPress={() => onCorrect(group)} />
            </li>
          ))}
        </ul>
      </div>
      <div className="row justify-between gap-16 mt-6">
        <span className="small">
          {[...unattributedHoldsText(inventory), ...otherClientsText(inventory)].map(say).join(' ')}
        </span>
        {hidden > 0 && (
          <Button kind="quiet" onPress={() => setShowsAll(true)}>
            {t('showMore', { count: hidden })}
          </Button>
        )}
      </div>
    </>
  );
}

function ApplicationCard({
  inventory,
  application,
}: Pick<UsageMapProps, 'inventory'> & { readonly application: Application }) {
  const t = useWords(en);
  const say = useViewWords();
  const { name, driver, user, hosts, clients, connections } = application;
  const facts = [driver, user, someOf(hosts, 2)].filter(Boolean).join(' · ');
  const holds = holdsOf(inventory, application).map(say).join(' · ');
  return (
    <div className={`${CARD} stack justify-center gap-1`}>
      <div className="row justify-between gap-8">
        <bdi className="truncate font-semibold">{name || say('inventory.unnamed')}</bdi>
        <span className="small flex-none">
          {connections > 0 ? say(countWithNounText('clients', clients)) : t('notConnected')}
        </span>
      </div>
      <span className="small truncate" title={facts}>
        <bdi>{facts}</bdi>
      </span>
      {holds && (
        <span className="small truncate text-information" title={holds}>
          {holds}
        </span>
      )}
    </div>
  );
}

function GroupCard({ group, onPress }: { readonly group: DataGroup; onPress(): void }) {
  const say = useViewWords();
  const Icon = ICONS[group.purpose];
  const purpose = purposeText(group);
  const facts = [groupSizeText(group), ...groupPaceTexts(group), ...evidenceTexts(group)].map(say).join(' · ');
  return (
    <AriaButton
      aria-haspopup="dialog"
      onPress={onPress}
      className={`${CARD} row gap-10 cursor-pointer data-hovered:bg-hover`}
    >
      <Icon size={16} aria-hidden className={`flex-none ${purpose ? 'text-information' : 'text-muted'}`} />
      <span className="stack min-w-0 grow">
        <span className="truncate">
          <bdi dir="ltr" className="font-code text-[12.5px]">
            {groupLabel(group)}
          </bdi>
        </span>
        <span className="small truncate" title={facts}>
          {facts}
        </span>
      </span>
      {purpose && <Tag tone="information">{say(purpose)}</Tag>}
    </AriaButton>
  );
}
