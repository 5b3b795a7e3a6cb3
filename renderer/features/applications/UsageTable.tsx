// Who uses which data in one system: a row for each group of data, a column for each application, and a cell for each use that was seen.

import { Check, Database, KeyRound, Layers, ListOrdered, Lock } from 'lucide-react';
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
import { ProgressBar } from '../../components/ProgressIndicator.tsx';
import { Scrollable } from '../../components/Screen.tsx';
import { useViewWords } from '../../views/view-words.ts';
import { useWords } from '../../words/words.ts';
import en from './en.json';

const FIRST_APPLICATIONS = 5;
/** More than the least are shown only if they are in use. */
const FIRST_GROUPS = { least: 6, most: 12 };

const ICONS = { queue: ListOrdered, sessions: KeyRound, locks: Lock, cache: Layers, unknown: Database };

interface UsageTableProps {
  readonly inventory: SystemInventory;
  /** Only the applications are known so far. */
  readonly isReading: boolean;
  onCorrect(group: DataGroup): void;
}

export function UsageTable({ inventory, isReading, onCorrect }: UsageTableProps) {
  const t = useWords(en);
  const say = useViewWords();
  const [showsAll, setShowsAll] = useState(false);
  const applications = inventory.applications.slice(0, showsAll ? undefined : FIRST_APPLICATIONS);
  const groups = inventory.groups.filter(
    (group, index) => showsAll || index < (isInUse(group) ? FIRST_GROUPS.most : FIRST_GROUPS.least),
  );
  const hiddenApplications = inventory.applications.length - applications.length;
  const hiddenGroups = inventory.groups.length - groups.length;
  return (
    <>
      <Scrollable label={t('uses')} className="overflow-auto">
        <table className="w-full border-collapse">
          <caption className="sr-only">{t('uses')}</caption>
          <thead>
            <tr>
              <th scope="col" className="small w-2/5 min-w-260 px-8 pb-6 text-start align-bottom font-medium">
                {say(`inventory.members.${inventory.system}`)}
              </th>
              {applications.map((application) => (
                <ApplicationHeader key={application.id} inventory={inventory} application={application} />
              ))}
            </tr>
          </thead>
          <tbody>
            {groups.map((group) => (
              <tr key={`${group.database} ${group.members.join()}`} className="border-t border-line hover:bg-raised">
                <th scope="row" className="max-w-0 p-0 font-normal">
                  <GroupButton group={group} onPress={() => onCorrect(group)} />
                </th>
                {applications.map(({ id }) => {
                  const use = seenUses(group).find(({ application }) => application === id);
                  return (
                    <td key={id} className="px-8 border-s border-line text-center">
                      {use && (
                        <span className="inline-flex items-center gap-4 font-medium text-information">
                          <Check size={15} aria-hidden />
                          {t(`use.${use.as}`)}
                        </span>
                      )}
                    </td>
                  );
                })}
              </tr>
            ))}
          </tbody>
        </table>
      </Scrollable>
      {applications.length === 0 && <p className="py-8 text-muted">{t('noApplications')}</p>}
      {groups.length === 0 && <p className="py-8 text-muted">{t(isReading ? 'sampling' : 'noData')}</p>}
      {isReading && <ProgressBar share={null} label={t('sampling')} />}
      <div className="row justify-between gap-16 pt-6 border-t border-line">
        <span className="small me-auto">
          {[...unattributedHoldsText(inventory), ...otherClientsText(inventory)].map(say).join(' ')}
        </span>
        {hiddenApplications > 0 && (
          <Button kind="quiet" onPress={() => setShowsAll(true)}>
            {t('showAll.applications', { all: inventory.applications.length })}
          </Button>
        )}
        {hiddenGroups > 0 && (
          <Button kind="quiet" onPress={() => setShowsAll(true)}>
            {t('showAll.groups', { all: inventory.groups.length })}
          </Button>
        )}
      </div>
    </>
  );
}

function ApplicationHeader({
  inventory,
  application,
}: Pick<UsageTableProps, 'inventory'> & { readonly application: Application }) {
  const t = useWords(en);
  const say = useViewWords();
  const { name, driver, user, hosts, clients, connections } = application;
  const facts = [driver, user, someOf(hosts, 2)].filter(Boolean).join(' · ');
  return (
    <th scope="col" className="min-w-110 px-8 pb-6 border-s border-line align-top font-normal wrap-break-word">
      <bdi className="block font-semibold">{name || say('inventory.unnamed')}</bdi>
      <span className="small block">
        {connections > 0 ? say(countWithNounText('clients', clients)) : t('notConnected')}
      </span>
      <bdi className="small block">{facts}</bdi>
      <span className="small block text-information">{holdsOf(inventory, application).map(say).join(' · ')}</span>
    </th>
  );
}

function GroupButton({ group, onPress }: { readonly group: DataGroup; onPress(): void }) {
  const say = useViewWords();
  const Icon = ICONS[group.purpose];
  const purpose = purposeText(group);
  const facts = [groupSizeText(group), ...groupPaceTexts(group), ...evidenceTexts(group)].map(say).join(' · ');
  return (
    <AriaButton
      aria-haspopup="dialog"
      onPress={onPress}
      className="row gap-10 w-full px-8 py-3 border-0 bg-transparent text-start text-text cursor-pointer -outline-offset-2"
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
