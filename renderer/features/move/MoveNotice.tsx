// A move and its fence on the Overview. A fence is meant, so it is told as a fact and has no cure.

import type { ReactNode } from 'react';
import { fencedSystems } from '../../../shared/model/fleet.ts';
import { SYSTEM_LABELS } from '../../../shared/model/move.ts';
import { ButtonLink } from '../../components/Button.tsx';
import { Notice } from '../../components/States.tsx';
import { href } from '../../route.ts';
import { useFleet, useShownProfileId } from '../../stores/profile-store.ts';
import { useWords } from '../../words/words.ts';
import commonEn from '../../words/en.json';
import { sideNames, useMove } from './use-move.ts';
import { verdictOf } from './verdict.ts';
import en from './en.json';

export function MoveNotice() {
  const t = useWords(en);
  const common = useWords(commonEn);
  const profileId = useShownProfileId();
  const move = useMove(profileId);
  const link = <ButtonLink href={href('move')}>{common('see.move')}</ButtonLink>;
  if (move === undefined) return null;
  if (move === null) return <FenceNotice action={link} />;
  const values = { ...sideNames(move), pauseMs: move.pauseMs ?? 0 };
  const verdict = t(`verdict.${verdictOf(move).key}`, values);
  return move[move.active].profileId === profileId ? (
    <Notice title={t('moving', values)} action={link}>
      {verdict}
    </Notice>
  ) : (
    <FenceNotice action={link} text={verdict} otherwise={t('moving', values)} />
  );
}

interface FenceNoticeProps {
  readonly action: ReactNode;
  /** Absent where only the marks on the servers are known. */
  readonly text?: string;
  /** The title for servers that allow no fence. */
  readonly otherwise?: string;
}

export function FenceNotice({ action, text, otherwise }: FenceNoticeProps) {
  const t = useWords(en);
  const fenced = useFleet(({ data }) => (data ? fencedSystems(data) : []));
  const [first, second] = fenced;
  const title = first ? t(second ? 'fenced.both' : 'fenced', { system: SYSTEM_LABELS[first] }) : otherwise;
  if (title === undefined) return null;
  return (
    <Notice title={title} action={action}>
      {text ?? t('fenced.elsewhere')}
    </Notice>
  );
}
