// What was done, by whom and why; whether the log that says so is whole; and one entry in full, with before and after.

import { useState } from 'react';
import { Download, ScrollText, ShieldCheck } from 'lucide-react';
import { auditEntryKey, type AuditFilter, type AuditState, EMPTY_AUDIT_FILTER } from '../../../shared/model/audit.ts';
import { Button } from '../../components/Button.tsx';
import { EmptyState, ErrorState, Skeleton, StreamLoader } from '../../components/States.tsx';
import { LayoutColumns, Panel, LayoutRows, ScreenBody, ScreenHeader } from '../../components/Screen.tsx';
import { useWords } from '../../words/words.ts';
import { goTo, useRoute } from '../../route.ts';
import { streamStore, useStream } from '../../stores/use-stream.ts';
import { RelativeTime } from '../../components/RelativeTime.tsx';
import { HealthIcon } from '../../components/Health.tsx';
import { showErrorToast } from '../../components/toasts.ts';
import { call } from '../../rpc/connection.ts';
import { ReasonDialog } from '../../components/Dialog.tsx';
import { useUi } from '../../stores/ui-store.ts';
import { downloadDocument } from '../run/save-document.ts';
import { AuditFilters } from './AuditFilters.tsx';
import { AuditInspector } from './AuditInspector.tsx';
import { AuditTable } from './AuditTable.tsx';
import { TeamChains } from './TeamChains.tsx';
import { useAuditEntries } from './use-entries.ts';
import en from './en.json';
import { actionsOf } from '../../../shared/views/audit/actions.ts';

export function AuditScreen() {
  const t = useWords(en);
  const stream = useStream('audit.watch', {});
  const [filter, setFilter] = useState<AuditFilter>(EMPTY_AUDIT_FILTER);
  return (
    <ScreenBody>
      <ScreenHeader title={t('title')} subtitle={t('subtitle')} actions={<ExportButtons filter={filter} />} />
      <StreamLoader stream={stream} onRetry={() => streamStore('audit.watch', {}).retry()}>
        {(state) => (
          <LayoutRows>
            <VerdictStrip state={state} />
            <AuditFilters filter={filter} onChange={setFilter} />
            <Entries
              key={JSON.stringify(filter)}
              state={state}
              filter={filter}
              onAll={() => setFilter(EMPTY_AUDIT_FILTER)}
            />
          </LayoutRows>
        )}
      </StreamLoader>
    </ScreenBody>
  );
}

interface EntriesProps {
  readonly state: AuditState;
  readonly filter: AuditFilter;
  readonly onAll: () => void;
}

function Entries({ state, filter, onAll }: EntriesProps) {
  const t = useWords(en);
  const { id } = useRoute();
  const { entries, hasMore, isLoading, error, more, retry } = useAuditEntries(state, filter);
  const actions = actionsOf(entries);
  const action = actions.find(({ keys }) => keys.includes(id ?? '')) ?? actions[0];
  if (error !== undefined && entries.length === 0) return <ErrorState error={error} onRetry={retry} />;
  if (entries.length === 0 && isLoading) return <Skeleton lines={8} height={20} />;
  if (entries.length === 0) {
    const isFiltered = JSON.stringify(filter) !== JSON.stringify(EMPTY_AUDIT_FILTER);
    return (
      <Panel fill>
        <EmptyState
          icon={<ScrollText size={22} />}
          title={t(isFiltered ? 'empty.noMatch' : 'empty.title')}
          text={t(isFiltered ? 'empty.noMatchText' : 'empty.text')}
          {...(isFiltered ? { action: <Button onPress={onAll}>{t('empty.all')}</Button> } : {})}
        />
      </Panel>
    );
  }
  return (
    <LayoutColumns className="grid-cols-[minmax(0,2.1fr)_minmax(320px,1fr)] @max-[960px]/screen:flex-none @max-[960px]/screen:grid-cols-1">
      <Panel title={t('entries')} className="min-h-240 [&>button]:self-start [&>button]:mt-10">
        <AuditTable
          actions={actions}
          selected={action && auditEntryKey(action.entry)}
          onSelect={(key) => goTo('audit', key)}
        />
        {hasMore && (
          <Button isPending={isLoading} onPress={more}>
            {t(isLoading ? 'loading' : 'older')}
          </Button>
        )}
      </Panel>
      <div className="sticky top-20 self-start min-w-0 @max-[960px]/screen:static">
        {action && <AuditInspector entry={action.entry} last={action.last} />}
      </div>
    </LayoutColumns>
  );
}

