// Every fault, by its kind: what it is, where it hits and its button.

import { useState } from 'react';
import type { ClassLabState } from '../../../../shared/model/school/class-lab.ts';
import { LAB_FAULT_GROUPS, type LabFaultInfo } from '../../../../shared/model/school/fault-catalogue.ts';
import { SelectField } from '../../../components/Field.tsx';
import { Disclosure, Panel, Fold } from '../../../components/Screen.tsx';
import { showToast } from '../../../components/toasts.ts';
import { call } from '../../../rpc/connection.ts';
import { sayWording, useWords } from '../../../words/words.ts';
import en from './en.json';
import { useFaultWork, asFaultWork } from './fault-work.ts';
import { AsyncActionButton } from '../../../components/Button.tsx';
import { Advice } from '../../../components/advice/Advice.tsx';

/** No server has this name: the lab picks one. */
const ANY = '*';

export function LabFaultList({
  lab,
  faults,
}: {
  readonly lab: ClassLabState;
  readonly faults: readonly LabFaultInfo[];
}) {
  const t = useWords(en);
  // There are many outages, so only those of this shape are shown.
  const shown = faults.filter(({ group, shapes }) => group !== 'outage' || shapes.some((shape) => shape === lab.shape));
  return (
    <Panel title={t('faults')} aside={t('faults.only')}>
      <div>
        {LAB_FAULT_GROUPS.filter((group) => shown.some((info) => info.group === group)).map((group) => (
          <Fold
            key={group}
            title={t(`group.${group}`)}
            aside={shown
              .filter((info) => info.group === group)
              .map(({ title }) => sayWording(title))
              .join(' · ')}
          >
            <ul className="grid grid-cols-2 min-[1800px]:grid-cols-4 gap-10">
              {shown
                .filter((info) => info.group === group)

                .map((info) => (
                  <FaultCard key={info.fault} lab={lab} info={info} />
                ))}
            </ul>
          </Fold>
        ))}
      </div>
    </Panel>
  );
}

function FaultCard({ lab, info }: { readonly lab: ClassLabState; readonly info: LabFaultInfo }) {
  const t = useWords(en);
  const [chosen, setChosen] = useState(ANY);
  const { fault, kinds, shapes } = info;
  const title = sayWording(info.title);
  const isBusy = useFaultWork() !== null;
  const names = lab.servers.filter(({ kind }) => kinds.includes(kind)).map(({ name }) => name);
  const on = names.includes(chosen) ? chosen : undefined;
  const made = lab.faults.filter((each) => each.fault === fault);
  const inject = async (): Promise<void> => {
    const { words } = await asFaultWork(t('working.break', { title }), call('classLab.inject', { fault, on }));
    showToast({ health: 'attention', text: sayWording(words) });
  };
  const undo = async (): Promise<void> => {
    for (const { id } of made) await asFaultWork(t('working.undo'), call('classLab.undo', { id }));
  };
  return (
    <li className="stack gap-8 p-12 border border-line rounded-small">
      <h3 className="text-body font-semibold">{title}</h3>
      <p className="text-muted">{sayWording(info.what)}</p>
      <div className="flex-1">
        <Disclosure summary={t('fault.more')}>
          <dl className="stack gap-2">
            <dt className="small font-semibold">{t('fault.seen')}</dt>
            <dd>{sayWording(info.seen)}</dd>
            <dt className="small font-semibold mt-6">{t('fault.repair')}</dt>
            <dd>
              <Advice>{sayWording(info.repair)}</Advice>
            </dd>
          </dl>
        </Disclosure>
      </div>
      {lab.shape !== null && shapes.includes(lab.shape) ? (
        <div className="flex items-end justify-end gap-8">
          {names.length > 0 && (
            <div className="flex-1 min-w-0">
              <SelectField
                label={t('server')}
                value={on ?? ANY}
                onChange={setChosen}
                choices={[
                  { value: ANY, label: t('fault.any') },
                  ...names.map((name) => ({ value: name, label: name })),
                ]}
              />
            </div>
          )}
          <AsyncActionButton
            kind="danger"
            isDisabled={isBusy}
            aria-label={t('fault.make.named', { title })}
            act={inject}
          >
            {t('fault.make')}
          </AsyncActionButton>
          <AsyncActionButton isDisabled={made.length === 0} aria-label={t('undo.named', { title })} act={undo}>
            {t('undo')}
          </AsyncActionButton>
        </div>
      ) : (
        <p className="small">{t('needs', { shapes: shapes.join(', ') })}</p>
      )}
    </li>
  );
}
