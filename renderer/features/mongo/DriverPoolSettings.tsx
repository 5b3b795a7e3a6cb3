// Settings for the connections of an application, written for its driver.

import { useState } from 'react';
import { viewText } from '../../../shared/views/view.ts';
import {
  fittingPoolSize,
  MONGO_DRIVER_NAMES,
  POOL_SIZE_PRESETS,
  poolSettingsSnippet,
  type MongoDriverName,
  type PoolSizePreset,
} from '../../../shared/views/mongo/pool-settings.ts';
import { CopyButton } from '../../components/Button.tsx';
import { CodeBlock } from '../../components/Code.tsx';
import { SelectField } from '../../components/Field.tsx';
import { Fold, FoldList } from '../../components/Screen.tsx';
import { call } from '../../rpc/connection.ts';
import { useAnswer } from '../../rpc/use-answer.ts';
import { useShownProfileId } from '../../stores/profile-store.ts';
import { useViewWords } from '../../views/view-words.ts';
import { useWords } from '../../words/words.ts';
import en from './en.json';

export function DriverPoolSettings({ isOpen }: { readonly isOpen: boolean }) {
  const t = useWords(en);
  const [driver, setDriver] = useState<MongoDriverName>('node');
  const [size, setSize] = useState<PoolSizePreset>('usual');
  const say = useViewWords();
  const profileId = useShownProfileId();
  const pools = useAnswer(profileId, (signal) => call('mongo.pools', { profileId }, { signal }));
  const room = fittingPoolSize(pools.data?.rows ?? [], size);
  const settings = poolSettingsSnippet(driver, size, room);
  return (
    <FoldList>
      <Fold title={t('poolSettings')} opens={isOpen}>
        <p className="small">{t('poolSettingsText')}</p>
        <div className="grid grid-cols-2 gap-16 max-w-640">
          <SelectField
            label={t('driver')}
            value={driver}
            onChange={(value) => setDriver(value as MongoDriverName)}
            choices={MONGO_DRIVER_NAMES.map((value) => ({ value, label: t(`driver.${value}`) }))}
          />
          <SelectField
            label={t('poolSize')}
            value={size}
            onChange={(value) => setSize(value as PoolSizePreset)}
            choices={POOL_SIZE_PRESETS.map((value) => ({ value, label: t(`poolSize.${value}`) }))}
          />
        </div>
        {room !== undefined && <p>{say(viewText('mongo.pool.fitting', { room }))}</p>}
        <CodeBlock>{settings}</CodeBlock>
        <div>
          <CopyButton text={settings} />
        </div>
      </Fold>
    </FoldList>
  );
}
