// One file in the editor: its text, what the engine says of it a moment after the last key, and saving it.

import { useEffect, useEffectEvent, useState } from 'react';
import type { AppError } from '../../../shared/errors.ts';
import type { CheckedRunbookFile } from '../../../shared/model/runs/runbook-file.ts';
import { runbookTemplate, RUNBOOK_TEMPLATE_NAMES } from '../../../shared/model/runs/runbook-templates.ts';
import { call, toAppError } from '../../rpc/connection.ts';
import { useStream } from '../../stores/use-stream.ts';
import {
  discardRunbookDraft,
  isDraftModified,
  storeRunbookDraft,
  useRunbookDrafts,
  type RunbookFileDraft,
} from './drafts.ts';

const PAUSE_MS = 300;

export interface RunbookFileOrigin {
  /** Null: a new file. */
  readonly fileName: string | null;
  readonly template: string | undefined;
  /** Id of a runbook to copy. */
  readonly copy: string | undefined;
}

export function useRunbookFile(origin: RunbookFileOrigin) {
  const { fileName, template, copy } = origin;
  const key = fileName ?? `new ${template ?? ''} ${copy ?? ''}`;
  const draft = useRunbookDrafts()[key];
  const [checked, setChecked] = useState<CheckedRunbookFile>();
  const [error, setError] = useState<AppError>();
  const isLoaded = draft !== undefined;
  const source = draft?.source;

  // Null: the file is gone. The list may lag behind a save, so a difference is confirmed by reading the file.
  const listedHash = useStream('runbookFiles.watch', {}, ({ data }) =>
    fileName === null || data === undefined ? undefined : (data.files[fileName]?.hash ?? null),
  );
  const [lastRead, setLastRead] = useState<RunbookFileDraft>();
  const draftHash = draft?.hash;
  const onDisk = lastRead?.hash === listedHash && listedHash !== draftHash && isLoaded ? lastRead : undefined;
  const takeFromDisk = useEffectEvent((loaded: RunbookFileDraft) => {
    if (draft === undefined || loaded.hash === draft.hash) return;
    if (loaded.hash === null) storeRunbookDraft(key, { ...draft, hash: null });
    else if (isDraftModified(draft)) setLastRead(loaded);
    else storeRunbookDraft(key, loaded);
  });

  useEffect(() => {
    if (listedHash === undefined || draftHash === undefined || listedHash === draftHash) return;
    let isCurrent = true;
    void load({ fileName, template, copy }).then(
      (loaded) => isCurrent && takeFromDisk(loaded),
      (failure: unknown) => {
        if (!isCurrent) return;
        if (toAppError(failure).code === 'not_found') takeFromDisk({ source: '', base: '', hash: null });
        else setError(toAppError(failure));
      },
    );
    return () => void (isCurrent = false);
  }, [listedHash, draftHash, fileName, template, copy]);

  useEffect(() => {
    if (isLoaded) return;
    void load({ fileName, template, copy }).then(
      (loaded) => storeRunbookDraft(key, loaded),
      (failure: unknown) => setError(toAppError(failure)),
    );
  }, [isLoaded, key, fileName, template, copy]);

  useEffect(() => {
    if (source === undefined) return;
    let isCurrent = true;
    const timer = setTimeout(() => {
      void call('runbookFiles.check', { source, fileName }).then(
        (result) => isCurrent && setChecked(result),
        (failure: unknown) => isCurrent && setError(toAppError(failure)),
      );
    }, PAUSE_MS);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [source, fileName]);

  return {
    draft,
    checked,
    error,
    /** The file changed on disk while the draft had changes of its own. */
    isOutdated: onDisk !== undefined,
    /** The next save replaces what is on disk now. */
    keepOwn: () => draft && onDisk && storeRunbookDraft(key, { ...onDisk, source: draft.source }),
    change: (text: string) => draft && storeRunbookDraft(key, { ...draft, source: text }),
    discard: () => {
      setError(undefined);
      discardRunbookDraft(key);
    },
    /** True when it is on disk. */
    async save(name: string): Promise<boolean> {
      if (draft === undefined) return false;
      try {
        const saved = await call('runbookFiles.save', { fileName: name, source: draft.source, replaces: draft.hash });
        setError(undefined);
        if (fileName === null) discardRunbookDraft(key);
        storeRunbookDraft(name, { source: saved.source, base: saved.source, hash: saved.hash });
        return true;
      } catch (failure) {
        setError(toAppError(failure));
        return false;
      }
    },
  };
}

async function load({ fileName, template, copy }: RunbookFileOrigin): Promise<RunbookFileDraft> {
  if (fileName !== null) {
    const { source, hash } = await call('runbookFiles.read', { id: fileName });
    return { source, base: source, hash };
  }
  if (copy !== undefined) {
    const { source } = await call('runbookFiles.read', { id: copy });
    const renamed = source.replace(/^runbook:.*$/m, `runbook: own.${copy.split('.').at(-1)}`);
    return { source: renamed, base: '', hash: null };
  }
  const name = RUNBOOK_TEMPLATE_NAMES.find((each) => each === template) ?? RUNBOOK_TEMPLATE_NAMES[0];
  const source = runbookTemplate(name, 'own.first');
  return { source, base: source, hash: null };
}
