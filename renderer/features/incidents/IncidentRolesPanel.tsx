// Who does what, as free text: the console knows nobody.

import { Plus, X } from 'lucide-react';
import { INCIDENT_PHASES, type IncidentPerson, type IncidentState } from '../../../shared/model/alerting/incident.ts';
import { Button } from '../../components/Button.tsx';
import { CheckboxField, TextField } from '../../components/Field.tsx';
import { Panel } from '../../components/Screen.tsx';
import { sayText, useWords } from '../../words/words.ts';
import { call } from '../../rpc/connection.ts';
import { formatTimeOrDateTime } from '../../words/format.ts';
import { SaveOnBlurGroup, useSaveOnBlurDraft, callWithErrorToast } from './editing.tsx';
import { personAndMachine } from '../../../shared/model/audit.ts';
import en from './en.json';

export function IncidentRolesPanel({ state }: { readonly state: IncidentState }) {
  const t = useWords(en);
  const incidentId = state.incident.id;
  const save = (people: readonly IncidentPerson[]): Promise<unknown> =>
    call('incidents.update', { incidentId, people: people.filter(({ role, name }) => role !== '' || name !== '') });
  const { value: people, change, leave, set } = useSaveOnBlurDraft(`incident ${incidentId} people`, state.people, save);
  const edit = (index: number, fields: Partial<IncidentPerson>): void =>
    change(people.map((person, position) => (position === index ? { ...person, ...fields } : person)));
  return (
    <Panel
      title={t('people.title')}
      aside={
        <Button
          kind="quiet"
          icon
          aria-label={t('people.add')}
          onPress={() => change([...people, { role: '', name: '' }])}
        >
          <Plus size={15} aria-hidden />
        </Button>
      }
    >
      {people.length === 0 && <p className="text-muted text-[12px]">{t('people.none')}</p>}
      <SaveOnBlurGroup onLeave={leave}>
        <ul className="stack gap-10">
          {people.map(({ role, name }, index) => (
            <li key={index} className="grid grid-cols-[minmax(0,1fr)_minmax(0,1fr)_auto] gap-8 items-end">
              <TextField
                label={t('people.role')}
                placeholder={t('people.rolePlaceholder')}
                value={role}
                onChange={(value) => edit(index, { role: value })}
              />
              <TextField label={t('people.name')} value={name} onChange={(value) => edit(index, { name: value })} />
              <Button
                kind="quiet"
                icon
                aria-label={t('people.remove', { name: name || role })}
                onPress={() => set(people.filter((_, position) => position !== index))}
              >
                <X size={14} aria-hidden />
              </Button>
            </li>
          ))}
        </ul>
      </SaveOnBlurGroup>
      {state.contacts.length > 0 && (
        <>
          <h3 className="small font-semibold mt-12">{t('people.contacts')}</h3>
          <ol>
            {state.contacts.map((contact, index) => (
              <li key={index} className="wrap-anywhere">
                <bdi>{contact}</bdi>
              </li>
            ))}
          </ol>
        </>
      )}
    </Panel>
  );
}

/** What is to be thought of in the present phase, ticked by whom and when, and the way to the next phase. */
export function IncidentPhaseChecklist({ state }: { readonly state: IncidentState }) {
  const t = useWords(en);
  const { id: incidentId, phase, closedMs } = state.incident;
  const next = INCIDENT_PHASES[INCIDENT_PHASES.indexOf(phase) + 1];
  const nameOf = (one: string): string => sayText({ key: `incident.phase.${one}` });
  return (
    <Panel title={t('checklist.title', { phase: nameOf(phase) })}>
      <ul className="stack gap-10 mb-14">
        {Object.values(state.tasks)
          .filter((task) => task.phase === phase)
          .map(({ id: task, done }) => (
            <li key={task}>
              <CheckboxField
                label={sayText({ key: `incident.task.${task}` })}
                isSelected={done !== null}
                onChange={(isDone) => void callWithErrorToast('incidents.tick', { incidentId, task, done: isDone })}
              />
              {done !== null && (
                <p className="small ms-24">
                  {t('checklist.doneBy', {
                    name: personAndMachine(done.by, done.machine),
                    when: formatTimeOrDateTime(done.atMs),
                  })}
                </p>
              )}
            </li>
          ))}
      </ul>
      {next !== undefined && closedMs === null && (
        <Button onPress={() => void callWithErrorToast('incidents.advance', { incidentId, to: next })}>
          {t('checklist.next', { phase: nameOf(next) })}
        </Button>
      )}
    </Panel>
  );
}
