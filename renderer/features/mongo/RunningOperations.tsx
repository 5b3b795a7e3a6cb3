// What clients keep the members busy with now.

import { CURRENT_OP_COLUMNS } from '../../../shared/views/mongo/insight.ts';
import { ButtonLink } from '../../components/Button.tsx';
import { Code } from '../../components/Code.tsx';
import { href } from '../../route.ts';
import { call } from '../../rpc/connection.ts';
import { useAnswer } from '../../rpc/use-answer.ts';
import { useShownProfileId } from '../../stores/profile-store.ts';
import { MultiServerListPanel } from '../../views/MultiServerListPanel.tsx';
import { useViewWords } from '../../views/view-words.ts';
import { useWords } from '../../words/words.ts';
import en from './en.json';

export function RunningOperations() {
  const t = useWords(en);
  const say = useViewWords();
  const profileId = useShownProfileId();
  const operations = useAnswer(profileId, (signal) => call('mongo.operations', { profileId }, { signal }));
  return (
    <MultiServerListPanel
      fill={false}
      answer={operations}
      title="mongo.operations"
      columns={CURRENT_OP_COLUMNS}
      rowKey={({ id }) => id}
      around={{ shape: ({ shape }, cell) => (shape === null ? cell : <Code>{shape}</Code>) }}
      none={<p className="text-muted">{say('mongo.noOperations')}</p>}
      actions={{
        title: t('actions'),
        of: ({ opid, server: member }) => (
          <ButtonLink kind="quiet" href={href('runbooks', 'mongo.kill-operation', { opid, member })}>
            {t('end')}
          </ButtonLink>
        ),
      }}
    />
  );
}
