// The Sentinels below the servers they watch, each with where it leads clients.

import { formatAddress } from '../../../shared/address.ts';
import type { SentinelGroup } from '../../../shared/sentinel.ts';
import { sentinelHealth } from '../../../shared/views/redis/sentinels.ts';
import { Code } from '../../components/Code.tsx';
import { href } from '../../route.ts';
import { sayWording, useWords } from '../../words/words.ts';
import { ServerCard } from './ServerCard.tsx';
import en from './en.json';

export function SentinelCards({ group }: { readonly group: SentinelGroup }) {
  const t = useWords(en);
  return (
    <div className="mt-12">
      <h3 className="small mb-4 font-medium">{t('sentinels', { master: group.master })}</h3>
      <div className="grid grid-cols-[repeat(auto-fill,minmax(190px,1fr))] gap-10">
        {group.sentinels.map((sentinel) => (
          <ServerCard
            key={sentinel.id}
            href={href('redis', undefined, { tab: 'sentinel' })}
            health={sentinelHealth(sentinel)}
            presence={sentinel.presence}
            name={formatAddress(sentinel)}
            tag="Sentinel"
            size="line"
          >
            <span className="truncate small">
              {sentinel.opinion === null ? (
                sentinel.trouble ? (
                  sayWording(sentinel.trouble)
                ) : (
                  t('sentinelSilent')
                )
              ) : (
                <>
                  {t('leadsTo')} <Code>{sentinel.opinion.primary}</Code>
                </>
              )}
            </span>
          </ServerCard>
        ))}
      </div>
    </div>
  );
}
