// Results of schedules, told on whatever screen is shown: a toast, and a notification of the browser while nobody looks at the
// page. It keeps its stream open while the page is hidden, which is when it matters.

import { useEffect } from 'react';
import { useStore } from 'zustand';
import type { Health } from '../../../shared/model/health.ts';
import type { AlertNotice, ScheduleResultNotice } from '../../../shared/model/alerting/notification.ts';
import { showToast } from '../../components/toasts.ts';
import { translateError, sayWording, useWords } from '../../words/words.ts';
import { goTo } from '../../route.ts';
import { engineConnectionStore, watchEngineStream } from '../../rpc/connection.ts';
import en from './en.json';

/** What was told before this page was opened is history. */
const openedMs = Date.now();
const reported = new Set<string>();

export function ScheduleResultNotifier() {
  const t = useWords(en);
  const status = useStore(engineConnectionStore, (connection) => connection.status);
  useEffect(() => {
    if (status !== 'open') return undefined;
    return watchEngineStream(
      'notifications.watch',
      {},
      {
        onState({ notices, alerts }) {
          for (const alert of Object.values(alerts)) if (isNews(alert)) announceAlert(alert);
          for (const notice of Object.values(notices)) {
            if (!isNews(notice)) continue;
            announce(notice, t(`notice.${wordOf(notice)}`, { name: notice.scheduleName }));
          }
        },
        onEnd: () => undefined, // opened again with the connection
      },
    );
  }, [status, t]);
  return null;
}

function isNews({ id, atMs }: Pick<ScheduleResultNotice, 'id' | 'atMs'>): boolean {
  if (reported.has(`${id} ${atMs}`) || atMs < openedMs) return false;
  reported.add(`${id} ${atMs}`);
  return true;
}

/** It may be of another connection than the one on screen. */
function announceAlert({ id, health, title, text }: AlertNotice): void {
  showToast({ health, text: sayWording(title), hint: sayWording(text) });
  if (!mayNotify()) return;
  const shown = new Notification(sayWording(title), { body: sayWording(text), tag: id });
  shown.addEventListener('click', () => {
    window.focus();
    goTo('alerts');
  });
}

/** Nobody looks at the page, and the desktop does not tell it by itself. */
function mayNotify(): boolean {
  return document.hidden && !window.marsad && 'Notification' in window && Notification.permission === 'granted';
}

const WORDS = ['done', 'incomplete', 'failed', 'blocked', 'cancelled', 'stopped', 'interrupted', 'skipped'] as const;

function wordOf({ outcome }: ScheduleResultNotice): (typeof WORDS)[number] {
  return WORDS.find((word) => word === outcome.result) ?? 'failed';
}

const HEALTH: Readonly<Partial<Record<ScheduleResultNotice['outcome']['result'], Health>>> = {
  done: 'healthy',
  failed: 'critical',
  skipped: 'unknown',
};

function announce({ profileName, outcome }: ScheduleResultNotice, title: string): void {
  showToast({
    health: HEALTH[outcome.result] ?? 'attention',
    text: title,
    hint: translateError(outcome.error).message,
  });
  if (!mayNotify()) return;
  const body = [profileName, translateError(outcome.error).message].filter(Boolean).join('\n');
  const shown = new Notification(title, { body, tag: outcome.id });
  shown.addEventListener('click', () => {
    window.focus();
    if (outcome.runId !== null) goTo('runs', outcome.runId);
  });
}
