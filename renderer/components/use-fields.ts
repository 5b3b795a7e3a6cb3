// Joins the fields of a form with its draft, so that a field is one line: `<TextField {...text('bucket')} />`. Its words lie under its name:
// `bucket` is the label, `bucketHelp` the help. A field whose label is missing does not compile.

import type { Catalogue } from '../../shared/text.ts';
import { useWords } from '../words/words.ts';

export interface FormDraftBinding<Draft> {
  readonly draft: Draft;
  readonly change: (part: Partial<Draft>) => void;
  /** What is wrong: the name of a field → a key under `problem`. */
  readonly problems?: { readonly [Name in keyof Draft]?: unknown };
}

type NamesOf<Draft, Value> = { [Name in keyof Draft]: Draft[Name] extends Value ? Name : never }[keyof Draft] & string;
/** Where its words have another name, that has to be said. */
type Label<Words, Usual extends string> = Usual extends keyof Words ? [key?: keyof Words] : [key: keyof Words];

/** `scope`: where the words of the fields begin, for example `editor.s3`. */
export function useFormFieldProps<Draft extends object, Words extends Catalogue, Scope extends string>(
  words: Words,
  scope: Scope,
  { draft, change, problems = {} as NonNullable<FormDraftBinding<Draft>['problems']> }: FormDraftBinding<Draft>,
) {
  const say = useWords(words) as (key: string) => string;
  const about = (name: keyof Draft & string, key: keyof Words = `${scope}.${name}`) => {
    const problem = problems[name];
    return {
      label: say(String(key)),
      help: `${String(key)}Help` in words ? say(`${String(key)}Help`) : undefined,
      error: typeof problem === 'string' ? say(`${scope.split('.')[0]}.problem.${problem}`) : undefined,
      onChange: (value: string) => change({ [name]: value } as Partial<Draft>),
    };
  };
  return {
    text: <Name extends NamesOf<Draft, string>>(name: Name, ...[key]: Label<Words, `${Scope}.${Name}`>) => ({
      ...about(name, key),
      value: draft[name] as string,
    }),
    check: <Name extends NamesOf<Draft, boolean>>(name: Name, ...[key]: Label<Words, `${Scope}.${Name}`>) => ({
      label: say(String(key ?? `${scope}.${name}`)),
      isSelected: draft[name] as boolean,
      onChange: (isSelected: boolean) => change({ [name]: isSelected } as Partial<Draft>),
    }),
    choice: <Name extends NamesOf<Draft, string>>(
      name: Name,
      values: readonly Draft[Name][],
      labelOf: (value: Draft[Name] & string) => string,
      ...[key]: Label<Words, `${Scope}.${Name}`>
    ) => ({
      ...about(name, key),
      value: draft[name] as string,
      choices: values.map((value) => ({ value: value as string, label: labelOf(value as Draft[Name] & string) })),
    }),
  };
}
