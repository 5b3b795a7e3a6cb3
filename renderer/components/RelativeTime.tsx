// How old something is, renewed every second: "12 s ago"; or how long it has lasted: "for 41 s".

import { roundedAge } from '../../shared/text.ts';
import { useNow } from '../stores/now-store.ts';
import { formatDateTime } from '../words/format.ts';
import { useWords } from '../words/words.ts';
import commonEn from '../words/en.json';

const NOW_MS = 2_000;

export interface RelativeTimeProps {
  readonly atMs: number;
  /** A figure that is not live any more: "as of 12 s ago". */
  readonly stale?: boolean;
  /** Something that began then and is still so. */
  readonly lasting?: boolean;
}

export function RelativeTime({ atMs, stale = false, lasting = false }: RelativeTimeProps) {
  const t = useWords(commonEn);
  const nowMs = useNow();
  const ageMs = roundedAge(Math.max(0, nowMs - atMs));
  const form = stale ? 'ageStale' : ageMs < NOW_MS ? 'ageNow' : lasting ? 'ageLasting' : 'age';
  return (
    <time dateTime={new Date(atMs).toISOString()} title={formatDateTime(atMs)}>
      {form === 'ageNow' ? t('ageNow') : t(form, { age: ageMs })}
    </time>
  );
}
