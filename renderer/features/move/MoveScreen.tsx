// Where a move stands, and the one thing to do next. Both of its connections show the same.

import type { MoveStatus } from '../../../shared/model/move.ts';
import { Button, ButtonLink } from '../../components/Button.tsx';
import { HelpLink } from '../../components/HelpLink.tsx';
import { ScreenBody, ScreenHeader } from '../../components/Screen.tsx';
import { ErrorNote, Notice, StreamLoader } from '../../components/States.tsx';
import { href } from '../../route.ts';
import { useShownProfileId } from '../../stores/profile-store.ts';
import { useStream } from '../../stores/use-stream.ts';
import { useWords } from '../../words/words.ts';
import { AskMissingSecrets } from '../profiles/RequireConnection.tsx';
import { useRunningRun } from '../runbooks/use-plan-desk.ts';
import { BeginMove } from './BeginMove.tsx';
import { MoveApplications } from './MoveApplications.tsx';
import { MoveDatabases, MovePhases } from './MoveProgress.tsx';
import { openMovePlan, sideNames, useMove } from './use-move.ts';
import { verdictOf } from './verdict.ts';
import en from './en.json';

export function MoveScreen() {
  const t = useWords(en);
  const stream = useStream('move.watch', {}, (moves) => moves);
  const move = useMove(useShownProfileId());
  return (
    <ScreenBody>
      <ScreenHeader
        title={t('screen')}
        subtitle={move ? t('fromTo', sideNames(move)) : t('subtitle')}
        actions={
          <>
            <HelpLink task="move" />
            {move && <OtherActions move={move} />}
          </>
        }
      />
      <StreamLoader stream={stream}>{() => (move ? <Move key={move.id} move={move} /> : <BeginMove />)}</StreamLoader>
    </ScreenBody>
  );
}

function Move({ move }: { readonly move: MoveStatus }) {
  const t = useWords(en);
  const { key, health } = verdictOf(move);
  const values = { ...sideNames(move), pauseMs: move.pauseMs ?? 0 };
  return (
    <>
      <Notice {...(health && { health })} title={t(`verdict.${key}`, values)} action={<NextAction move={move} />}>
        {t(`advice.${key}`, values)}
      </Notice>
      <AskMissingSecrets profileIds={[move.old.profileId, move.new.profileId]}>
        {move.error && <ErrorNote error={move.error} />}
      </AskMissingSecrets>
      <MovePhases move={move} />
      {move.next === 'repair' && <MoveDatabases move={move} />}
      {move.lastSwitch && <MoveApplications move={move} />}
      {move.next !== 'repair' && <MoveDatabases move={move} />}
    </>
  );
}

function NextAction({ move }: { readonly move: MoveStatus }) {
  const t = useWords(en);
  const running = useRunningRun(move.new.profileId);
  const { runbook } = verdictOf(move);
  if (running?.run.runbookId.startsWith('move.'))
    return <ButtonLink href={href('runs', running.run.id)}>{t('action.run')}</ButtonLink>;
  if (runbook === undefined) return null;
  const parameters = runbook === 'start' ? { from: move.old.profileId } : undefined;
  return (
    <Button kind="primary" onPress={() => openMovePlan(move.new.profileId, `move.${runbook}`, parameters)}>
      {t(`action.${runbook}`)}
    </Button>
  );
}

/** The way back and the way out are open at any time. Their plans say what stands against them. */
function OtherActions({ move }: { readonly move: MoveStatus }) {
  const t = useWords(en);
  const runbooks = move.active === 'new' ? (['back', 'finish'] as const) : (['finish'] as const);
  return runbooks
    .filter((runbook) => runbook !== verdictOf(move).runbook)
    .map((runbook) => (
      <Button key={runbook} onPress={() => openMovePlan(move.new.profileId, `move.${runbook}`)}>
        {t(move.active === 'old' ? 'action.giveUp' : `action.${runbook}`)}
      </Button>
    ));
}
