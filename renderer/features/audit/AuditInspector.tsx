// One entry in full: who, why, what it was about, what was before and after, and its place in the chain.

import type { AuditDetail } from '../../../shared/model/audit.ts';
import { ButtonLink, CopyButton } from '../../components/Button.tsx';
import { Code, CodeBlock } from '../../components/Code.tsx';
import { NameValueList } from '../../components/MetricTile.tsx';
import { Disclosure, Panel } from '../../components/Screen.tsx';
import { statesOfAction, type LoggedAction } from '../../../shared/views/audit/actions.ts';
import { useUi } from '../../stores/ui-store.ts';
import { useWords } from '../../words/words.ts';
import { href } from '../../route.ts';
import { AuditResultTag, useAuditWords, useConnectionName } from './AuditTable.tsx';
import en from './en.json';
import { formatZonedTime } from '../../words/format.ts';
import { auditChoices, isAuditRecord } from '../../../shared/views/audit/sentences.ts';

export function AuditInspector({ entry, last }: Pick<LoggedAction, 'entry' | 'last'>) {
  const t = useWords(en);
  const { number, at, who, action, target, subject, why, runId, planHash, hash, prevHash } = entry;
  const { before, planned, after } = statesOfAction(
    { entry, last },
    useUi((state) => state.language),
  );
  const { approvedBy = null, about = null, console } = entry;
  const words = useAuditWords(subject);
  const connection = useConnectionName(target);
  const details = about !== null && <Detail title={t('entry.about')} detail={about} />;
  return (
    <Panel title={t('entry.title', { number })} aside={<AuditResultTag result={last.result} />}>
      <div className="stack gap-14">
        <NameValueList
          facts={[
            [t('column.when'), formatZonedTime(Date.parse(at))],
            [t('column.who'), who],
            ...(console ? [[t('entry.machine'), <bdi key="machine">{console.machine}</bdi>] as const] : []),
            ...(target === '' ? [] : [[t('column.where'), connection] as const]),
            [t('column.why'), why === '' ? t('entry.noReason') : why],
            ...(approvedBy === null ? [] : [[t('entry.approvedBy'), approvedBy] as const]),
            ...auditChoices(entry, words),
          ]}
        />
        {words.runbook === undefined && details}
        {(before !== null || planned !== null || after !== null) && (
          <div className="stack gap-10 [&_pre]:max-h-240 [&_pre]:overflow-auto">
            {(before !== null || runId === null) && <Detail title={t('entry.before')} detail={before} />}
            {planned !== null && <Detail title={t('entry.planned')} detail={planned} />}
            <Detail
              title={t('entry.after')}
              detail={after}
              none={t(runId === null && planned === null ? 'entry.nothing' : 'entry.notRecorded')}
            />
          </div>
        )}
        <Disclosure summary={t('entry.chain')}>
          <NameValueList
            facts={[
              [t('entry.action'), <Code key="action">{action}</Code>],
              [t('entry.subject'), subject],
              ...(console ? [[t('entry.console'), <Code key="console">{console.id}</Code>] as const] : []),
              ...(planHash === null
                ? []
                : [[t('entry.plan'), <Code key="plan">{planHash.slice(0, 16)}</Code>] as const]),
              [
                t('entry.hash'),
                <Code key="hash" className="wrap-anywhere whitespace-normal!">
                  {hash}
                </Code>,
              ],
              [
                t('entry.prevHash'),
                <Code key="prev" className="wrap-anywhere whitespace-normal!">
                  {prevHash}
                </Code>,
              ],
            ]}
          />
          {words.runbook !== undefined && details}
        </Disclosure>
        <div className="flex flex-wrap gap-8">
          {runId !== null && <ButtonLink href={href('runs', runId)}>{t('entry.openRun')}</ButtonLink>}
          <CopyButton kind="quiet" label={t('entry.copy')} text={JSON.stringify(entry, null, 2)} />
        </div>
      </div>
    </Panel>
  );
}

const isFlat = (detail: AuditDetail): detail is Readonly<Record<string, string | number | boolean>> =>
  isAuditRecord(detail) && Object.values(detail).every((value) => typeof value !== 'object');

function Detail({
  title,
  detail,
  none,
}: {
  readonly title: string;
  readonly detail: AuditDetail;
  readonly none?: string;
}) {
  const t = useWords(en);
  return (
    <div>
      <h3 className="small mb-4 font-medium">{title}</h3>
      {detail === null ? (
        <p className="text-muted">{none ?? t('entry.nothing')}</p>
      ) : isFlat(detail) ? (
        <NameValueList
          facts={Object.entries(detail).map(([name, value]) => [
            name,
            <bdi key={name} className="wrap-anywhere">
              {String(value)}
            </bdi>,
          ])}
        />
      ) : (
        <CodeBlock>{typeof detail === 'string' ? detail : JSON.stringify(detail, null, 2)}</CodeBlock>
      )}
    </div>
  );
}
