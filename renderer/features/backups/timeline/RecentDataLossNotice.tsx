// On the board and above the timeline: the last flush, drop and bulk change of each database, with their effects, a revert and a restore.

import { Ellipsis } from 'lucide-react';
import { useEffect, useState } from 'react';
import {
  describeEventNotes,
  describeDataLossEvent,
  dataLossEventId,
  healthOfDataLoss,
} from '../../../../shared/timeline/marks.ts';
import { viewText } from '../../../../shared/views/view.ts';
import { Button, ButtonLink } from '../../../components/Button.tsx';
import { MenuButton, type MenuAction } from '../../../components/Menu.tsx';
import { Disclosure } from '../../../components/Screen.tsx';
import { Notice } from '../../../components/States.tsx';
import { href } from '../../../route.ts';
import { call } from '../../../rpc/connection.ts';
import { useShownProfileId } from '../../../stores/profile-store.ts';
import { usePolledQuery } from '../../../stores/use-asked-again.ts';
import { useStream } from '../../../stores/use-stream.ts';
import { useViewWords } from '../../../views/view-words.ts';
import { formatTime } from '../../../words/format.ts';
import { useWords } from '../../../words/words.ts';
import { eventsOfLastAccident, isAccidentSaved } from '../../../../shared/timeline/last-accident.ts';
import { RunningWriteNotice } from './RunningWriteNotice.tsx';
import { TIMELINE_POLL_INTERVAL_MS } from './use-timeline.ts';
import en from './en.json';
import { dismissProblem, ProblemEffects } from '../../fleet/ProblemCard.tsx';
import { isRevertibleLoss } from '../../../../shared/model/health.ts';
import { isRestoredSince } from '../../../../shared/timeline/restored-since.ts';
import { groupProblemsByCause } from '../../../../shared/texts/problem-order.ts';
import { useNow } from '../../../stores/now-store.ts';

