// How an interrupted run ends: three ways, each with its own plan made from what the servers say now, side by side, so that they
// can be compared before one is taken.

import { useState } from 'react';
import type { Profile } from '../../../../shared/model/profile.ts';
import { isRunFinished, type RunState, type RunbookInfo } from '../../../../shared/model/run.ts';
import type { RunRecoveryOption } from '../../../../shared/model/runs/recovery.ts';
import { RelativeTime } from '../../../components/RelativeTime.tsx';
import { HelpLink } from '../../../components/HelpLink.tsx';
import { Button } from '../../../components/Button.tsx';
import { ErrorState, Notice, Skeleton } from '../../../components/States.tsx';
import { TextField } from '../../../components/Field.tsx';
import { Disclosure, Panel } from '../../../components/Screen.tsx';
import { useWords } from '../../../words/words.ts';
import { useProfileId, useSelectedProfileRow } from '../../../stores/profile-store.ts';
import { useStream } from '../../../stores/use-stream.ts';
import { selectAndRememberProfile } from '../../profiles/use-chosen-profile.ts';
import { OfferedRunbookLinks } from '../../runbooks/OfferedRunbookLinks.tsx';
import { RunRefusedNotice } from '../../runbooks/RunRefusedNotice.tsx';
import { AllowChangesDialog } from '../../shell/ReadOnlyControl.tsx';
import { useRunRecovery, type RunRecoveryState } from './use-ways.ts';
import { RecoveryOptionCard } from './RecoveryOptionCard.tsx';
import { profileDisplayName } from '../../profiles/profile-name.ts';
import { Code } from '../../../components/Code.tsx';
import { PlanChanges, PlanCommands, PlanTarget } from '../PlanChangesPanel.tsx';
import { RunNoteList } from '../notes/RunNotes.tsx';
import { TrustConsole } from '../team/TrustConsole.tsx';
import { changesOtherProduction } from '../../../../shared/model/runs/connections.ts';
import { AskMissingSecrets } from '../../profiles/RequireConnection.tsx';
import en from './en.json';
import runEn from '../en.json';
import teamEn from '../team/en.json';

export interface RunRecoveryPanelProps {
  readonly state: RunState;
  readonly texts: RunbookInfo['texts'] | undefined;
}

/** Shown where the run was interrupted, and where it ended but left something that can still be cleaned up. */
export function RunRecoveryPanel({ state, texts }: RunRecoveryPanelProps) {
  const { status, profileId } = state.run;
  const shownId = useProfileId();
  const own = useStream('profiles.watch', {}, ({ data }) => data?.profiles[profileId]?.profile);
  const leftSomething = state.canCancel && isRunFinished(status);
  if (status !== 'interrupted' && !leftSomething) return null;
  if (own !== undefined && own.id !== shownId) return <Elsewhere profile={own} />;
  return <Ways key={status} state={state} texts={texts} />;
}

/** True if another console has left this run. Its plan then stands above the recovery options, since nobody here has confirmed it. */
export function isTakenOver({ run }: RunState): boolean {
  return run.console !== undefined && run.status === 'interrupted';
}

/** The ways are asked of the run's own servers, and confirmed by what counts for them: that connection has to be shown. */
function Elsewhere({ profile: { id, name } }: { readonly profile: Profile }) {
  const t = useWords(en);
  return (
    <Notice
      health="attention"
      title={t('elsewhere.title', { name })}
      action={<Button onPress={() => selectAndRememberProfile(id)}>{t('elsewhere.show', { name })}</Button>}
    >
      {t('elsewhere.text')}
    </Notice>
  );
}

function Ways({ state, texts }: RunRecoveryPanelProps) {
  const t = useWords(en);
  const desk = useRunRecovery(state.run);
  const { ways, error } = desk;
  const team = useWords(teamEn);
  const handOvers = Object.values(state.notes).filter(({ kind }) => kind === 'handover');
  const writers = ways?.takenFrom ?? [];
  return (
    <Panel
      title={
        isTakenOver(state) ? team('takeOver.title') : t(state.run.status === 'interrupted' ? 'title' : 'leftTitle')
      }
      aside={
        <div className="row gap-14">
          <HelpLink task="resume-a-run" />
          <ReadWhen desk={desk} />
        </div>
      }
    >
      <div className="stack gap-12">
        {isTakenOver(state) && <RunNoteList notes={handOvers.slice(-1)} />}
        {(isTakenOver(state) || writers.length > 0) && <PlanAgain state={state} texts={texts} />}
        <AskMissingSecrets
          profileIds={state.plan.alsoChanges?.map(({ profileId }) => profileId) ?? []}
          onConnected={desk.readAgain}
        />
        {ways === null && error !== null && <ErrorState error={error} onRetry={desk.readAgain} />}
        {ways === null && error === null && <Asking />}
        {ways !== null && (
          <>
            {!ways.serversRead && (
              <Notice
                health="unknown"
                title={t('unread.title')}
                action={<Button onPress={desk.readAgain}>{t('again')}</Button>}
                isUrgent
              >
                {t('unread.text')}
              </Notice>
            )}
            {writers.map(
              ({ id, isTrusted }) => !isTrusted && <TrustConsole key={id} consoleId={id} onTrusted={desk.readAgain} />,
            )}
            <Choice state={state} desk={desk} ways={ways.ways} texts={texts} />
            {ways.newPlan && <OfferedRunbookLinks offers={[ways.newPlan]} texts={texts} />}
          </>
        )}
      </div>
    </Panel>
  );
}

