// Who checked a set, when, and what was found; every file at fault by name.

import { heldDatabaseSuffix } from '../../../../shared/backups/restorable.ts';
import type { BackupSet } from '../../../../shared/model/backup.ts';
import { RelativeTime } from '../../../components/RelativeTime.tsx';
import { Code } from '../../../components/Code.tsx';
import { HealthIcon } from '../../../components/Health.tsx';
import { sayWording, useWords } from '../../../words/words.ts';
import { href } from '../../../route.ts';
import en from '../en.json';
import styles from './BackupCheckResults.module.css';

export function BackupCheckResults({ set: { verified, proven, drill, mongo, redis } }: { readonly set: BackupSet }) {
  const t = useWords(en);
  return (
    <section>
      <h3 className={styles.title}>{t('set.verification')}</h3>
      <ul className={styles.checks}>
        <li>
          <HealthIcon health={verified === null ? 'unknown' : verified.ok ? 'healthy' : 'critical'} />
          {verified === null ? (
            <span>{t('set.never')}</span>
          ) : (
            <span>
              {verified.ok
                ? t('set.ok', { by: operatorOf(verified.by) })
                : t('set.failed', { count: verified.faults.length, by: operatorOf(verified.by) })}{' '}
              <span className={styles.age}>
                <RelativeTime atMs={verified.atMs} />
              </span>
            </span>
          )}
        </li>
        {verified?.faults.map((fault) => (
          <li key={fault.file} className={styles.fault}>
            <Code className={styles.file!}>{fault.file}</Code>
            <span>{fault.said ? sayWording(fault.said) : fault.reason}</span>
          </li>
        ))}
        <li>
          <HealthIcon health={proven === null ? 'unknown' : 'healthy'} />
          {proven === null ? (
            <span>{t('set.notProven')}</span>
          ) : (
            <span>
              {t('set.proven', { took: proven.tookMs, by: operatorOf(proven.by) })}{' '}
              <span className={styles.age}>
                <RelativeTime atMs={proven.atMs} />
              </span>
            </span>
          )}
        </li>
        {drill !== null && (
          <li>
            <HealthIcon health={drill.ok ? 'healthy' : 'critical'} />
            <span>
              {drill.ok
                ? t(`set.drilled${heldDatabaseSuffix({ mongo, redis })}`, {
                    ...drill.compared,
                    took: drill.restoredMs,
                    by: drill.by,
                  })
                : t('set.drillFailed', { count: drill.differences, by: drill.by })}{' '}
              {drill.into !== undefined && `${t('set.drilledInto', { name: drill.into })} `}
              <a href={href('runs', drill.runId)}>{t('set.drillRun')}</a>{' '}
              <span className={styles.age}>
                <RelativeTime atMs={drill.endedMs} />
              </span>
            </span>
          </li>
        )}
      </ul>
    </section>
  );
}

/** Of `backup.verify · operator` the one who did it: which runbook it was, the sentence says. */
function operatorOf(by: string): string {
  return by.split(' · ').at(-1) ?? by;
}
