// Passwords of databases that lie open on this machine. Looked for when somebody asks.

import { useState } from 'react';
import type { ExposedSecrets as Found } from '../../../shared/contract/exposed-secrets.ts';
import {
  EXPOSED_SECRET_COLUMNS,
  exposedSecretsSummary,
  exposedSecretRemedies,
} from '../../../shared/views/mongo/users.ts';
import { Button } from '../../components/Button.tsx';
import { Panel } from '../../components/Screen.tsx';
import { showErrorToast } from '../../components/toasts.ts';
import { call } from '../../rpc/connection.ts';
import { useViewWords } from '../../views/view-words.ts';
import { ViewTable } from '../../views/ViewTable.tsx';
import { useWords } from '../../words/words.ts';
import en from './en.json';

export function ExposedSecrets() {
  const t = useWords(en);
  const say = useViewWords();
  const [found, setFound] = useState<Found>();
  const [isLooking, setIsLooking] = useState(false);
  const look = (): void => {
    setIsLooking(true);
    call('secrets.exposed', {})
      .then(setFound, showErrorToast)
      .finally(() => setIsLooking(false));
  };
  return (
    <Panel
      title={say('exposed.title')}
      aside={
        <Button isPending={isLooking} onPress={look}>
          {t('lookForSecrets')}
        </Button>
      }
    >
      <p className={found ? '' : 'small'}>{found ? say(exposedSecretsSummary(found)) : t('exposedText')}</p>
      {found && found.found.length > 0 && (
        <>
          <ViewTable
            title="exposed.title"
            columns={EXPOSED_SECRET_COLUMNS}
            rows={found.found}
            rowKey={({ id }) => id}
          />
          <ul className="stack gap-6 mt-12 small">
            {exposedSecretRemedies(found).map((way) => (
              <li key={way.key}>{say(way)}</li>
            ))}
          </ul>
        </>
      )}
    </Panel>
  );
}
