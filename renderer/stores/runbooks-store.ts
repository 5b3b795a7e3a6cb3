// The runbooks of the engine, with their texts, for every screen that names one: read on first use, and again when asked.

import { useEffect, useMemo } from 'react';
import { createStore } from 'zustand/vanilla';
import { useStore } from 'zustand';
import type { RunbookInfo } from '../../shared/model/run.ts';
import type { AppError } from '../../shared/errors.ts';
import type { Text } from '../../shared/text.ts';
import { textsOfRun } from '../../shared/texts/texts.ts';
import { findRunbook } from '../../shared/runbook-id.ts';
import { sayText } from '../words/words.ts';
import { call, engineConnectionStore, toAppError } from '../rpc/connection.ts';

export interface RunbooksState {
  readonly status: 'idle' | 'loading' | 'ready' | 'failed';
  readonly runbooks: readonly RunbookInfo[];
  readonly error: AppError | undefined;
}

export const runbooksStore = createStore<RunbooksState>(() => ({ status: 'idle', runbooks: [], error: undefined }));

/**
 * The runbooks, asked for on first use and again when a connection comes back after a failure. Their texts are megabytes, so what is always
 * mounted says whether it needs them.
 */
export function useRunbooks(isNeeded = true): RunbooksState {
  const connection = useStore(engineConnectionStore, (state) => state.status);
  useEffect(() => {
    const { status } = runbooksStore.getState();
    if (isNeeded && connection === 'open' && (status === 'idle' || status === 'failed')) void loadRunbooks();
  }, [connection, isNeeded]);
  return useStore(runbooksStore);
}

export function useRunbook(id: string): RunbookInfo | undefined {
  return findRunbook(useRunbooks().runbooks, id);
}

/** The engine writes down a runbook's id where it speaks of one; readers know it by its title. */
export function useTextWithRunbookTitle(text: Text): Text {
  return textWithRunbookTitle(text, useRunbooks().runbooks);
}

export function textWithRunbookTitle({ key, values }: Text, runbooks: readonly RunbookInfo[]): Text {
  const runbook = runbooks.find(({ id }) => id === values?.['runbook']);
  return runbook
    ? { key, values: { ...values, runbook: sayText({ key: 'title' }, runbook.texts) } }
    : { key, ...(values && { values }) };
}

/** The words of a run, also of one whose runbook is not here any more. Undefined while they are asked for. */
export function useRunTexts(runbookId: string): RunbookInfo['texts'] | undefined {
  const { status, runbooks } = useRunbooks();
  return useMemo(
    () => (status === 'ready' ? textsOfRun(runbookId, runbooks) : undefined),
    [status, runbooks, runbookId],
  );
}

export async function loadRunbooks(): Promise<void> {
  // What was read before stays while it is read again.
  const { status } = runbooksStore.getState();
  runbooksStore.setState({ status: status === 'ready' ? 'ready' : 'loading', error: undefined });
  try {
    runbooksStore.setState({ status: 'ready', runbooks: await call('runbooks.list', {}) });
  } catch (error) {
    runbooksStore.setState({ status: 'failed', error: toAppError(error) });
  }
}
