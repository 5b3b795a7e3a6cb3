// One thing that was found, on all the servers that have it. It opens to its fix and its evidence.

import { adviceFromId } from '../../../../shared/advice/advice.ts';
import { ChevronDown } from 'lucide-react';
import type { Health } from '../../../../shared/model/health.ts';
import { isSeverityAtLeast, type SecurityFinding } from '../../../../shared/model/readiness/security.ts';
import { ButtonLink } from '../../../components/Button.tsx';
import { Code, CodeBlock, TextFileViewer } from '../../../components/Code.tsx';
import { HealthIcon, Tag } from '../../../components/Health.tsx';
import { adviceHref } from '../../runbooks/plan-address.ts';
import { formatDateTime } from '../../../words/format.ts';
import { sayWording, useWords } from '../../../words/words.ts';
import en from './en.json';

const FILES = { redis: 'redis.conf', mongo: 'mongod.conf', site: 'nginx.conf' } as const;

export function securityFindingHealth({ state, severity }: SecurityFinding): Health {
  if (state !== 'failed') return state === 'passed' ? 'healthy' : 'unknown';
  return isSeverityAtLeast(severity, 'high') ? 'critical' : 'attention';
}

/** Servers that gave the same answers stand above one block. */
function byEvidence(group: readonly SecurityFinding[]): readonly (readonly [string, readonly SecurityFinding[]])[] {
  const texts = group.map(({ evidence }) => evidence.map(({ sent, got }) => `→ ${sent}\n← ${got}`).join('\n'));
  return [...new Set(texts)].map((lines) => [lines, group.filter((_, index) => texts[index] === lines)]);
}

export function SecurityFindingRow({ group }: { readonly group: readonly SecurityFinding[] }) {
  const t = useWords(en);
  const first = group[0]!;
  const { kind, title, state, severity, target, says, fix } = first;
  const health = securityFindingHealth(first);
  return (
    <li className="border-t border-line first:border-t-0">
      <details className="group">
        <summary className="row gap-12 py-10 list-none cursor-pointer">
          <HealthIcon health={health} decorative />
          <span className="stack flex-1 min-w-0">
            <span className="row flex-wrap gap-8 font-semibold">
              {t('row', { kind: t(`kind.${kind}`), title })}
              {state === 'failed' && (
                <Tag tone={health === 'critical' ? 'critical' : 'attention'}>{t(`severity.${severity}`)}</Tag>
              )}
            </span>
            <span className="text-muted wrap-anywhere">{sayWording(says[0]!)}</span>
          </span>
          <span className="small flex-none max-w-[30%] truncate">
            {group.length === 1 ? <Code>{target}</Code> : t('servers', { servers: group.length })}
          </span>
          <ChevronDown size={14} className="flex-none text-muted group-open:rotate-180" aria-hidden />
        </summary>
        <div className="stack gap-12 ps-24 pt-6 pb-16">
          {says.length > 1 && (
            <ul className="stack gap-4 wrap-anywhere">
              {says.slice(1).map((line) => (
                <li key={line.en}>{sayWording(line)}</li>
              ))}
            </ul>
          )}
          {fix && (
            <div className="row justify-between gap-12">
              <p className="min-w-0 wrap-anywhere">
                <span className="font-semibold">{t('fix')}</span> {sayWording(fix.says)}
              </p>
              {fix.runbook && <ButtonLink href={adviceHref(adviceFromId(fix.runbook))}>{t('runbook')}</ButtonLink>}
            </div>
          )}
          {fix?.lines !== undefined && <TextFileViewer name={FILES[kind]} content={fix.lines} />}
          <h3 className="text-body font-semibold">{t('evidence')}</h3>
          {byEvidence(group).map(([lines, same]) => (
            <div key={lines} className="stack gap-4">
              <p className="row flex-wrap gap-x-12 small">
                {same.map((each) => (
                  <Code key={each.target}>{each.target}</Code>
                ))}
                <bdi>{formatDateTime(same[0]!.atMs)}</bdi>
              </p>
              {lines !== '' && <CodeBlock>{lines}</CodeBlock>}
            </div>
          ))}
        </div>
      </details>
    </li>
  );
}
