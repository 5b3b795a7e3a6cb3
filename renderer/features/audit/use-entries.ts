// The entries a filter shows: the newest live, older ones page by page as they are asked for.

import { useEffect, useState } from 'react';
import type { AppError } from '../../../shared/errors.ts';
import type { AuditEntry, AuditFilter, AuditPage, AuditState } from '../../../shared/model/audit.ts';
import { call, toAppError } from '../../rpc/connection.ts';

export interface PagedAuditEntries {
  readonly entries: readonly AuditEntry[];
  readonly hasMore: boolean;
  readonly isLoading: boolean;
  readonly error: AppError | undefined;
  readonly more: () => void;
  readonly retry: () => void;
}

const PAGE = 100;
/** While somebody types, the engine is not asked for every letter. */
const TYPING_MS = 200;

/** For one filter: give the component that uses it a new key for another. */
export function useAuditEntries(state: AuditState, filter: AuditFilter): PagedAuditEntries {
  const [found, setFound] = useState<AuditPage>({ entries: [], cursor: null });
  const [pages, setPages] = useState(1);
  const [isLoading, setIsLoading] = useState(true);
  const [error, setError] = useState<AppError>();
  const [tries, setTries] = useState(0);

  // The entries of a console that was behind belong between older ones, so every loaded page is read again.
  const news = [Object.keys(state.entries).sort(), state.log.head?.hash, state.sharedEntries];
  const asked = JSON.stringify({ filter, news, tries });
  useEffect(() => {
    const over = new AbortController();
    const { filter: wanted } = JSON.parse(asked) as { readonly filter: AuditFilter };
    const read = (): void => {
      readPages(wanted, pages, over.signal).then(
        (page) => {
          if (over.signal.aborted) return;
          setError(undefined);
          setIsLoading(false);
          setFound(page);
        },
        (failure: unknown) => {
          if (over.signal.aborted) return;
          setIsLoading(false);
          setError(toAppError(failure));
        },
      );
    };
    const timer = setTimeout(read, wanted.text === '' && wanted.who === '' ? 0 : TYPING_MS);
    return () => {
      clearTimeout(timer);
      over.abort();
    };
  }, [asked, pages]);

  return {
    entries: found.entries,
    hasMore: found.cursor !== null,
    isLoading,
    error,
    more() {
      setIsLoading(true);
      setPages((count) => count + 1);
    },
    retry: () => setTries((count) => count + 1),
  };
}

async function readPages(filter: AuditFilter, pages: number, signal: AbortSignal): Promise<AuditPage> {
  let found: AuditPage = { entries: [], cursor: null };
  for (let count = 0; count === 0 || (count < pages && found.cursor !== null); count += 1) {
    const asked = { ...filter, limit: PAGE, withEnds: true, cursor: found.cursor };
    const page: AuditPage = await call('audit.search', asked, { signal });
    found = { entries: [...found.entries, ...page.entries], cursor: page.cursor };
  }
  return found;
}
