// One key: what it is, and its value page by page.

import { useState } from 'react';
import type { KeyName } from '../../../shared/contract/redis/insight.ts';
import { ELEMENT_COLUMNS, keyFacts } from '../../../shared/views/redis/keys.ts';
import { viewText } from '../../../shared/views/view.ts';
import { Button, ButtonLink } from '../../components/Button.tsx';
import { CodeBlock } from '../../components/Code.tsx';
import { Dialog } from '../../components/Dialog.tsx';
import { Facts } from '../../components/Figure.tsx';
import { EmptyState, ErrorState, Skeleton } from '../../components/States.tsx';
import { href } from '../../route.ts';
import { call } from '../../rpc/connection.ts';
import { useViewWords } from '../../views/view-words.ts';
import { ViewCell, ViewTable } from '../../views/ViewTable.tsx';
import { useWords } from '../../words/words.ts';
import en from './en.json';
import { useAnswer } from '../../rpc/use-answer.ts';

export interface KeyDialogProps {
  readonly profileId: string;
  readonly database: number;
  readonly name: KeyName;
  readonly onClose: () => void;
}

export function KeyDialog({ profileId, database, name, onClose }: KeyDialogProps) {
  const t = useWords(en);
  const say = useViewWords();
  const [from, setFrom] = useState('');
  const [hasTurned, setHasTurned] = useState(false);
  const key = name.base64 ?? '';
  const { data, error, isAsking, ask } = useAnswer(
    `${profileId} ${database} ${key}`,
    (signal) => call('redis.key', { profileId, database, key, from }, { signal }),
    from,
  );
  const runbook = (id: string, parameters: Readonly<Record<string, string>>): string =>
    href('runbooks', id, { ...parameters, database: String(database) });
  const next = data?.next ?? '';
  return (
    <Dialog
      title={name.text}
      isOpen
      onClose={onClose}
      size="large"
      footer={
        <>
          {data && (
            <>
              <ButtonLink
                href={runbook('redis.expire-keys', {
                  pattern: data.pattern,
                  change: data.ttlMs === null ? 'missing' : 'all',
                })}
              >
                {t('expire')}
              </ButtonLink>
              <ButtonLink href={runbook('redis.rename-keys', { from: data.pattern })}>{t('rename')}</ButtonLink>
              <ButtonLink href={runbook('redis.delete-keys', { pattern: data.pattern })}>{t('delete')}</ButtonLink>
            </>
          )}
          {/* One button that stays: it has the focus while somebody goes through the pages, and the last one leads back. */}
          {(hasTurned || next !== '') && (
            <Button
              isPending={isAsking}
              onPress={() => {
                setHasTurned(true);
                setFrom(next);
              }}
            >
              {t(next === '' ? 'firstPage' : 'nextPage')}
            </Button>
          )}
          <Button onPress={onClose}>{t('close')}</Button>
        </>
      }
    >
      {error ? (
        <ErrorState error={error} onRetry={ask} />
      ) : data === undefined ? (
        <Skeleton lines={8} height={18} />
      ) : data === null ? (
        <EmptyState title={t('goneTitle')} text={t('goneText')} />
      ) : (
        <div className="stack gap-16">
          <Facts
            facts={keyFacts(data).map((fact) => [say(fact.title), <ViewCell key={fact.title.key} cell={fact} />])}
          />
          {data.hidden !== null ? (
            <p className="text-muted">{say(viewText(`keys.hidden.${data.hidden}`))}</p>
          ) : data.type === 'string' ? (
            <CodeBlock>{data.elements[0]?.value ?? ''}</CodeBlock>
          ) : (
            <ViewTable
              title="keys.content"
              columns={ELEMENT_COLUMNS}
              rows={data.elements.map((element, index) => ({ ...element, index }))}
              rowKey={({ index }) => String(index)}
            />
          )}
        </div>
      )}
    </Dialog>
  );
}
