// Collections of the connected servers, to be ticked.

import type { TargetFieldProps } from './TargetFields.tsx';
import type { CollectionSelectOption } from './field-options.ts';
import { Code } from '../../../components/Code.tsx';
import { CheckboxField } from '../../../components/Field.tsx';
import { Scrollable } from '../../../components/Screen.tsx';
import { Skeleton } from '../../../components/States.tsx';
import { formatSize } from '../../../words/format.ts';
import { useWords } from '../../../words/words.ts';
import en from '../en.json';

export function LiveCollectionsField({
  label,
  help,
  value,
  onChange,
  offered,
}: TargetFieldProps<CollectionSelectOption>) {
  const t = useWords(en);
  if (offered === null) return <Skeleton lines={3} height={30} />;
  const chosen = value.split(/[\s,]+/).filter((name) => name !== '');
  const tick = (name: string, isTicked: boolean): void =>
    onChange((isTicked ? [...chosen, name] : chosen.filter((other) => other !== name)).join(', '));
  const gone = chosen.filter((name) => !offered.some((option) => option.value === name));
  return (
    <fieldset className="stack gap-6 min-w-0 m-0 p-0 border-0">
      <legend className="small flex justify-between gap-12 w-full mb-5 p-0 font-medium">
        <span>{label}</span>
        <span className="font-normal">{t('form.ticked', { count: chosen.length, all: offered.length })}</span>
      </legend>
      <Scrollable
        label={label}
        className="stack gap-7 max-h-260 px-12 py-9 overflow-auto border border-line rounded-small"
      >
        {offered.map((option) => (
          <div key={option.value} className="row justify-between gap-12">
            <CheckboxField
              label={<Code>{option.value}</Code>}
              isSelected={chosen.includes(option.value)}
              onChange={(isTicked) => tick(option.value, isTicked)}
            />
            <span className="small flex-none">{formatSize(option.dataBytes)}</span>
          </div>
        ))}
        {gone.map((name) => (
          <CheckboxField
            key={name}
            label={t('form.gone', { value: name })}
            isSelected
            onChange={() => tick(name, false)}
          />
        ))}
      </Scrollable>
      {help !== undefined && <p className="small">{help}</p>}
    </fieldset>
  );
}
