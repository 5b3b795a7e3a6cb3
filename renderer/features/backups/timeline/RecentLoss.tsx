// On the board and above the timeline: the last flush or drop of each database, with the restore that undoes it. It is no problem of the fleet, because most
// are meant: it raises no alert, and it goes by itself.

import { useState } from 'react';
import { markWords, restoreBefore } from '../../../../shared/timeline/marks.ts';
import { Button, ButtonLink } from '../../../components/Button.tsx';
import { Notice } from '../../../components/States.tsx';
import { href } from '../../../route.ts';
import { call } from '../../../rpc/connection.ts';
import { useShownProfileId } from '../../../stores/profile-store.ts';
import { useAskedAgain } from '../../../stores/use-asked-again.ts';
import { useStream } from '../../../stores/use-stream.ts';
import { useViewWords } from '../../../views/view-words.ts';
import { formatTime } from '../../../words/format.ts';
import { useWords } from '../../../words/words.ts';
import { TIMELINE_PERIOD_MS } from './use-timeline.ts';
import en from './en.json';

export function RecentLoss({ isOnTimeline = false }: { readonly isOnTimeline?: boolean }) {
  const t = useWords(en);
  const say = useViewWords();
  const profileId = useShownProfileId();
  const remembered = `marsad.loss-seen.${profileId}`;
  const [, setSeen] = useState(0);
  const restoredMs = useStream('runs.watch', {}, ({ data }) =>
    Object.values(data?.runs ?? {})
      .filter((run) => run.profileId === profileId && run.runbookId === 'backup.restore')
      .reduce((last, run) => (run.status === 'done' && !run.dryRun ? Math.max(last, run.endedMs ?? 0) : last), 0),
  );
  const sinceMs = Math.max(restoredMs, Number(localStorage.getItem(remembered)));
  const read = (signal: AbortSignal) => call('timeline.losses', { profileId }, { signal });
  const recent = (useAskedAgain(profileId, '', read, TIMELINE_PERIOD_MS) ?? []).filter(({ atMs }) => atMs > sinceMs);
  const marks = recent.filter((mark) => mark === recent.find(({ database }) => database === mark.database));
  if (marks.length === 0) return null;
  const dismiss = (): void => {
    localStorage.setItem(remembered, String(marks[0]!.atMs));
    setSeen(marks[0]!.atMs);
  };
  return (
    <Notice
      health="attention"
      title={t('loss.title')}
      action={
        <>
          <Button kind="quiet" onPress={dismiss}>
            {t('loss.dismiss')}
          </Button>
          {!isOnTimeline && <ButtonLink href={href('backups')}>{t('loss.timeline')}</ButtonLink>}
          <ButtonLink
            kind={isOnTimeline ? 'plain' : 'primary'}
            href={href('runbooks', 'backup.restore', restoreBefore(marks))}
          >
            {t(marks.length > 1 ? 'loss.both' : 'mark.restore')}
          </ButtonLink>
        </>
      }
    >
      {marks.map((mark) => (
        <p key={mark.database} className="wrap-anywhere">
          <bdi>{formatTime(mark.atMs)}</bdi> · {say(markWords(mark))}
        </p>
      ))}
      {recent.length > marks.length && <p>{t('loss.earlier', { marks: recent.length - marks.length })}</p>}
    </Notice>
  );
}
