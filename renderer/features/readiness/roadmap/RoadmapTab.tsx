// The roadmap of the connection: first what is lost or late, then the weeks, and the tasks of one of them.

import { useState } from 'react';
import type { RoadmapChange } from '../../../../shared/contract/readiness/roadmap.ts';
import { BUILT_IN_ROADMAP_ID, allRoadmapTasks, type Roadmap } from '../../../../shared/model/readiness/roadmap.ts';
import { Button, ButtonLink } from '../../../components/Button.tsx';
import { ConfirmActionDialog } from '../../../components/Dialog.tsx';
import { HelpLink } from '../../../components/HelpLink.tsx';
import { MenuButton, type MenuAction } from '../../../components/Menu.tsx';
import { Disclosure, Panel, ScreenHeader } from '../../../components/Screen.tsx';
import { EmptyState, ErrorNote, ErrorState, Notice, Skeleton } from '../../../components/States.tsx';
import { showErrorToast, showToast } from '../../../components/toasts.ts';
import { href, useRoute } from '../../../route.ts';
import { call } from '../../../rpc/connection.ts';
import { useShownProfileId } from '../../../stores/profile-store.ts';
import { useUi } from '../../../stores/ui-store.ts';
import { sayWording, useWords } from '../../../words/words.ts';
import { downloadDocument } from '../../run/save-document.ts';
import en from './en.json';
import { ImportRoadmapDialog, RoadmapStartDateDialog, RoadmapPromptDialog, type RoadmapPrompt } from './Questions.tsx';
import { RoadmapStagePanel, type RoadmapTaskActions } from './RoadmapStagePanel.tsx';
import { useRoadmap, type UseRoadmapResult } from './use-roadmap.ts';
import { RoadmapLegend, RoadmapWeeklyProgress } from './RoadmapWeeklyProgress.tsx';

export function RoadmapTab() {
  const profileId = useShownProfileId();
  return <RoadmapOf key={profileId} profileId={profileId} />;
}

function RoadmapOf({ profileId }: { readonly profileId: string }) {
  const t = useWords(en);
  const page = useRoadmap(profileId);
  const { roadmap, error } = page;
  if (roadmap !== undefined) return <Plan {...page} roadmap={roadmap} profileId={profileId} />;
  return (
    <>
      <ScreenHeader title={t('title')} />
      {error === undefined ? <Skeleton lines={4} height={60} /> : <ErrorState error={error} onRetry={page.check} />}
    </>
  );
}

/** The week of today; before the start the first, and after the end the last. */
function presentWeek({ weeks, today }: Roadmap): number {
  return weeks.findIndex(({ stages }) => (stages.at(-1)?.due ?? today) >= today) + 1 || weeks.length;
}

