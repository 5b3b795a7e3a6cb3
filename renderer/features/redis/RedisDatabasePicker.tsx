// Which numbered database the tabs about keys show. They share one choice for each connection, which starts as the connection's own.

import { useEffect } from 'react';
import { create } from 'zustand';
import { parseInteger } from '../../../shared/input/numbers.ts';
import { resolveRedisDatabase } from '../../../shared/model/profile.ts';
import { someOf } from '../../../shared/text.ts';
import { SelectField } from '../../components/Field.tsx';
import { updateRouteParams, useRoute } from '../../route.ts';
import { call } from '../../rpc/connection.ts';
import { useAnswer } from '../../rpc/use-answer.ts';
import { useSelectedProfileRow, useShownProfileId } from '../../stores/profile-store.ts';
import { useWords } from '../../words/words.ts';
import en from './en.json';

const useChoices = create<Readonly<Record<string, number>>>()(() => ({}));

export function selectRedisDatabase(profileId: string, database: number): void {
  useChoices.setState({ [profileId]: database });
  updateRouteParams({ database: String(database), key: undefined }, true);
}

export function useSelectedRedisDatabase(): number {
  const profileId = useShownProfileId();
  const chosen = useChoices((choices) => choices[profileId]);
  const linked = parseInteger(useRoute().parameters['database'] ?? '');
  useEffect(() => {
    if (linked !== undefined) useChoices.setState({ [profileId]: linked });
  }, [profileId, linked]);
  return resolveRedisDatabase(useSelectedProfileRow()?.profile ?? {}, linked ?? chosen);
}

/** Offers the databases that hold keys. Shows nothing where database 0 is the only one in use. */
export function RedisDatabasePicker() {
  const t = useWords(en);
  const profileId = useShownProfileId();
  const database = useSelectedRedisDatabase();
  const own = resolveRedisDatabase(useSelectedProfileRow()?.profile ?? {});
  const { data, ask } = useAnswer(profileId, (signal) => call('redis.databases', { profileId }, { signal }));
  const keys = new Map(data?.map((each) => [each.database, each.keys]));
  const offered = [...new Set([0, own, database, ...keys.keys()])].sort((a, b) => a - b);
  if (offered.length === 1) return null;
  const others = offered.filter((each) => each !== database && keys.has(each));
  return (
    <div className="flex flex-wrap items-end gap-12" onFocus={ask}>
      <div className="w-200">
        <SelectField
          label={t('database')}
          value={String(database)}
          onChange={(next) => selectRedisDatabase(profileId, Number(next))}
          choices={offered.map((each) => ({
            value: String(each),
            label: t('databaseNumber', { database: String(each) }),
            ...(data && { description: t('databaseKeys', { keys: keys.get(each) ?? 0 }) }),
          }))}
        />
      </div>
      {others.length > 0 && <p className="text-muted mb-8">{t('otherDatabases', { others: someOf(others) })}</p>}
    </div>
  );
}
