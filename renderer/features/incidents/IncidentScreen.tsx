// One incident, while it lasts and afterwards: its phases, its timeline, the situation, and the post-mortem.

import { useState } from 'react';
import { Button as AriaButton } from 'react-aria-components';
import { Check } from 'lucide-react';
import { INCIDENT_PHASES, type IncidentState, type IncidentSeverity } from '../../../shared/model/alerting/incident.ts';
import { RelativeTime } from '../../components/RelativeTime.tsx';
import { Button, ButtonLink } from '../../components/Button.tsx';
import { EmptyState, StreamLoader } from '../../components/States.tsx';
import { LayoutColumn, LayoutColumns, Panel, LayoutRows, ScreenBody, ScreenHeader } from '../../components/Screen.tsx';
import { SegmentedControl, SelectField, TextField } from '../../components/Field.tsx';
import { sayText, sayWording, useWords } from '../../words/words.ts';
import type { DetailScreenProps } from '../../screens.ts';
import { href } from '../../route.ts';
import { streamStore, useStream } from '../../stores/use-stream.ts';
import { NameValueList } from '../../components/MetricTile.tsx';
import { formatLocalisedDuration } from '../../words/format.ts';
import { call } from '../../rpc/connection.ts';
import { useNow } from '../../stores/now-store.ts';
import { IncidentPhaseChecklist, IncidentRolesPanel } from './IncidentRolesPanel.tsx';
import { CloseIncidentDialog, ReopenIncidentDialog, severityChoices, SeverityTag } from './DeclareIncidentDialog.tsx';
import { SuggestedRunbooks } from './SuggestedRunbooks.tsx';
import { PostMortem } from './PostMortem.tsx';
import { IncidentTimeline } from './IncidentTimeline.tsx';
import { callWithErrorToast, SaveOnBlurGroup, useSaveOnBlurDraft } from './editing.tsx';
import { recorderHref, type RecorderTimeRange } from '../recorder/range.ts';
import { dateTimeText, parseDateTime } from '../../../shared/input/date-time.ts';
import { profileDisplayName } from '../profiles/profile-name.ts';
import { personAndMachine } from '../../../shared/model/audit.ts';
import { SkippedLines } from './SkippedLines.tsx';
import en from './en.json';

export function IncidentScreen({ id: incidentId }: Pick<DetailScreenProps, 'id'>) {
  const t = useWords(en);
  const stream = useStream('incident.watch', { incidentId });
  if (stream.error?.code === 'not_found' && stream.data === undefined)
    return (
      <ScreenBody>
        <EmptyState
          title={t('notFound.title')}
          text={t('notFound.text')}
          action={<ButtonLink href={href('incidents')}>{t('notFound.action')}</ButtonLink>}
        />
      </ScreenBody>
    );
  return (
    <ScreenBody>
      <StreamLoader stream={stream} onRetry={() => streamStore('incident.watch', { incidentId }).retry()}>
        {(state) => <Incident state={state} />}
      </StreamLoader>
    </ScreenBody>
  );
}

type View = 'timeline' | 'post-mortem';

function Incident({ state }: { readonly state: IncidentState }) {
  const t = useWords(en);
  const { incident } = state;
  const [view, setView] = useState<View>(incident.phase === 'post-mortem' ? 'post-mortem' : 'timeline');
  return (
    <LayoutRows>
      <ScreenHeader
        trail={<a href={href('incidents')}>{t('title')}</a>}
        title={incident.title}
        subtitle={<Subtitle state={state} />}
        actions={
          <>
            <SegmentedControl
              label={t('view')}
              value={view}
              onChange={setView}
              choices={[
                { value: 'timeline', label: t('viewTimeline') },
                { value: 'post-mortem', label: t('viewPostMortem') },
              ]}
            />
            <ButtonLink href={recorderHref(timeOf(state))}>{t('figures')}</ButtonLink>
            <EndButton state={state} />
          </>
        }
      />
      <SkippedLines incidentId={incident.id} />
      <PhaseStepper state={state} />
      {view === 'post-mortem' ? (
        <PostMortem state={state} />
      ) : (
        <LayoutColumns className="grid-cols-[minmax(0,1.8fr)_minmax(300px,1fr)] items-start max-[900px]:grid-cols-1">
          <div className="stack sticky top-14 h-[calc(100vh-250px)] min-h-420 min-w-0 max-[900px]:static max-[900px]:h-520">
            <IncidentTimeline state={state} />
          </div>
          <LayoutColumn>
            <IncidentPhaseChecklist state={state} />
            {incident.closedMs === null && <SuggestedRunbooks incident={incident} />}
            <Situation state={state} />
            <IncidentRolesPanel state={state} />
          </LayoutColumn>
        </LayoutColumns>
      )}
    </LayoutRows>
  );
}

