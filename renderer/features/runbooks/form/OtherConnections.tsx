// What a plan needs of other connections than its own: their passwords, and for a move the side on which it runs.

import type { ReactNode } from 'react';
import type { RunbookInfo } from '../../../../shared/model/run.ts';
import { connectionsOfRun } from '../../../../shared/model/runs/connections.ts';
import { Button } from '../../../components/Button.tsx';
import { Notice } from '../../../components/States.tsx';
import { useShownProfileId } from '../../../stores/profile-store.ts';
import { useWords } from '../../../words/words.ts';
import { sideNames, useMove } from '../../move/use-move.ts';
import moveEn from '../../move/en.json';
import { AskMissingSecrets } from '../../profiles/RequireConnection.tsx';
import { selectAndRememberProfile } from '../../profiles/use-chosen-profile.ts';
import type { PlanScreenState } from '../use-plan-desk.ts';

interface OtherConnectionsProps {
  readonly runbook: RunbookInfo;
  readonly desk: PlanScreenState;
  /** Shown when the plan needs nothing of them. */
  readonly children: ReactNode;
}

export function OtherConnections({ runbook, desk, children }: OtherConnectionsProps) {
  const t = useWords(moveEn);
  const profileId = useShownProfileId();
  const known = useMove(profileId);
  const move = runbook.origin === 'code' && runbook.id.startsWith('move.') ? known : null;
  if (move?.old.profileId === profileId) {
    const names = sideNames(move);
    const change = (
      <Button onPress={() => selectAndRememberProfile(move.new.profileId)}>{t('planThere', names)}</Button>
    );
    return <Notice title={t('moving', names)} action={change} />;
  }
  const named = connectionsOfRun(desk.values, runbook).filter((each) => !each.isStoresOnly && !each.isConditional);
  const profileIds = [...named.map(({ id }) => id), ...(move ? [move.old.profileId] : [])];
  return (
    <AskMissingSecrets profileIds={profileIds} onConnected={desk.live.readAgain}>
      {children}
    </AskMissingSecrets>
  );
}
