// A scenario tells only what users complain of. Its story is shown when somebody asks for it.

import { useState } from 'react';
import type { ClassLabState } from '../../../../shared/model/school/class-lab.ts';
import type { FaultScenarioInfo } from '../../../../shared/model/school/fault-catalogue.ts';
import type { RevealedFault } from '../../../../shared/model/school/faults.ts';
import { RelativeTime } from '../../../components/RelativeTime.tsx';
import { Dialog } from '../../../components/Dialog.tsx';
import { SelectField, TextField } from '../../../components/Field.tsx';
import { Panel } from '../../../components/Screen.tsx';
import { call } from '../../../rpc/connection.ts';
import { sayWording, useWords } from '../../../words/words.ts';
import { parseInteger } from '../../../../shared/input/numbers.ts';
import en from './en.json';
import { AsyncActionButton, PANEL_HEADER_BUTTON_CLASS } from '../../../components/Button.tsx';
import { Advice } from '../../../components/advice/Advice.tsx';

interface ScenariosProps {
  readonly lab: ClassLabState;
  readonly scenarios: readonly FaultScenarioInfo[];
}

export function FaultScenariosPanel({ lab, scenarios }: ScenariosProps) {
  const t = useWords(en);
  const [revealed, setRevealed] = useState<RevealedFault>();
  const running = scenarios.find(({ id }) => id === lab.scenario?.id);
  return (
    <Panel
      className={PANEL_HEADER_BUTTON_CLASS}
      title={t('scenarios')}
      aside={
        <AsyncActionButton act={() => call('classLab.reveal', {}).then(setRevealed)}>{t('reveal')}</AsyncActionButton>
      }
    >
      {running && lab.scenario ? (
        <div className="stack gap-6">
          <p className="font-semibold">{sayWording(running.title)}</p>
          <p>{sayWording(running.complaint)}</p>
          <p className="small">
            {t('scenario.seed', { seed: String(lab.scenario.seed) })} · <RelativeTime atMs={lab.scenario.startedMs} />
          </p>
          <p className="small">{t(lab.scenario.isRevealed ? 'scenario.revealed' : 'scenario.running')}</p>
        </div>
      ) : (
        <ScenarioChoice
          scenarios={scenarios.filter(({ shapes }) => lab.shape !== null && shapes.includes(lab.shape))}
        />
      )}
      {revealed && <Story revealed={revealed} onClose={() => setRevealed(undefined)} />}
    </Panel>
  );
}

function ScenarioChoice({ scenarios }: Pick<ScenariosProps, 'scenarios'>) {
  const t = useWords(en);
  const [chosen, setChosen] = useState<string>();
  const [typed, setTyped] = useState(() => String(Math.floor(Math.random() * 1000)));
  const scenario = scenarios.find(({ id }) => id === chosen) ?? scenarios[0];
  if (!scenario) return <p className="text-muted">{t('scenarios.none')}</p>;
  const seed = parseInteger(typed, 0, 999_999_999);
  const isSeed = seed !== undefined;
  return (
    <div className="stack gap-10">
      <div className="grid grid-cols-[2fr_1fr] gap-10 items-start">
        <SelectField
          label={t('scenario')}
          value={scenario.id}
          onChange={setChosen}
          choices={scenarios.map(({ id, title }) => ({ value: id, label: sayWording(title) }))}
        />
        <TextField
          code
          label={t('seed')}
          value={typed}
          onChange={setTyped}
          error={isSeed ? undefined : t('seed.bad')}
        />
      </div>
      <p>{sayWording(scenario.complaint)}</p>
      <div className="row justify-between gap-10">
        <p className="small">{t('seed.help')}</p>
        <AsyncActionButton
          kind="danger"
          isDisabled={!isSeed}
          act={() => call('classLab.scenario', { id: scenario.id, seed: seed! })}
        >
          {t('scenario.start')}
        </AsyncActionButton>
      </div>
    </div>
  );
}

function Story({ revealed, onClose }: { readonly revealed: RevealedFault; readonly onClose: () => void }) {
  const t = useWords(en);
  const { scenario, faults, missed } = revealed;
  return (
    <Dialog isOpen title={t('story')} onClose={onClose}>
      <div className="stack gap-14">
        {scenario && <p>{sayWording(scenario.story)}</p>}
        {!scenario && faults.length === 0 && <p className="text-muted">{t('story.none')}</p>}
        <ol className="stack gap-10">
          {faults.map(({ id, words, repair, sinceMs }) => (
            <li key={id} className="ps-10 border-s-2 border-line-strong">
              <p className="small">
                <RelativeTime atMs={sinceMs} />
              </p>
              <p className="font-semibold">{sayWording(words)}</p>
              <p className="text-muted">
                <Advice>{sayWording(repair)}</Advice>
              </p>
            </li>
          ))}
        </ol>
        {missed.map((words) => (
          <p key={words.en} className="text-attention">
            {sayWording(words)}
          </p>
        ))}
      </div>
    </Dialog>
  );
}
