// What the security probes found last. Opening the tab sends nothing to a server: probes run when somebody asks for them.

import { ShieldCheck } from 'lucide-react';
import { useEffect, useRef, useState } from 'react';
import type { RpcRequestOf } from '../../../../shared/contract/index.ts';
import type { AppError } from '../../../../shared/errors.ts';
import {
  countFindingsByState,
  groupSecurityFindings,
  type SecurityReport,
} from '../../../../shared/model/readiness/security.ts';
import { RelativeTime } from '../../../components/RelativeTime.tsx';
import { Button, CopyButton } from '../../../components/Button.tsx';
import { HelpLink } from '../../../components/HelpLink.tsx';
import { MenuButton } from '../../../components/Menu.tsx';
import { Panel, ScreenHeader } from '../../../components/Screen.tsx';
import { EmptyState, ErrorNote, ErrorState, Notice, Skeleton } from '../../../components/States.tsx';
import { showErrorToast } from '../../../components/toasts.ts';
import { call, toAppError } from '../../../rpc/connection.ts';
import { useAnswer } from '../../../rpc/use-answer.ts';
import { useShownProfileId } from '../../../stores/profile-store.ts';
import { useUi } from '../../../stores/ui-store.ts';
import { sayWording, useWords } from '../../../words/words.ts';
import { downloadDocument } from '../../run/save-document.ts';
import en from './en.json';
import { SecurityFindingRow, securityFindingHealth } from './SecurityFindingRow.tsx';
import { SiteProbeDialog } from './SiteProbeDialog.tsx';

export function SecurityTab() {
  const profileId = useShownProfileId();
  return <Probes key={profileId} profileId={profileId} />;
}

function Probes({ profileId }: { readonly profileId: string }) {
  const t = useWords(en);
  const language = useUi((ui) => ui.language);
  const { data, error, ask } = useAnswer(profileId, (signal) => call('security.last', { profileId }, { signal }));
  const [fresh, setFresh] = useState<SecurityReport | null>(null);
  const [failure, setFailure] = useState<AppError | null>(null);
  const [isProbing, setIsProbing] = useState(false);
  const [isAsked, setIsAsked] = useState(false);
  const running = useRef<AbortController | null>(null);
  useEffect(() => () => running.current?.abort(), []);

  const probe = (more: Omit<RpcRequestOf<'security.probe'>, 'profileId'> = {}): void => {
    const { signal } = (running.current = new AbortController());
    setFailure(null);
    setIsProbing(true);
    call('security.probe', { profileId, ...more }, { signal })
      .then(setFresh, (cause: unknown) => !signal.aborted && setFailure(toAppError(cause)))
      .finally(() => {
        setIsProbing(false);
        ask();
      });
  };
  const document = (format: 'markdown' | 'pdf') => call('security.export', { profileId, format, language });
  const report = fresh ?? data?.report ?? null;
  const run = (
    <Button kind="primary" isPending={isProbing} onPress={() => probe()}>
      {t('run')}
    </Button>
  );
  return (
    <>
      <ScreenHeader
        title={t('title')}
        subtitle={t('subtitle')}
        actions={
          <>
            <HelpLink task="security-probes" />
            {report !== null && (
              <MenuButton
                label={t('export')}
                actions={(['pdf', 'markdown'] as const).map((id) => ({
                  id,
                  label: t(`export.${id}`),
                  onAction: () => document(id).then(downloadDocument, showErrorToast),
                }))}
              />
            )}
            {data !== undefined && data.origins.length > 0 && (
              <Button isDisabled={isProbing} aria-haspopup="dialog" onPress={() => setIsAsked(true)}>
                {t('site.open')}
              </Button>
            )}
            {report !== null && run}
          </>
        }
      />
      {isProbing && (
        <Notice title={t('probing')} action={<Button onPress={() => running.current?.abort()}>{t('stop')}</Button>} />
      )}
      {failure && <ErrorNote error={failure} />}
      {report !== null ? (
        <Report report={report} text={async () => (await document('markdown')).content} />
      ) : (
        <Panel fill>
          {error ? (
            <ErrorState error={error} onRetry={ask} />
          ) : data === undefined ? (
            <Skeleton lines={6} height={20} />
          ) : (
            <EmptyState icon={<ShieldCheck size={28} />} title={t('empty')} text={t('empty.text')} action={run} />
          )}
        </Panel>
      )}
      {isAsked && data && <SiteProbeDialog state={data} onClose={() => setIsAsked(false)} onRun={probe} />}
    </>
  );
}

function Report({ report, text }: { readonly report: SecurityReport; readonly text: () => Promise<string> }) {
  const t = useWords(en);
  const { findings, limits, atMs } = report;
  const counts = countFindingsByState(findings);
  const [worst] = findings;
  const headline =
    worst?.state === 'failed'
      ? t('worst', { kind: t(`kind.${worst.kind}`), says: worst.says[0]! })
      : t(counts.unknown > 0 ? 'none-failed' : 'all-passed');
  return (
    <>
      <Notice
        health={worst ? securityFindingHealth(worst) : 'unknown'}
        title={headline}
        action={<CopyButton text={text} label={t('copy')} />}
      >
        {t('counts', counts)} · <RelativeTime atMs={atMs} />
      </Notice>
      {(['failed', 'unknown', 'passed'] as const)
        .filter((state) => counts[state] > 0)
        .map((state) => (
          <Panel key={state} title={t(`state.${state}`)} className="flex-none">
            <ul>
              {groupSecurityFindings(findings.filter((finding) => finding.state === state)).map((group) => (
                <SecurityFindingRow key={`${group[0]!.kind} ${group[0]!.probe} ${group[0]!.target}`} group={group} />
              ))}
            </ul>
          </Panel>
        ))}
      <Panel title={t('limits')} className="flex-none">
        <ul className="stack gap-6 text-muted">
          {limits.map((limit) => (
            <li key={limit.en}>{sayWording(limit)}</li>
          ))}
        </ul>
      </Panel>
    </>
  );
}
