// What the last check found in the chain of each console. Until somebody asks for that check, nothing is claimed about them.

import type { AuditState } from '../../../shared/model/audit.ts';
import { chainRows } from '../../../shared/views/audit/chains.ts';
import { HealthIcon } from '../../components/Health.tsx';
import { useStream } from '../../stores/use-stream.ts';
import { useViewWords } from '../../views/view-words.ts';
import { translateError, useWords } from '../../words/words.ts';
import { profileDisplayName } from '../profiles/profile-name.ts';
import en from './en.json';

const HEALTH = { intact: 'healthy', broken: 'critical', unread: 'unknown' } as const;

export function TeamChains({ state: { team, sharedEntries } }: { readonly state: AuditState }) {
  const t = useWords(en);
  const say = useViewWords();
  const profiles = useStream('profiles.watch', {}, ({ data }) => data?.profiles);
  const nameOf = (id: string): string => (profiles?.[id] ? profileDisplayName(profiles[id].profile) : id);
  if (!team && !sharedEntries) return null;
  return (
    <ul className="stack basis-full gap-6 pt-10 border-t border-line" aria-label={t('team.label')}>
      {team ? (
        chainRows(team, nameOf).map(({ status, isSilent, sentences, errors }, index) => (
          <li key={index} className="flex gap-10 [&>svg]:mt-3">
            <HealthIcon health={isSilent && status === 'intact' ? 'attention' : HEALTH[status]} decorative />
            <div className="min-w-0 wrap-anywhere">
              <p>{sentences.map((sentence) => say(sentence)).join(' ')}</p>
              {errors.map((error, place) => (
                <p key={place} className="small">
                  {translateError(error).message} {translateError(error).hint}
                </p>
              ))}
            </div>
          </li>
        ))
      ) : (
        <li className="flex gap-10 text-muted [&>svg]:mt-3">
          <HealthIcon health="unknown" decorative />
          {t('team.unchecked')}
        </li>
      )}
    </ul>
  );
}