const BEFORE_MS = 10 * 60_000;

/** The time begins ten minutes before the incident did, which may have been declared long after. */
function timeOf({ incident: { startedMs, closedMs } }: IncidentState): RecorderTimeRange {
  const fromMs = startedMs - BEFORE_MS;
  return closedMs === null ? { lastMs: Date.now() - fromMs } : { fromMs, toMs: closedMs };
}

function Subtitle({ state: { incident } }: { readonly state: IncidentState }) {
  const t = useWords(en);
  return (
    <span className="row flex-wrap gap-x-14 gap-y-4">
      <SeverityTag incident={incident} />
      <span>{profileDisplayName({ id: incident.profileId, name: incident.profileName })}</span>
      <span>
        {incident.closedMs === null ? (
          <>
            {t('open')} <RelativeTime atMs={incident.declaredMs} lasting />
          </>
        ) : (
          <>
            {t('closed')} <RelativeTime atMs={incident.closedMs} />
          </>
        )}
      </span>
      <span>{t('declaredBy', { name: personAndMachine(incident.declaredBy, incident.machine) })}</span>
    </span>
  );
}

function EndButton({ state: { incident } }: { readonly state: IncidentState }) {
  const t = useWords(en);
  // What was asked for, not what the incident is by now: it is closed a moment before the dialog is.
  const [asked, setAsked] = useState<'close' | 'reopen'>();
  const end = incident.closedMs === null ? 'close' : 'reopen';
  const stop = (): void => setAsked(undefined);
  return (
    <>
      <Button aria-haspopup="dialog" onPress={() => setAsked(end)}>
        {t(end)}
      </Button>
      {asked === 'close' && <CloseIncidentDialog incidentId={incident.id} onClose={stop} />}
      {asked === 'reopen' && <ReopenIncidentDialog incidentId={incident.id} onClose={stop} />}
    </>
  );
}

/** The five phases across the top: where the incident is, and a press away from any other. Going back is allowed. */
function PhaseStepper({ state }: { readonly state: IncidentState }) {
  const t = useWords(en);
  const { id: incidentId, phase: now, closedMs } = state.incident;
  const position = INCIDENT_PHASES.indexOf(now);
  const entered = enteredPhases(state);
  return (
    <ol
      className="grid grid-cols-5 border border-line rounded-panel bg-panel overflow-hidden"
      aria-label={t('stepper.label')}
    >
      {INCIDENT_PHASES.map((phase, index) => {
        const tasks = Object.values(state.tasks).filter((task) => task.phase === phase);
        const done = tasks.filter((task) => task.done !== null).length;
        const isPassed = index < position && entered.has(phase);
        const word = index === position ? t('stepper.now') : isPassed ? t('stepper.done') : '';
        const name = sayText({ key: `incident.phase.${phase}` });
        return (
          <li
            key={phase}
            className="min-w-0 border-s border-line first:border-s-0 aria-[current]:bg-information/12 aria-[current]:shadow-[inset_0_-2px_0_var(--information)]"
            aria-current={index === position ? 'step' : undefined}
          >
            <AriaButton
              className="row gap-10 w-full min-h-52 px-14 py-8 border-0 bg-transparent text-start cursor-pointer -outline-offset-3 data-hovered:bg-hover data-disabled:cursor-default max-[900px]:flex-col max-[900px]:gap-4 max-[900px]:px-6"
              isDisabled={closedMs !== null || index === position}
              onPress={() => void callWithErrorToast('incidents.advance', { incidentId, to: phase })}
            >
              <span
                className="inline-flex flex-none items-center justify-center w-22 h-22 border-1.5 border-line-strong rounded-full text-muted text-[11px] font-semibold data-[state=now]:border-information data-[state=now]:text-information data-[state=done]:border-healthy data-[state=done]:text-healthy"
                aria-hidden
                data-state={isPassed ? 'done' : index === position ? 'now' : 'to-come'}
              >
                {isPassed ? <Check size={13} /> : index + 1}
              </span>
              <span className="flex flex-1 gap-8 items-baseline justify-between min-w-0 max-[900px]:flex-col max-[900px]:gap-0 max-[900px]:items-center max-[900px]:max-w-full">
                <span className="truncate font-semibold max-[900px]:max-w-full max-[900px]:text-label">{name}</span>
                <span className="small font-code" dir="ltr">
                  {done}/{tasks.length}
                </span>
              </span>
              <span className="sr-only">
                {[word, index === position ? '' : t('stepper.to', { phase: name })].filter(Boolean).join(', ')}
              </span>
            </AriaButton>
          </li>
        );
      })}
    </ol>
  );
}

