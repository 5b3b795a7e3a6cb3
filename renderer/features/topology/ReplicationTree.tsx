// A primary above those that replicate from it, with the lag on each link: dashed when behind, broken when down.

import type { ReactNode } from 'react';
import { useWords } from '../../words/words.ts';
import type { ReplicationLinkInfo } from './node-facts.ts';
import en from './en.json';
import styles from './ReplicationTree.module.css';

export interface ReplicationTreeChild {
  readonly key: string;
  /** Null for an arbiter, which replicates nothing. */
  readonly link: ReplicationLinkInfo | null;
  readonly card: ReactNode;
}

export interface ReplicationTreeProps {
  readonly primary: ReactNode;
  readonly followers: readonly ReplicationTreeChild[];
  /** So many fit side by side. More stand under each other, on branches of one line. */
  readonly abreast: number;
}

export function ReplicationTree({ primary, followers, abreast }: ReplicationTreeProps) {
  return (
    <div className={styles.tree}>
      {primary}
      <div className={styles.followers} data-forked={followers.length > abreast || undefined}>
        {followers.map(({ key, link, card }) => (
          <div key={key} className={styles.follower}>
            <div className={styles.link} data-kind={link?.kind ?? 'unknown'}>
              <span className={styles.line} aria-hidden />
              {link && <LinkWords link={link} />}
            </div>
            {card}
          </div>
        ))}
      </div>
    </div>
  );
}

function LinkWords({ link: { kind, lagBytes, lagMs } }: { readonly link: ReplicationLinkInfo }) {
  const t = useWords(en);
  const words = (): string => {
    if (kind === 'down' || kind === 'syncing') return t(`link.${kind}`);
    if (lagMs === null) return kind === 'behind' ? t('link.behind', { size: lagBytes ?? 0 }) : t('link.none');
    const lag = Math.round(lagMs);
    return lagBytes ? t('link.label', { size: lagBytes, lag }) : t('link.lag', { lag });
  };
  return <bdi className={styles.words}>{words()}</bdi>;
}
