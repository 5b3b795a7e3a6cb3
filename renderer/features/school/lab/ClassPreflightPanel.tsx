// Whether this machine can hold a class. It runs programs to learn their versions, so it is done when somebody asks.

import { useEffect, useRef, useState } from 'react';
import type { Health } from '../../../../shared/model/health.ts';
import type { ClassPreflightCheck } from '../../../../shared/model/school/class-lab.ts';
import { HealthIcon } from '../../../components/Health.tsx';
import { Panel } from '../../../components/Screen.tsx';
import { showErrorToast } from '../../../components/toasts.ts';
import { useRoute } from '../../../route.ts';
import { call } from '../../../rpc/connection.ts';
import { sayWording, useWords } from '../../../words/words.ts';
import en from './en.json';
import { AsyncActionButton, PANEL_HEADER_BUTTON_CLASS } from '../../../components/Button.tsx';

const HEALTH: Readonly<Record<ClassPreflightCheck['verdict'], Health>> = {
  ok: 'healthy',
  warning: 'attention',
  failed: 'critical',
  unknown: 'unknown',
};

export function ClassPreflightPanel() {
  const t = useWords(en);
  const [lines, setLines] = useState<readonly ClassPreflightCheck[]>([]);
  const list = useRef<HTMLUListElement>(null);
  const isAsked = useRoute().parameters['check'] === 'now';
  useEffect(() => {
    if (isAsked) void call('classLab.check', {}).then(({ rows }) => setLines(rows), showErrorToast);
  }, [isAsked]);
  useEffect(() => {
    if (lines.length > 0) list.current?.scrollIntoView({ block: 'nearest' });
  }, [lines]);
  return (
    <Panel
      className={PANEL_HEADER_BUTTON_CLASS}
      title={t('check')}
      aside={
        <AsyncActionButton act={() => call('classLab.check', {}).then(({ rows }) => setLines(rows))}>
          {t('check.run')}
        </AsyncActionButton>
      }
    >
      {lines.length === 0 && <p className="text-muted">{t('check.text')}</p>}
      <ul ref={list} className="stack gap-8" aria-live="polite">
        {lines.map(({ id, verdict, words }) => (
          <li key={id} className="flex items-start gap-10 [&>svg]:mt-4">
            <HealthIcon health={HEALTH[verdict]} />
            <span className="min-w-0 wrap-anywhere">{sayWording(words)}</span>
          </li>
        ))}
      </ul>
    </Panel>
  );
}