function PlanAgain({ state: { plan }, texts }: RunRecoveryPanelProps) {
  const [run, team] = [useWords(runEn), useWords(teamEn)];
  const parameters = Object.entries(plan.parameters).map(([name, value]) => `${name}=${value}`);
  return (
    <section aria-label={run('plan.title')}>
      <p className="mb-10 font-semibold">
        <PlanTarget plan={plan} />
      </p>
      {parameters.length > 0 && (
        <p className="mb-10 wrap-anywhere">
          <span className="text-muted">{team('takeOver.parameters')}</span> <Code>{parameters.join(' ')}</Code>
        </p>
      )}
      <PlanChanges plan={plan} texts={texts} />
      <PlanCommands plan={plan} />
    </section>
  );
}

interface ChoiceProps extends RunRecoveryPanelProps {
  readonly desk: RunRecoveryState;
  readonly ways: readonly RunRecoveryOption[];
}

function Choice({ state, desk, ways, texts }: ChoiceProps) {
  const t = useWords(en);
  const row = useSelectedProfileRow();
  const team = useWords(teamEn);
  // A run that waits for an answer has broken nothing, so the colleague usually just goes on with it, for the same reason.
  const resume = isTakenOver(state) && state.run.awaitsAnswer ? ways.find(({ way }) => way === 'resume') : undefined;
  const [reason, setReason] = useState(resume ? state.run.reason : '');
  const [isAllowing, setIsAllowing] = useState(false);
  const changes = state.plan.effect !== 'read';
  const isReasonAsked = (row?.profile.environment === 'production' || changesOtherProduction(state.plan)) && changes;
  const isReadOnly = row?.readOnly === true && changes;
  const isDisabled = ({ way }: RunRecoveryOption): boolean =>
    desk.taking !== null || desk.isReading || (isReasonAsked && reason.trim() === '') || (isReadOnly && way !== 'stop');
  const cards = (
    <div className="grid grid-cols-[repeat(auto-fit,minmax(280px,1fr))] gap-12 items-stretch">
      {ways.map((way) => (
        <RecoveryOptionCard
          key={way.way}
          way={way}
          texts={texts}
          isTaking={desk.taking === way.way}
          isDisabled={isDisabled(way)}
          onTake={() => desk.take(way, reason)}
        />
      ))}
    </div>
  );
  return (
    <>
      <TextField
        label={t('reason')}
        help={t(isReasonAsked ? 'reasonAsked' : 'reasonHelp')}
        value={reason}
        onChange={setReason}
        isRequired={isReasonAsked}
      />
      {desk.error !== null && (
        <RunRefusedNotice
          error={desk.error}
          onRetry={() => desk.takeAgain(reason, null)}
          onTakeOver={(why) => desk.takeAgain(reason, { reason: why })}
        />
      )}
      {isReadOnly && row !== undefined && (
        <Notice
          health="attention"
          title={t('readOnly', { name: profileDisplayName(row.profile) })}
          action={
            <Button aria-haspopup="dialog" onPress={() => setIsAllowing(true)}>
              {t('allow')}
            </Button>
          }
        />
      )}
      {resume && (resume.possible || desk.ways?.takenFrom?.some(({ isTrusted }) => !isTrusted)) ? (
        <>
          <div>
            <Button
              kind="primary"
              isDisabled={!resume.possible || isDisabled(resume)}
              isPending={desk.taking === 'resume'}
              onPress={() => desk.take(resume, reason)}
            >
              {team('takeOver.button')}
            </Button>
          </div>
          <Disclosure summary={team('takeOver.others')}>{cards}</Disclosure>
        </>
      ) : (
        cards
      )}
      {isAllowing && row !== undefined && <AllowChangesDialog row={row} onClose={() => setIsAllowing(false)} />}
    </>
  );
}

function ReadWhen({ desk: { ways, isReading, readAgain } }: { readonly desk: RunRecoveryState }) {
  const t = useWords(en);
  if (ways === null) return null;
  return (
    <span className="row gap-6">
      <span>{isReading ? t('asking') : <RelativeTime atMs={ways.readAtMs} />}</span>
      <Button kind="quiet" isPending={isReading} onPress={readAgain}>
        {t('again')}
      </Button>
    </span>
  );
}

function Asking() {
  const t = useWords(en);
  return (
    <>
      <p className="text-muted">{t('asking')}</p>
      <Skeleton lines={4} height={44} />
    </>
  );
}
