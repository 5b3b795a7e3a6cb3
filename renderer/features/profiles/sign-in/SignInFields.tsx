// The choice of how Redis or MongoDB is authenticated to, with the fields of the chosen method.

import { CheckboxField, FORM_FIELD_CLASSES, SelectField, TextField } from '../../../components/Field.tsx';
import { useFormFieldProps } from '../../../components/use-fields.ts';
import { useWords } from '../../../words/words.ts';
import en from '../en.json';
import type { ProfileSectionProps } from '../profile-form.ts';
import { SIGN_IN_METHODS } from './sign-in-form.ts';

const EXAMPLE = 'vault\nread\n-format=json\ndatabase/creds/marsad';

export function SignInFields({
  part,
  draft,
  change,
  problems,
}: ProfileSectionProps & { readonly part: 'redis' | 'mongo' }) {
  const t = useWords(en);
  const name = `${part}SignIn` as const;
  const signIn = draft[name];
  const { method } = signIn;
  const { text, check, choice } = useFormFieldProps(en, 'editor.signIn', {
    draft: signIn,
    change: (changed) => change({ [name]: { ...signIn, ...changed } }),
    problems: { method: problems[name] },
  });
  return (
    <>
      <SelectField {...choice('method', SIGN_IN_METHODS, (value) => t(`editor.signIn.by.${value}`))} />
      {method === 'certificate' && <p className="small">{t(`editor.signIn.certificate.${part}`)}</p>}
      {method === 'command' && <TextField {...text('argv')} rows={4} placeholder={EXAMPLE} code />}
      {method === 'aws' && <TextField {...text('awsProfile')} placeholder="default" code />}
      {method === 'aws' && part === 'redis' && (
        <>
          <div className={FORM_FIELD_CLASSES.grid}>
            <TextField {...text('cacheName')} code />
            <TextField {...text('region')} placeholder="eu-west-1" code />
          </div>
          <CheckboxField {...check('serverless')} />
        </>
      )}
      {(method === 'command' || method === 'aws') && <p className="small">{t('editor.signIn.trust')}</p>}
    </>
  );
}
