// In the plan of a revert: every write of its period in groups, each with a chart and a check box that decides whether it is taken back.

import { useMemo, useState, type ReactNode } from 'react';
import en from './en.json';
import type { RevertLedger as Ledger, WriteGroup } from '../../../../shared/model/revert.ts';
import type { Plan } from '../../../../shared/model/run.ts';
import {
  choiceInWindow,
  choiceWith,
  formatTimesOfDay,
  describeLedger,
  describeWriteShape,
  LEDGER_COLUMNS,
} from '../../../../shared/timeline/ledger-view.ts';
import { Button } from '../../../components/Button.tsx';
import { CheckboxField } from '../../../components/Field.tsx';
import { Fold, FoldList } from '../../../components/Screen.tsx';
import { ErrorNote, Skeleton } from '../../../components/States.tsx';
import { useViewWords } from '../../../views/view-words.ts';
import { useWords } from '../../../words/words.ts';
import { useBackupPreview } from '../timeline/BackupPreviewProgress.tsx';
import { ViewTable } from '../../../views/ViewTable.tsx';
import type { TimePeriod } from '../../../../shared/model/timeline.ts';
import { RunningWriteNotice } from '../timeline/RunningWriteNotice.tsx';
import { WriteGroupChart } from './WriteGroupChart.tsx';
import { someOf } from '../../../../shared/text.ts';

type Choose = (group: WriteGroup, verdict: 'taken' | 'kept') => void;

export interface RevertLedgerProps {
  readonly plan: Plan;
  /** The form's values, which are ahead of the plan's while it is read again. */
  readonly values: Readonly<Record<string, string>>;
  readonly onChange: (name: string, value: string) => void;
}

/** A plan is read again every few seconds, which must not begin its previews anew. */
export function useRevertRequest({ profileId, parameters }: Plan) {
  const asked = JSON.stringify(parameters);
  return useMemo(() => ({ profileId, parameters: JSON.parse(asked) as Plan['parameters'] }), [profileId, asked]);
}

export function RevertLedger({ plan, values, onChange }: RevertLedgerProps) {
  const t = useWords(en);
  const say = useViewWords();
  const { state, error, retry } = useBackupPreview('timeline.ledger', useRevertRequest(plan));
  // The list stays while the next one is read, so that the check box under the pointer does not move.
  const [ledgers, setLedgers] = useState<readonly Ledger[]>();
  if (state?.result && state.result !== ledgers) setLedgers(state.result);
  if (ledgers?.length === 0) return null;
  const change = (changed: Readonly<Record<string, string>>): void => {
    for (const [name, value] of Object.entries(changed)) onChange(name, value);
  };
  const choose: Choose = (group, verdict) => change(choiceWith({ ...plan.parameters, ...values }, group, verdict));
  const collections = (ledgers ?? []).flatMap(({ database, groups }) =>
    groups.flatMap(({ verdict, container }) => (database === 'mongo' && verdict === 'taken' ? container : [])),
  );
  const isTaken = ({ id, verdict }: WriteGroup): boolean =>
    !values['keep']?.includes(id) && (verdict === 'taken' || values['take']?.includes(id) === true);
  const unsure = (ledgers ?? []).flatMap(({ groups }) => groups.filter(({ verdict }) => verdict === 'unsure'));
  const names = someOf([...new Set(unsure.map(({ container }) => container))]);
  const warnings = (['mayGoOn', 'reachesEdge'] as const).filter((doubt) => ledgers?.some((ledger) => ledger[doubt]));
  return (
    <>
      <RunningWriteNotice collections={collections} />
      {error && <ErrorNote error={error} onRetry={retry} />}
      <FoldList>
        <Fold
          title={say('ledger.title')}
          aside={unsure.length > 0 && <span className="text-attention">{t('ledger.decide', { names })}</span>}
        >
          {ledgers?.map((ledger) => (
            <Groups
              key={`${ledger.database} ${ledger.fromMs}`}
              ledger={ledger}
              isTaken={isTaken}
              choose={choose}
              onWindow={(window) => change(choiceInWindow(ledgers, window))}
            />
          ))}
          {!ledgers && !error && <Skeleton lines={2} height={28} />}
        </Fold>
        {warnings.map((doubt) => (
          <p key={doubt} className="pb-8 text-attention">
            {say(`ledger.${doubt}`)}
          </p>
        ))}
      </FoldList>
    </>
  );
}

