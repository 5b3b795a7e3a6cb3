// The fields of a form that apply, under their headings. Rare ones are folded away, with a count of those that differ from their defaults.

import { Fragment, useState, type ReactNode } from 'react';
import type { AppError } from '../../../../shared/errors.ts';
import type { ParameterField, RunbookInfo } from '../../../../shared/model/run.ts';
import { Disclosure } from '../../../components/Screen.tsx';
import { ErrorNote } from '../../../components/States.tsx';
import { sayText, useWords } from '../../../words/words.ts';
import { withAdvice } from './advice.ts';
import { FieldControl } from './FieldControl.tsx';
import { likelySet } from './field-options.ts';
import { applies, changedRare, formSections, type Parameters } from './form.ts';
import type { Offers } from './use-offers.ts';
import en from '../en.json';

export interface FieldListProps {
  readonly runbook: Pick<RunbookInfo, 'fields' | 'texts'>;
  readonly values: Parameters;
  readonly onChange: (name: string, value: string) => void;
  readonly offers: Offers;
  /** Shown at the field it names; others are shown by whoever asked. */
  readonly error?: AppError | null | undefined;
}

/** The field whose value is what is wrong, if it is on the form. */
export function faultyField(
  fields: readonly ParameterField[],
  values: Parameters,
  error: AppError | null | undefined,
): ParameterField | undefined {
  const name = error?.details?.['field'];
  return name === undefined ? undefined : fields.find((field) => field.name === name && applies(field, fields, values));
}

export function FieldList({ runbook: { fields, texts }, values, onChange, offers, error }: FieldListProps) {
  const t = useWords(en);
  // What the address set is not folded away. No field moves under the reader's hands.
  const [preset] = useState(() => new Set(changedRare(fields, values).map(({ name }) => name)));
  const changed = changedRare(fields, values).filter(({ name }) => !preset.has(name)).length;
  const shown = fields.filter((field) => applies(field, fields, values) && !isOnlyChoice(field, offers));
  const faulty = faultyField(fields, values, error);
  // A form may ask for collections before the backup.
  const newest = fields.some(({ kind }) => kind === 'backup-set')
    ? likelySet(offers.sets ?? [], values['until'])
    : undefined;
  const isNamed = (values['set'] || 'newest') !== 'newest';
  const known = newest === undefined || isNamed ? values : { ...values, set: newest };
  const controls = (some: readonly ParameterField[]) =>
    some.map((field) => (
      <div key={field.name} className="stack gap-8">
        <FieldControl
          field={field}
          value={values[field.name] ?? ''}
          onChange={(value) => onChange(field.name, value)}
          offers={offers}
          values={known}
          texts={texts}
        />
        {error && field === faulty && !error.details?.['isUnanswered'] && (
          <ErrorNote error={withAdvice(error, { fields, texts })} />
        )}
      </div>
    ));
  const rare = shown.filter((field) => field.rare === true && !preset.has(field.name));
  return (
    <div className="stack gap-16">
      {formSections(shown.filter((field) => field.rare !== true)).map(({ title, fields: grouped }) =>
        title === undefined ? (
          <Fragment key="">{controls(grouped)}</Fragment>
        ) : (
          <Section key={title.key} title={sayText(title, texts)}>
            {controls(grouped)}
          </Section>
        ),
      )}
      {controls(shown.filter(({ name }) => preset.has(name)))}
      {rare.length > 0 && (
        <Disclosure
          summary={
            <span>
              {t('form.more')} {changed > 0 && <span className="small">· {t('form.changed', { count: changed })}</span>}
            </span>
          }
        >
          <div className="stack gap-16">{controls(rare)}</div>
        </Disclosure>
      )}
    </div>
  );
}

function Section({ title, children }: { readonly title: string; readonly children: ReactNode }) {
  return (
    <section className="stack gap-12 pt-12 border-t border-line">
      <h3 className="text-body font-semibold">{title}</h3>
      {children}
    </section>
  );
}

/** Where there is one store, nobody needs to choose it. */
function isOnlyChoice({ kind, required }: ParameterField, { stores }: Offers): boolean {
  return !required && (kind === 'backup-store' || kind === 'backup-stores') && stores !== null && stores.length < 2;
}
