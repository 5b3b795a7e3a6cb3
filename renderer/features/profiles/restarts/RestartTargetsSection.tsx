// The part of the profile editor that says where Marsad restarts the servers itself.

import { Button } from '../../../components/Button.tsx';
import { CheckboxField, FORM_FIELD_CLASSES, FormSection, SelectField, TextField } from '../../../components/Field.tsx';
import { useFormFieldProps } from '../../../components/use-fields.ts';
import { useWords } from '../../../words/words.ts';
import type { ProfileSectionProps } from '../profile-form.ts';
import {
  SERVICE_MANAGERS,
  restartTargetToDraft,
  type RestartTargetDraft,
  type RestartTargetFormErrors,
} from './restarts-form.ts';
import en from './en.json';

export function RestartTargetsSection({
  draft: { restarts, restartsPods, kubernetes },
  change,
  problems,
}: ProfileSectionProps) {
  const t = useWords(en);
  return (
    <FormSection title={t('restarts.title')}>
      <p className="small">{t('restarts.help')}</p>
      {restarts.map((place, index) => (
        <Place
          key={index}
          number={index + 1}
          draft={place}
          problems={problems.restarts?.[index] ?? {}}
          change={(part) =>
            change({ restarts: restarts.map((each) => (each === place ? { ...each, ...part } : each)) })
          }
          onRemove={() => change({ restarts: restarts.filter((each) => each !== place) })}
        />
      ))}
      {kubernetes ? (
        <>
          <CheckboxField
            label={t('restarts.pods')}
            isSelected={restartsPods}
            onChange={(isOn) => change({ restartsPods: isOn })}
          />
          <p className="small">{t('restarts.podsHelp')}</p>
        </>
      ) : (
        <div>
          <Button onPress={() => change({ restarts: [...restarts, restartTargetToDraft()] })}>
            {t('restarts.add')}
          </Button>
        </div>
      )}
    </FormSection>
  );
}

interface PlaceProps {
  readonly number: number;
  readonly draft: RestartTargetDraft;
  readonly problems: RestartTargetFormErrors;
  readonly change: (part: Partial<RestartTargetDraft>) => void;
  readonly onRemove: () => void;
}

function Place({ number, draft, problems, change, onRemove }: PlaceProps) {
  const t = useWords(en);
  const { text, check, choice } = useFormFieldProps(en, 'restarts', { draft, change, problems });
  const ssh = useFormFieldProps(en, 'restarts.ssh', {
    draft: draft.ssh,
    change: (part) => change({ ssh: { ...draft.ssh, ...part } }),
    problems: { host: problems.sshHost, username: problems.sshUser, hostKey: problems.sshHostKey },
  });
  return (
    <FormSection title={t('restarts.place', { number })}>
      <div className={FORM_FIELD_CLASSES.grid}>
        <SelectField {...choice('manager', SERVICE_MANAGERS, (value) => t(`restarts.manager.${value}`))} />
        {draft.manager === 'systemd' ? (
          <TextField {...text('units')} placeholder="mongod, redis-server@7001" code />
        ) : (
          <TextField {...text('project')} code />
        )}
      </div>
      <CheckboxField {...check('sudo')} />
      <CheckboxField {...ssh.check('isOn')} />
      {draft.ssh.isOn && (
        <>
          <div className={FORM_FIELD_CLASSES.grid}>
            <TextField {...ssh.text('host')} placeholder="db-1.example:22" code />
            <TextField {...ssh.text('username')} code />
            <TextField {...ssh.text('keyFile')} code />
          </div>
          <TextField {...ssh.text('hostKey')} placeholder="SHA256:…" code />
        </>
      )}
      <div>
        <Button kind="quiet" onPress={onRemove}>
          {t('restarts.remove')}
        </Button>
      </div>
    </FormSection>
  );
}