function Plan(props: UseRoadmapResult & { readonly roadmap: Roadmap; readonly profileId: string }) {
  const { roadmap, profileId, error, isChecking, check, change } = props;
  const { planId, plans, weeks, tally, calendar, readAtMs, obstacles, trouble } = roadmap;
  const t = useWords(en);
  const language = useUi((state) => state.language);
  const { show } = useRoute().parameters;
  const [asked, setAsked] = useState<RoadmapPrompt | 'start' | 'import' | 'remove' | null>(null);
  const close = (): void => setAsked(null);
  const onChange = (made: RoadmapChange, of?: string): void => void change(made, of).catch(showErrorToast);
  const doing: RoadmapTaskActions = { obstacles, onChange, onAsk: setAsked };

  const week = show === 'behind' ? null : weeks[Number(show) - 1] ? Number(show) : presentWeek(roadmap);
  const stages = (week === null ? weeks : [weeks[week - 1]!])
    .flatMap((each) => each.stages)
    .map((stage) => ({
      ...stage,
      tasks: stage.tasks.filter((task) => week !== null || task.isLate || task.state === 'lost'),
    }))
    .filter(({ tasks }) => tasks.length > 0);

  const planActions: readonly MenuAction[] = [
    { id: 'start', label: t('start.open'), onAction: () => setAsked('start') },
    ...plans
      .filter(({ id }) => id !== planId)
      .map(({ id, title }) => ({
        id: `plan ${id}`,
        label: t('plan.use', { title: sayWording(title) }),
        onAction: () => onChange({ do: 'choose' }, id),
      })),
    { id: 'import', label: t('import.open'), onAction: () => setAsked('import') },
    ...(planId === BUILT_IN_ROADMAP_ID
      ? []
      : [{ id: 'remove', label: t('remove.open'), onAction: () => setAsked('remove') }]),
  ];
  const exported = (format: 'csv' | 'markdown') => call('roadmap.export', { profileId, format, language });
  const copy = async (): Promise<void> => {
    await navigator.clipboard.writeText((await exported('markdown')).content);
    showToast({ health: 'healthy', text: t('export.copied') });
  };
  const exportActions: readonly MenuAction[] = [
    ...(['csv', 'markdown'] as const).map((format) => ({
      id: format,
      label: t(`export.${format}`),
      onAction: () => exported(format).then(downloadDocument, showErrorToast),
    })),
    { id: 'copy', label: t('export.copy'), onAction: () => void copy().catch(showErrorToast) },
  ];

  return (
    <>
      <ScreenHeader
        title={sayWording(roadmap.title)}
        subtitle={isChecking ? t('checking') : readAtMs === null ? undefined : t('readAt', { atMs: readAtMs })}
        actions={
          <>
            <HelpLink task="follow-roadmap" />
            <MenuButton label={t('plan')} actions={planActions} />
            <MenuButton label={t('export')} actions={exportActions} />
            <Button kind="primary" isPending={isChecking} onPress={check}>
              {t('check')}
            </Button>
          </>
        }
      />
      {error !== undefined && <ErrorNote error={error} />}
      {trouble !== null && <Notice health="attention" title={sayWording(trouble)} />}
      {tally.lost + tally.late > 0 && (
        <Notice
          health={tally.lost > 0 ? 'critical' : 'attention'}
          title={(['lost', 'late'] as const)
            .flatMap((name) => (tally[name] > 0 ? [t(`behind.${name}`, { count: tally[name] })] : []))
            .join(' ')}
          action={
            week !== null && (
              <ButtonLink href={href('readiness', undefined, { tab: 'roadmap', show: 'behind' })}>
                {t('behind.show')}
              </ButtonLink>
            )
          }
        />
      )}
      {calendar === null && (
        <Notice
          title={t('start.none')}
          action={
            <Button aria-haspopup="dialog" onPress={() => setAsked('start')}>
              {t('start.open')}
            </Button>
          }
        />
      )}
      <RoadmapLegend tally={tally} />
      <RoadmapWeeklyProgress roadmap={roadmap} shown={week} />
      {obstacles.length > 0 && <Obstacles roadmap={roadmap} onAsk={setAsked} />}
      {stages.map((stage) => (
        <RoadmapStagePanel key={stage.id} stage={stage} {...doing} />
      ))}
      {stages.length === 0 && <EmptyState title={t('behind.none')} />}
      {asked === 'start' && <RoadmapStartDateDialog roadmap={roadmap} onChange={change} onClose={close} />}
      {asked === 'import' && <ImportRoadmapDialog profileId={profileId} onImported={check} onClose={close} />}
      {asked === 'remove' && (
        <ConfirmActionDialog
          isQuestion
          kind="danger"
          title={t('remove.title')}
          action={t('remove.do')}
          onAct={() => change({ do: 'remove' })}
          onClose={close}
        >
          <p>{t('remove.help', { title: sayWording(roadmap.title) })}</p>
        </ConfirmActionDialog>
      )}
      {typeof asked === 'object' && asked !== null && (
        <RoadmapPromptDialog question={asked} onChange={change} onClose={close} />
      )}
    </>
  );
}

function Obstacles({
  roadmap: { obstacles, weeks },
  onAsk,
}: Pick<RoadmapTaskActions, 'onAsk'> & { readonly roadmap: Roadmap }) {
  const t = useWords(en);
  const list = (isSolved: boolean) => (
    <ul className="stack gap-8 m-0 p-0 list-none empty:hidden">
      {obstacles
        .filter(({ solved }) => (solved !== null) === isSolved)
        .map(({ number, taskId, raised, solved }) => {
          const task = allRoadmapTasks(weeks).find(({ id }) => id === taskId);
          const ask = (): void =>
            onAsk({ kind: 'solve', about: raised.note, changeOf: (note) => ({ do: 'solve', number, note }) });
          return (
            <li key={number} className="row justify-between gap-12">
              <div className="stack items-start wrap-anywhere">
                <bdi>{raised.note}</bdi>
                <span className="small">
                  {task && <bdi>{sayWording(task.title)}</bdi>}
                  {task && ' · '}
                  {t('signed', { ...raised })}
                  {solved !== null &&
                    ` · ${t('solved')} ${t(solved.note === '' ? 'signed' : 'signed.note', { ...solved })}`}
                </span>
              </div>
              {solved === null && <Button onPress={ask}>{t('menu.solve')}</Button>}
            </li>
          );
        })}
    </ul>
  );
  const solvedCount = obstacles.filter(({ solved }) => solved !== null).length;
  return (
    <Panel title={t('obstacles')} className="shrink-0">
      <div className="stack gap-8">
        {list(false)}
        {solvedCount > 0 && (
          <Disclosure summary={t('obstacles.solved', { solved: solvedCount })}>{list(true)}</Disclosure>
        )}
      </div>
    </Panel>
  );
}
