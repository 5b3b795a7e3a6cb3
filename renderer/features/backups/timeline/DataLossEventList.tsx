// What destroyed data, newest first, each with the revert and the restore that undo it.

import type { TimelineMark, BackupTimeline } from '../../../../shared/model/timeline.ts';
import {
  dataLossEventId,
  describeEventNotes,
  topDataLossEvents,
  isBulkWriteEvent,
  describeDataLossEvent,
  healthOfEvent,
} from '../../../../shared/timeline/marks.ts';
import { Button, ButtonLink } from '../../../components/Button.tsx';
import { HealthLabel } from '../../../components/Health.tsx';
import { Disclosure } from '../../../components/Screen.tsx';
import { href } from '../../../route.ts';
import { useViewWords } from '../../../views/view-words.ts';
import { formatExactTime } from '../../../words/format.ts';
import { useWords } from '../../../words/words.ts';
import en from './en.json';

const AT_FIRST = 3;

interface MarkListProps {
  readonly timeline: BackupTimeline;
  readonly onLook: (mark: TimelineMark) => void;
}

function dataHref(mark: TimelineMark): string | undefined {
  const [collection, pattern] = [mark.collections?.[0], mark.families?.[0]];
  if (isBulkWriteEvent(mark) && collection) return href('mongo', undefined, { tab: 'data', collection });
  return pattern && href('redis', undefined, { tab: 'keys', pattern });
}

export function DataLossEventList({ timeline: { marks, moreMarks }, onLook }: MarkListProps) {
  const t = useWords(en);
  const say = useViewWords();
  const list = (shown: readonly TimelineMark[]) => (
    <ul className="stack gap-6" aria-label={say('timeline.marks')}>
      {shown.map((mark) => (
        <li key={dataLossEventId(mark)} className="row flex-wrap gap-x-12 gap-y-4">
          <bdi className="text-muted">{formatExactTime(mark.atMs)}</bdi>
          <span className="flex-[1_1_240px] min-w-0 wrap-anywhere">
            <HealthLabel health={healthOfEvent(mark)}>{say(describeDataLossEvent(mark))}</HealthLabel>
            <span className="block small">
              {describeEventNotes(mark)
                .map((note) => say(note))
                .join(' ')}
            </span>
          </span>
          {dataHref(mark) && (
            <ButtonLink kind="quiet" href={dataHref(mark)!}>
              {t('mark.data')}
            </ButtonLink>
          )}
          {mark.revertRun ? (
            <ButtonLink kind="quiet" href={href('runs', mark.revertRun)}>
              {t('mark.run')}
            </ButtonLink>
          ) : mark.revertedBy ? (
            <ButtonLink href={href('runbooks', 'backup.revert', { undo: mark.revertedBy })}>
              {t('mark.undo')}
            </ButtonLink>
          ) : mark.restoredBy ? (
            <>
              {mark.restore && (
                <Button kind="quiet" onPress={() => onLook(mark)}>
                  {t('mark.look')}
                </Button>
              )}
              <ButtonLink kind="quiet" href={href('runs', mark.restoredBy)}>
                {t('mark.run')}
              </ButtonLink>
            </>
          ) : mark.restore ? (
            <>
              <Button kind="quiet" onPress={() => onLook(mark)}>
                {t('mark.look')}
              </Button>
              {mark.undoneBy && (
                <ButtonLink href={href('runbooks', 'backup.revert', { undo: mark.undoneBy })}>
                  {t('mark.repeat')}
                </ButtonLink>
              )}
              {mark.revert && (
                <ButtonLink
                  kind={mark.undoneBy ? 'quiet' : 'plain'}
                  href={href('runbooks', 'backup.revert', mark.revert)}
                >
                  {t('mark.revert')}
                </ButtonLink>
              )}
              <ButtonLink
                kind={mark.revert ? 'quiet' : 'plain'}
                href={href('runbooks', 'backup.restore', mark.restore)}
              >
                {t('mark.restore')}
              </ButtonLink>
            </>
          ) : (
            <span className="text-muted">{say('timeline.notCovered')}</span>
          )}
        </li>
      ))}
    </ul>
  );
  if (marks.length === 0) return null;
  const first = topDataLossEvents(marks, AT_FIRST);
  return (
    <>
      {list(first)}
      {marks.length > AT_FIRST && (
        <Disclosure summary={t('mark.older', { marks: marks.length - AT_FIRST + moreMarks })}>
          {list(marks.filter((mark) => !first.includes(mark)))}
          {moreMarks > 0 && <p className="small">{t('mark.more')}</p>}
        </Disclosure>
      )}
    </>
  );
}
