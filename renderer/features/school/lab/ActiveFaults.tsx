// The faults that were made and not undone. Hidden ones are not here, and nothing on this panel tells whether there are any.

import type { ClassLabState } from '../../../../shared/model/school/class-lab.ts';
import type { LabFaultInfo } from '../../../../shared/model/school/fault-catalogue.ts';
import { RelativeTime } from '../../../components/RelativeTime.tsx';
import { HealthIcon } from '../../../components/Health.tsx';
import { Panel } from '../../../components/Screen.tsx';
import { showToast } from '../../../components/toasts.ts';
import { call } from '../../../rpc/connection.ts';
import { sayWording, useWords } from '../../../words/words.ts';
import en from './en.json';
import { useFaultWork, asFaultWork } from './fault-work.ts';
import { AsyncActionButton, PANEL_HEADER_BUTTON_CLASS } from '../../../components/Button.tsx';

export function ActiveFaults({
  lab,
  faults,
}: {
  readonly lab: ClassLabState;
  readonly faults: readonly LabFaultInfo[];
}) {
  const t = useWords(en);
  const doing = useFaultWork();
  const undoAll = async (): Promise<void> => {
    const { undone } = await asFaultWork(t('working.undo'), call('classLab.undo', {}));
    showToast({ health: 'healthy', text: undone === 0 ? t('undone.none') : t('undone', { undone }) });
  };
  return (
    <Panel
      className={PANEL_HEADER_BUTTON_CLASS}
      title={t('active')}
      aside={<AsyncActionButton act={undoAll}>{t('undo.all')}</AsyncActionButton>}
    >
      {lab.faults.length === 0 && doing === null && <p className="text-muted">{t('active.none')}</p>}
      <ul className="stack gap-10">
        {lab.faults.map(({ id, fault, words, sinceMs }) => {
          const info = faults.find((each) => each.fault === fault);
          const title = info ? sayWording(info.title) : fault;
          return (
            <li key={id} className="flex items-start gap-10 [&>svg]:mt-4">
              <HealthIcon health="attention" decorative />
              <div className="flex-1 min-w-0">
                <p className="wrap-anywhere">{sayWording(words)}</p>
                <p className="small">
                  {title} · <RelativeTime atMs={sinceMs} />
                </p>
              </div>
              <AsyncActionButton
                aria-label={t('undo.named', { title })}
                act={() => asFaultWork(t('working.undo'), call('classLab.undo', { id }))}
              >
                {t('undo')}
              </AsyncActionButton>
            </li>
          );
        })}
      </ul>
    </Panel>
  );
}
