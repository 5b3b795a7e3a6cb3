// Settings for an application's Redis client, written for this deployment.

import { useState } from 'react';
import {
  REDIS_CLIENT_NAMES,
  redisClientSnippet,
  type RedisClientName,
} from '../../../shared/views/redis/client-settings.ts';
import { CopyButton } from '../../components/Button.tsx';
import { CodeBlock } from '../../components/Code.tsx';
import { SelectField } from '../../components/Field.tsx';
import { Fold, FoldList } from '../../components/Screen.tsx';
import { useFleet } from '../../stores/profile-store.ts';
import { useWords } from '../../words/words.ts';
import en from './en.json';

export function RedisClientSettings() {
  const t = useWords(en);
  const [client, setClient] = useState<RedisClientName>('ioredis');
  const mode = useFleet(({ data }) => (data?.redis?.sentinel ? 'sentinel' : data?.redis?.mode));
  if (mode === undefined) return null;
  const settings = redisClientSnippet(client, mode);
  return (
    <FoldList>
      <Fold title={t('clientSettings')}>
        <div className="grid grid-cols-2 gap-16 max-w-640">
          <SelectField
            label={t('clientSettings.client')}
            value={client}
            onChange={(value) => setClient(value as RedisClientName)}
            choices={REDIS_CLIENT_NAMES.map((value) => ({ value, label: value }))}
          />
        </div>
        <CodeBlock>{settings}</CodeBlock>
        <div>
          <CopyButton text={settings} />
        </div>
      </Fold>
    </FoldList>
  );
}