/**
 * Says in one line whether the log is whole: how many entries, what vouches for them, since when. Damage says what is wrong and what
 * to do, and offers the way on.
 */
function VerdictStrip({ state }: { readonly state: AuditState }) {
  const { log } = state;
  const t = useWords(en);
  const [isAccepting, setIsAccepting] = useState(false);
  const [isChecking, setIsChecking] = useState(false);
  const check = (): void => {
    setIsChecking(true);
    call('audit.verify', {})
      .catch(showErrorToast)
      .finally(() => setIsChecking(false));
  };
  const health = log.status === 'whole' ? 'healthy' : log.status === 'damaged' ? 'critical' : 'unknown';
  return (
    <section
      className="row flex-wrap gap-10 px-14 py-10 border border-line rounded-panel bg-panel data-[status=damaged]:border-critical/55 data-[status=damaged]:bg-critical/8"
      data-status={state.team?.status === 'broken' ? 'damaged' : log.status}
      aria-label={t('verdict.label')}
      role="status"
    >
      <HealthIcon health={health} decorative />
      <div className="flex flex-1 flex-wrap gap-x-16 gap-y-4 items-baseline min-w-260 text-muted">
        {Boolean(state.team ?? state.sharedEntries) && <span>{t('verdict.own')}</span>}
        {log.status === 'checking' && <strong className="text-text">{t('verdict.checking')}</strong>}
        {log.status === 'whole' && (
          <>
            <strong className="text-text" title={t(log.sealedNumber === null ? 'verdict.noSeal' : 'verdict.sealed')}>
              {t('verdict.whole', { count: log.entries })}
            </strong>
            <span>
              {log.anchoredMs === null ? (
                t('verdict.empty')
              ) : (
                <>
                  {t('verdict.anchored')} <RelativeTime atMs={log.anchoredMs} />
                </>
              )}
            </span>
          </>
        )}
        {log.status === 'damaged' && log.fault && (
          <>
            <strong className="text-text">{t(`fault.${log.fault.kind}`, { number: log.fault.number })}</strong>
            <span>{t('verdict.damaged', { count: log.entries })}</span>
          </>
        )}
      </div>
      <div className="flex flex-wrap gap-8">
        {log.status === 'damaged' && (
          <Button aria-haspopup="dialog" onPress={() => setIsAccepting(true)}>
            {t('accept.open')}
          </Button>
        )}
        <Button isPending={isChecking || log.status === 'checking'} onPress={check}>
          <ShieldCheck size={14} aria-hidden /> {t(isChecking ? 'verdict.checkingNow' : 'verdict.check')}
        </Button>
      </div>
      <TeamChains state={state} />
      {isAccepting && <AcceptDialog onClose={() => setIsAccepting(false)} />}
    </section>
  );
}

/** The way on after damage: the log is kept aside as it is, and a new one begins with the reason given here. */
function AcceptDialog({ onClose }: { readonly onClose: () => void }) {
  const t = useWords(en);
  return (
    <ReasonDialog
      title={t('accept.title')}
      action={t('accept.button')}
      kind="danger"
      label={t('accept.reason')}
      help={t('accept.reasonHelp')}
      onClose={onClose}
      onReason={(reason) => call('audit.accept', { reason })}
    >
      <p>{t('accept.text')}</p>
    </ReasonDialog>
  );
}

const FORMATS = ['json', 'csv', 'pdf'] as const;

/** Takes what the filter shows out of the console: for a spreadsheet, a machine, or a change ticket. */
function ExportButtons({ filter }: { readonly filter: AuditFilter }) {
  const t = useWords(en);
  const language = useUi((state) => state.language);
  const [busy, setBusy] = useState<string>();
  const save = (format: (typeof FORMATS)[number]): void => {
    setBusy(format);
    call('audit.export', { ...filter, format, language })
      .then(downloadDocument)
      .catch(showErrorToast)
      .finally(() => setBusy(undefined));
  };
  return FORMATS.map((format) => (
    <Button key={format} isPending={busy !== undefined} onPress={() => save(format)}>
      <Download size={14} aria-hidden /> {t(`export.${format}`)}
    </Button>
  ));
}