/** A phase that was left out was never entered, although others followed. */
function enteredPhases({ timeline }: IncidentState): ReadonlySet<string> {
  const entered = Object.values(timeline).flatMap(({ phase }) => phase ?? []);
  return new Set([INCIDENT_PHASES[0], ...entered]);
}

/** How bad it is, who notices, since when, and the measures that follow from it. Everything can be corrected, also afterwards. */
function Situation({ state }: { readonly state: IncidentState }) {
  const t = useWords(en);
  const { incident, measures } = state;
  const incidentId = incident.id;
  const impact = useSaveOnBlurDraft(`incident ${incidentId} impact`, state.impact, (value) =>
    call('incidents.update', { incidentId, impact: value }),
  );
  const duration = (ms: number | null): string => (ms === null ? t('measures.notYet') : formatLocalisedDuration(ms));
  return (
    <Panel title={t('facts.title')}>
      <div className="stack gap-14">
        <SelectField
          label={t('facts.severity')}
          value={incident.severity}
          onChange={(value) =>
            void callWithErrorToast('incidents.update', { incidentId, severity: value as IncidentSeverity })
          }
          choices={severityChoices()}
        />
        <SaveOnBlurGroup onLeave={impact.leave}>
          <TextField
            label={t('facts.impact')}
            help={t('facts.impactHelp')}
            value={impact.value}
            onChange={impact.change}
            rows={3}
          />
        </SaveOnBlurGroup>
        <Started key={incident.startedMs} incidentId={incidentId} startedMs={incident.startedMs} />
        <NameValueList
          title={t('measures.title')}
          facts={[
            [t('measures.detect'), duration(measures.detectMs)],
            [t('measures.respond'), duration(measures.respondMs)],
            [t('measures.resolve'), duration(measures.resolveMs)],
          ]}
        />
      </div>
    </Panel>
  );
}

function Started({ incidentId, startedMs }: { readonly incidentId: string; readonly startedMs: number }) {
  const t = useWords(en);
  const nowMs = useNow();
  const [typed, setTyped] = useState(dateTimeText(startedMs));
  const { value: parsedMs, fault } = parseDateTime(typed);
  const isWrong = parsedMs === undefined || parsedMs > nowMs;
  const leave = (): void => {
    if (isWrong || typed === dateTimeText(startedMs)) return;
    void callWithErrorToast('incidents.update', { incidentId, startedMs: parsedMs });
  };
  return (
    <SaveOnBlurGroup onLeave={leave}>
      <TextField
        label={t('facts.started')}
        help={t('facts.startedHelp')}
        value={typed}
        onChange={setTyped}
        code
        error={fault ? sayWording(fault.cause) : isWrong ? t('facts.startedWrong') : undefined}
      />
    </SaveOnBlurGroup>
  );
}
