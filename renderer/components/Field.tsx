// Form fields: label, control, help and what is wrong with the input, joined for screen readers.

import { memo, type ClipboardEventHandler, type ReactNode, type Ref, type FocusEvent } from 'react';
import {
  Button as AriaButton,
  Checkbox as AriaCheckbox,
  FieldError,
  Input,
  Label,
  ListBox,
  ListBoxItem,
  Popover,
  Radio,
  RadioGroup,
  SearchField,
  Select as AriaSelect,
  SelectValue,
  Text,
  TextArea,
  TextField as AriaTextField,
} from 'react-aria-components';
import { Check, ChevronDown } from 'lucide-react';
import { isJsonEqual } from '../../shared/wire/same.ts';
import { useWords } from '../words/words.ts';
import en from '../words/en.json';
import { useReportInvalid } from './form/FormScope.tsx';

/** How fields look, for those that are made elsewhere. */
export const FORM_FIELD_CLASSES = {
  whole: 'stack gap-5 min-w-0',
  label: 'small font-medium',
  /** Two beside each other. */
  grid: 'grid grid-cols-2 gap-x-16 gap-y-12 items-start',
  control:
    'w-full min-h-32 px-10 py-5 border border-line-strong rounded-small bg-background text-text leading-[1.45] data-invalid:border-critical outline-offset-0',
  code: 'font-code text-[12.5px]',
  popover: 'min-w-(--trigger-width) max-w-480 border border-line-strong rounded-small bg-raised shadow-raised',
  list: 'max-h-320 p-4 overflow-auto outline-none',
  option: 'row justify-between gap-12 px-8 py-6 rounded-[5px] cursor-pointer outline-none data-focused:bg-hover',
};

interface FieldProps {
  readonly label: string;
  readonly help?: ReactNode | undefined;
  /** What is wrong with the value; shown under the control. */
  readonly error?: string | undefined;
  readonly isRequired?: boolean;
  readonly isDisabled?: boolean;
}

export interface TextFieldProps extends FieldProps {
  readonly value: string;
  readonly onChange: (value: string) => void;
  readonly type?: 'text' | 'password' | 'number' | 'date' | 'time' | 'datetime-local';
  readonly placeholder?: string;
  /** host:port, paths, names of collections: left-to-right in the code face. */
  readonly code?: boolean;
  readonly rows?: number;
  readonly autoFocus?: boolean;
  readonly onBlur?: (event: FocusEvent) => void;
}

export function TextField({
  label,
  help,
  error,
  type = 'text',
  placeholder,
  code = false,
  rows,
  autoFocus = false,
  ...props
}: TextFieldProps) {
  const t = useWords(en);
  useReportInvalid(error !== undefined);
  // A button that waits for this field would otherwise be disabled without a visible reason.
  const hint = placeholder ?? (props.isRequired ? t('required') : undefined);
  const control = {
    className: `${FORM_FIELD_CLASSES.control} ${code ? FORM_FIELD_CLASSES.code : ''}`,
    // What is typed decides: a path keeps its first slash on its left, in Arabic too.
    ...(code ? { dir: 'ltr' } : props.value === '' ? {} : { dir: 'auto' }),
    ...(hint === undefined ? {} : { placeholder: hint }),
    ...(type === 'datetime-local' ? { step: 1 } : {}),
  };
  return (
    <AriaTextField
      {...props}
      // The browser's own number field drops Arabic-Indic digits and units without a word.
      {...(type === 'number' ? ({ type: 'text', inputMode: 'decimal' } as const) : { type })}
      isInvalid={error !== undefined}
      {...(autoFocus ? { autoFocus } : {})}
      className={FORM_FIELD_CLASSES.whole}
      spellCheck="false"
      autoComplete="off"
    >
      <Label className={FORM_FIELD_CLASSES.label}>{label}</Label>
      {rows === undefined ? <Input {...control} /> : <TextArea {...control} rows={rows} />}
      <Told help={help} error={error} />
    </AriaTextField>
  );
}

export interface SelectOption {
  readonly value: string;
  readonly label: string;
  readonly description?: string;
}

export interface SelectFieldProps extends FieldProps {
  readonly value: string | null;
  readonly onChange: (value: string) => void;
  readonly choices: readonly SelectOption[];
  readonly placeholder?: string;
  /** In a table, whose headings say what it is. */
  readonly isLabelHidden?: boolean;
}

export function SelectField({
  label,
  help,
  error,
  value,
  onChange,
  choices,
  placeholder = '',
  isLabelHidden = false,
  ...props
}: SelectFieldProps) {
  useReportInvalid(error !== undefined);
  return (
    <AriaSelect
      {...props}
      className={FORM_FIELD_CLASSES.whole}
      value={value}
      onChange={(key) => key !== null && onChange(String(key))}
      isInvalid={error !== undefined}
      placeholder={placeholder}
      allowsEmptyCollection // or a click is lost while the choices are on their way
    >
      <Label className={isLabelHidden ? 'hidden' : FORM_FIELD_CLASSES.label}>{label}</Label>
      <AriaButton className={`${FORM_FIELD_CLASSES.control} row gap-8 text-start cursor-pointer`}>
        <SelectValue className="truncate flex-1 min-w-0 [&_[slot=description]]:hidden" />
        <ChevronDown size={14} aria-hidden />
      </AriaButton>
      <Told help={help} error={error} />
      <Popover className={FORM_FIELD_CLASSES.popover}>
        <ListBox className={FORM_FIELD_CLASSES.list} items={choices}>
          {(choice) => (
            <ListBoxItem id={choice.value} textValue={choice.label} className={FORM_FIELD_CLASSES.option}>
              {({ isSelected }) => (
                <>
                  <span className="stack">
                    <Text slot="label">{choice.label}</Text>
                    {choice.description !== undefined && (
                      <Text slot="description" className="small">
                        {choice.description}
                      </Text>
                    )}
                  </span>
                  {isSelected && <Check size={14} aria-hidden />}
                </>
              )}
            </ListBoxItem>
          )}
        </ListBox>
      </Popover>
    </AriaSelect>
  );
}