export function RecentDataLossNotice({ isOnTimeline = false }: { readonly isOnTimeline?: boolean }) {
  const t = useWords(en);
  const say = useViewWords();
  const profileId = useShownProfileId();
  const remembered = `marsad.loss-seen.${profileId}`;
  const [, setSeen] = useState(0);
  const runs = useStream('runs.watch', {}, ({ data }) => data?.runs);
  const restores = Object.values(runs ?? {}).filter((run) => run.profileId === profileId);
  const seenMs = Number(localStorage.getItem(remembered));
  const read = (signal: AbortSignal) => call('timeline.losses', { profileId }, { signal });
  const losses = useStream('fleet.watch', { profileId }, ({ data }) => data?.losses);
  const problems = useStream('fleet.watch', { profileId }, ({ data }) => data?.problems);
  const groups = groupProblemsByCause(problems ?? {}).filter(({ problem }) => isRevertibleLoss(problem));
  // The store also has marks while no server is connected, or continuous backup is off.
  const stored = usePolledQuery(losses ? null : profileId, '', read, TIMELINE_POLL_INTERVAL_MS);
  const recent = (losses ?? stored ?? []).filter((loss) => loss.atMs > seenMs && !isRestoredSince(restores, loss));
  const marks = eventsOfLastAccident(recent);
  // A second revert would leave what an undo wrote, so such an event has a button of its own.
  const open = marks.filter(({ undoneBy }) => !undoneBy);
  const offered = open.length > 0 ? open : marks;
  const ids = offered.map(dataLossEventId);
  const together = usePolledQuery(
    ids.length > 1 ? profileId : null,
    ids.join(),
    async (signal) => ({
      ids: ids.join(),
      ...(await call('timeline.offers', { profileId, marks: ids }, { signal })),
    }),
    TIMELINE_POLL_INTERVAL_MS,
  );
  // This also passes on what was dismissed while the servers were not connected.
  const isDismissed = losses?.every(({ atMs }) => atMs <= Number(localStorage.getItem(remembered)));
  const dismissedIds = isDismissed ? groups.map(({ problem }) => problem.id).join() : '';
  useEffect(() => {
    for (const id of dismissedIds.split(',').filter(Boolean)) dismissProblem(profileId, id);
  }, [profileId, dismissedIds]);
  const nowMs = useNow();
  const rposMs = useStream('fleet.watch', { profileId }, ({ data }) =>
    data?.backups?.continuous?.map(({ rpoMs }) => rpoMs),
  );
  // The RPO rises and falls, and a button that has appeared must stay.
  const [settledMs, setSettledMs] = useState<number>();
  if (marks.length === 0) return null;
  const newestMs = marks[0]!.atMs;
  const isSettled = settledMs === newestMs;
  if (!isSettled && isAccidentSaved(nowMs - newestMs, rposMs ?? [])) setSettledMs(newestMs);
  const offers = offered.length === 1 ? offered[0] : together?.ids === ids.join() ? together : undefined;
  const undo = marks.find(({ undoneBy }) => undoneBy)?.undoneBy;
  const dismiss = (): void => {
    localStorage.setItem(remembered, String(marks[0]!.atMs));
    setSeen(marks[0]!.atMs);
  };
  const revert = isSettled && open.length > 0 ? offers?.revert : undefined;
  const restore = isSettled && offers?.restore ? href('runbooks', 'backup.restore', offers.restore) : undefined;
  const restoreLabel = t(
    offered.some(({ database }) => database !== offered[0]!.database) ? 'loss.both' : 'mark.restore',
  );
  // The Overview shows one button, because a revert keeps the later writes and a restore does not.
  const showsRestore = isOnTimeline || (!revert && !undo);
  const opens = (id: string, label: string, address: string): MenuAction => ({
    id,
    label,
    onAction: () => window.location.assign(address),
  });
  const otherActions = [
    ...(restore && !showsRestore ? [opens('restore', restoreLabel, restore)] : []),
    opens('timeline', t('loss.timeline'), href('backups')),
    { id: 'dismiss', label: t('loss.dismiss'), onAction: dismiss },
  ];
  // Each of several events counts the others as unusual.
  const notes = marks
    .filter(
      (mark) =>
        marks.length === 1 ||
        (mark.earlierMs && marks.every(({ database, atMs }) => database !== mark.database || atMs >= mark.atMs)),
    )
    .flatMap(({ undoneBy: _inItsLine, ...mark }) => describeEventNotes({ ...mark, mayGoOn: false }).map(say));
  return (
    <>
      <RunningWriteNotice collections={recent.flatMap(({ collections = [] }) => collections)} />
      <Notice
        health={healthOfDataLoss(marks)}
        title={t('loss.title')}
        action={
          <>
            {isOnTimeline && (
              <Button kind="quiet" onPress={dismiss}>
                {t('loss.dismiss')}
              </Button>
            )}
            {!isSettled && <Button isDisabled>{t('loss.waiting')}</Button>}
            {undo && <ButtonLink href={href('runbooks', 'backup.revert', { undo })}>{t('mark.repeat')}</ButtonLink>}
            {revert && (
              <ButtonLink kind={isOnTimeline ? 'plain' : 'primary'} href={href('runbooks', 'backup.revert', revert)}>
                {t(open.length > 1 ? 'loss.revertAll' : 'mark.revert')}
              </ButtonLink>
            )}
            {restore && showsRestore && <ButtonLink href={restore}>{restoreLabel}</ButtonLink>}
            {!isOnTimeline && (
              <MenuButton label={t('loss.more')} icon={<Ellipsis size={16} aria-hidden />} actions={otherActions} />
            )}
          </>
        }
      >
        {marks.some(({ mayGoOn }) => mayGoOn) && <p className="text-attention">{say('ledger.mayGoOn')}</p>}
        {/* The timeline below has the details. */}
        {isOnTimeline ? (
          <p className="wrap-anywhere">{marks.map((mark) => say(describeDataLossEvent(mark))).join(' · ')}</p>
        ) : (
          <>
            {marks.map((mark) => (
              <p key={dataLossEventId(mark)} className="wrap-anywhere">
                <bdi>{formatTime(mark.atMs)}</bdi>{' '}
                <span className="ms-6 text-text">{say(describeDataLossEvent(mark))}</span>
                {mark.undoneBy && ` · ${say(viewText('timeline.mark.undone', { run: mark.undoneBy }))}`}
              </p>
            ))}
            <Disclosure summary={t('loss.details')}>
              {notes.length > 0 && <p className="wrap-anywhere">{notes.join(' ')}</p>}
              <p>
                {t('loss.choice')}
                {marks.length > 1 && marks.some(({ unsure }) => unsure) && ` ${t('loss.planLists')}`}
              </p>
              <ProblemEffects effects={groups.flatMap(({ effects }) => effects)} />
            </Disclosure>
          </>
        )}
        {recent.length > marks.length && <p>{t('loss.earlier', { marks: recent.length - marks.length })}</p>}
      </Notice>
    </>
  );
}