interface GroupsProps {
  readonly ledger: Ledger;
  readonly isTaken: (group: WriteGroup) => boolean;
  readonly choose: Choose;
  readonly onWindow: (window: TimePeriod) => void;
}

function Groups({ ledger, isTaken, choose, onWindow }: GroupsProps) {
  const t = useWords(en);
  const say = useViewWords();
  const [showsUsual, setShowsUsual] = useState(false);
  const isUsual = ({ reason }: WriteGroup): boolean => reason === 'usual';
  const usual = ledger.groups.filter(isUsual).length;
  const nameOf = (group: WriteGroup) => ({ where: group.container, what: say(describeWriteShape(group)) });
  const withCheckbox = (group: WriteGroup, cell: ReactNode): ReactNode => (
    <CheckboxField
      label={
        <>
          {cell}
          <span className="sr-only">{say(describeWriteShape(group))}</span>
        </>
      }
      isDisabled={!group.canChoose}
      isSelected={isTaken(group)}
      onChange={(isSelected) => choose(group, isSelected ? 'taken' : 'kept')}
    />
  );
  // A drop or a flush is one write, which says nothing of its size.
  const withAll = ({ operation }: WriteGroup, cell: ReactNode): ReactNode =>
    /^(?:drop|dropDatabase|flushall|flushdb)$/i.test(operation) ? t('ledger.all') : cell;
  const withKeep = (group: WriteGroup, cell: ReactNode): ReactNode => (
    <div className="row gap-8">
      {cell}
      {group.verdict === 'unsure' && (
        <Button kind="quiet" aria-label={t('ledger.keepOne', nameOf(group))} onPress={() => choose(group, 'kept')}>
          {t('ledger.keep')}
        </Button>
      )}
    </div>
  );
  // The dragged window stays until the ledger that has it arrives.
  const [dragged, setDragged] = useState<{ readonly of: Ledger; readonly window: TimePeriod | null }>();
  const window = (dragged?.of === ledger && dragged.window) || ledger.window;
  const onDrag = (chosen: TimePeriod | null, isDone: boolean): void => {
    setDragged({ of: ledger, window: chosen });
    if (chosen && isDone) onWindow(chosen);
  };
  const withChart = (group: WriteGroup, cell: ReactNode): ReactNode => (
    <div className="small">
      {cell}
      <WriteGroupChart group={group} period={ledger} window={window} onDrag={onDrag} />
      <div dir="ltr" className="flex justify-between w-260 text-[10px]">
        {[ledger.fromMs, ledger.toMs].map((atMs, end) => (
          <span key={end}>{formatTimesOfDay({ fromMs: atMs, toMs: atMs })}</span>
        ))}
      </div>
    </div>
  );
  const caption = `${say(`timeline.${ledger.database}`)} · ${say(describeLedger(ledger))}`;
  const rows = ledger.groups.filter((group) => showsUsual || !isUsual(group));
  return (
    <div className="stack gap-6">
      <div className="row flex-wrap gap-8">
        <p className="flex-[1_1_300px] text-muted">{caption}</p>
        {usual > 0 && (
          <Button kind="quiet" aria-expanded={showsUsual} onPress={() => setShowsUsual(!showsUsual)}>
            {t(showsUsual ? 'ledger.hideUsual' : 'ledger.showUsual', { groups: usual })}
          </Button>
        )}
      </div>
      <p className="small">{t('ledger.window', { times: formatTimesOfDay(window) })}</p>
      <div className="stack">
        <ViewTable
          title="ledger.title"
          columns={LEDGER_COLUMNS}
          around={{ container: withCheckbox, count: withAll, time: withChart, verdict: withKeep }}
          rows={rows}
          rowKey={({ id }) => id}
        />
      </div>
    </div>
  );
}