function Told({ help, error }: Pick<FieldProps, 'help' | 'error'>) {
  return (
    <>
      {help !== undefined && (
        <Text slot="description" className="small">
          {help}
        </Text>
      )}
      <FieldError className="text-critical text-label">{error}</FieldError>
    </>
  );
}

export interface CheckboxFieldProps {
  readonly label: ReactNode;
  readonly isSelected: boolean;
  readonly onChange: (isSelected: boolean) => void;
  readonly isDisabled?: boolean;
}

export function CheckboxField({ label, ...props }: CheckboxFieldProps) {
  return (
    <AriaCheckbox {...props} className="group row gap-8 cursor-pointer data-focus-visible:outline-none">
      {({ isSelected }) => (
        <>
          <span
            className="row flex-none justify-center w-16 h-16 border border-muted rounded-[4px] group-data-selected:border-accent-line group-data-selected:bg-accent group-data-selected:text-on-accent group-data-focus-visible:outline-2 outline-focus outline-offset-2"
            aria-hidden
          >
            {isSelected && <Check size={12} />}
          </span>
          {label}
        </>
      )}
    </AriaCheckbox>
  );
}

export interface SegmentedControlProps<Value extends string> {
  readonly label: string;
  readonly value: Value;
  readonly onChange: (value: Value) => void;
  readonly choices: readonly (SelectOption & { readonly value: Value })[];
}

/** A choice of few, all visible: windows of a chart, shards or hosts. */
export const SegmentedControl = memo(function Segmented<Value extends string>({
  label,
  value,
  onChange,
  choices,
}: SegmentedControlProps<Value>) {
  return (
    <RadioGroup
      aria-label={label}
      orientation="horizontal"
      className="inline-flex gap-2 p-2 border border-line rounded-small bg-background"
      value={value}
      onChange={(next) => onChange(next as Value)}
    >
      {choices.map((choice) => (
        <Radio
          key={choice.value}
          value={choice.value}
          className="px-10 py-3 rounded-[5px] text-muted text-[12px] font-medium cursor-pointer whitespace-nowrap data-hovered:text-text data-selected:bg-hover data-selected:text-text  outline-offset-1"
        >
          {choice.label}
        </Radio>
      ))}
    </RadioGroup>
  );
}, isJsonEqual) as <Value extends string>(props: SegmentedControlProps<Value>) => ReactNode;

export interface SearchBoxProps {
  readonly label: string;
  readonly value: string;
  readonly onChange: (value: string) => void;
  /** In a line of small words. */
  readonly small?: boolean;
}

/** Filters what the screen shows. Escape empties it. */
export function SearchBox({ label, value, onChange, small = false }: SearchBoxProps) {
  return (
    <SearchField aria-label={label} value={value} onChange={onChange}>
      <Input
        className={`border border-line-strong rounded-small ${small ? 'w-200 min-h-26 px-9 py-2 bg-background' : 'w-240 min-h-32 px-11 py-4 bg-panel'}`}
        placeholder={label}
      />
    </SearchField>
  );
}

export interface DateTimeInputProps {
  readonly label: string;
  /** Gets a whole date with its time, by the clock of this machine. */
  readonly onChoose: (atMs: number) => void;
}

/** A date and time in a line of small words. */
export function DateTimeInput({ label, onChoose }: DateTimeInputProps) {
  const choose = (typed: string): void => {
    const atMs = Date.parse(typed);
    if (atMs > 0) onChoose(atMs); // while a year is typed it is 0002, 0020 and 0202
  };
  return (
    <AriaTextField type="datetime-local" onChange={choose} className="row gap-8">
      <Label>{label}</Label>
      <Input className="border border-line-strong rounded-small min-h-26 px-9 py-2 bg-background" />
    </AriaTextField>
  );
}

export interface FormSectionProps {
  readonly title: string;
  readonly children: ReactNode;
}

/** A part of a longer form, framed under its own title. */
export function FormSection({ title, children }: FormSectionProps) {
  return (
    <fieldset className="stack gap-12 min-w-0 m-0 px-16 pt-12 pb-16 border border-line rounded-panel">
      <legend className="px-6 font-semibold">{title}</legend>
      {children}
    </fieldset>
  );
}

export interface FormSectionsProps {
  readonly children: ReactNode;
  readonly ref?: Ref<HTMLDivElement>;
  readonly onPaste?: ClipboardEventHandler;
}

/** Such parts, one under the other. */
export function FormSections({ children, ref, onPaste }: FormSectionsProps) {
  return (
    <div ref={ref} className="stack gap-16" onPaste={onPaste}>
      {children}
    </div>
  );
}
