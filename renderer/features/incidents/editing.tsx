// How an incident is changed from its screen: fields that are saved when they are left, and presses.

import { useState, type FocusEvent, type ReactNode } from 'react';
import { showErrorToast } from '../../components/toasts.ts';
import type { RpcCallName, RpcRequestOf } from '../../../shared/contract/index.ts';
import { call } from '../../rpc/connection.ts';

export interface SaveOnBlurDraft<Value> {
  readonly value: Value;
  readonly change: (value: Value) => void;
  /** Saves what was changed. Where that fails, what was typed stays. */
  readonly leave: () => void;
  /** Changes and saves at once: for a press instead of typing. */
  readonly set: (value: Value) => void;
}

let pendingSaves: Promise<unknown> = Promise.resolve();

/** The press that asks for a report also leaves the last field, whose text belongs in it. */
export const untilFieldsSaved = (): Promise<unknown> => pendingSaves;

export function useSaveOnBlurDraft<Value>(
  known: Value,
  save: (value: Value) => Promise<unknown>,
): SaveOnBlurDraft<Value> {
  const [typed, setTyped] = useState<{ readonly value: Value } | null>(null);
  const keep = (value: Value): void => {
    const saving = save(value).then(() => setTyped((now) => (now?.value === value ? null : now)), showErrorToast);
    pendingSaves = Promise.all([pendingSaves, saving]);
  };
  return {
    value: typed === null ? known : typed.value,
    change: (value) => setTyped({ value }),
    leave() {
      if (typed !== null) keep(typed.value);
    },
    set(value) {
      setTyped({ value });
      keep(value);
    },
  };
}

/** Fields that are saved together, when the focus has left all of them. */
export function SaveOnBlurGroup({ onLeave, children }: { readonly onLeave: () => void; readonly children: ReactNode }) {
  const onBlur = (event: FocusEvent<HTMLDivElement>): void => {
    if (!event.currentTarget.contains(event.relatedTarget)) onLeave();
  };
  return <div onBlur={onBlur}>{children}</div>;
}

// What a press does: the call, and where it fails, the reason as a toast.

/** True when it was done. */
export async function callWithErrorToast<K extends RpcCallName>(name: K, input: RpcRequestOf<K>): Promise<boolean> {
  try {
    await call(name, input);
    return true;
  } catch (failure) {
    showErrorToast(failure);
    return false;
  }
}
