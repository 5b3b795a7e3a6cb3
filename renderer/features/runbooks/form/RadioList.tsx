// A choice among real things, each row with the facts the choice hangs on. A radio group: arrows move, the choice is seen.

import { useState, type ReactNode } from 'react';
import { Label, Radio, RadioGroup, Text } from 'react-aria-components';
import { SearchBox } from '../../../components/Field.tsx';
import { useWords } from '../../../words/words.ts';
import en from '../en.json';

export interface RadioListRow {
  readonly value: string;
  /** The name, in the face it deserves. */
  readonly name: ReactNode;
  /** Matched by the filter, and read aloud. */
  readonly search: string;
  readonly facts: readonly ReactNode[];
}

export interface RadioListGroup {
  readonly id: string;
  readonly heading?: ReactNode;
  readonly rows: readonly RadioListRow[];
  /** Said where the group has no row. */
  readonly empty?: string;
}

export interface RadioListProps {
  readonly label: string;
  readonly help?: string | undefined;
  readonly isRequired: boolean;
  readonly value: string;
  readonly onChange: (value: string) => void;
  readonly groups: readonly RadioListGroup[];
  /** Said where there is nothing at all to choose from. */
  readonly empty: ReactNode;
}

const FILTER_FROM = 9;

export function RadioList({ label, help, isRequired, value, onChange, groups, empty }: RadioListProps) {
  const t = useWords(en);
  const [filter, setFilter] = useState('');
  const all = groups.flatMap((group) => group.rows);
  const isKnown = value === '' || all.some((row) => row.value === value);
  const shown = filterGroups(groups, filter);
  // With a value that no row shows, the keyboard would find no row to enter by.
  const isShown =
    shown.some((group) => group.rows.some((row) => row.value === value)) ||
    (value === '' && !isRequired && filter === '');
  return (
    <RadioGroup
      className="stack gap-6 min-w-0"
      value={isShown ? value : null}
      onChange={onChange}
      isRequired={isRequired}
    >
      <div className="row justify-between gap-12 min-h-18">
        <Label className="small font-medium">{label}</Label>
        {all.length >= FILTER_FROM && <SearchBox label={t('form.filter')} value={filter} onChange={setFilter} small />}
      </div>
      {help !== undefined && (
        <Text slot="description" className="small">
          {help}
        </Text>
      )}
      {!isKnown && <p className="text-attention">{t('form.gone', { value })}</p>}
      {all.length === 0 ? (
        <div className="px-12 py-8 text-muted">{empty}</div>
      ) : (
        <div className="max-h-304 overflow-auto border border-line rounded-small">
          {!isRequired && filter === '' && <Row row={{ value: '', name: t('form.optional'), search: '', facts: [] }} />}
          {shown.map((group) => (
            <div key={group.id} className="not-first:border-t border-line">
              {group.heading !== undefined && <div className="small px-12 pt-7 pb-3">{group.heading}</div>}
              {group.rows.map((row) => (
                <Row key={row.value} row={row} />
              ))}
              {group.rows.length === 0 && group.empty !== undefined && (
                <div className="px-12 py-8 text-muted">{group.empty}</div>
              )}
            </div>
          ))}
          {shown.length === 0 && <div className="px-12 py-8 text-muted">{t('form.filterEmpty')}</div>}
        </div>
      )}
    </RadioGroup>
  );
}

function Row({ row }: { readonly row: RadioListRow }) {
  return (
    <Radio
      value={row.value}
      className="group row gap-10 min-h-34 px-12 py-5 cursor-pointer transition-colors data-hovered:bg-hover data-selected:bg-selection -outline-offset-2"
    >
      <span
        className="flex-none size-14 border-[1.5px] border-muted rounded-full group-data-selected:border-[4.5px] group-data-selected:border-information"
        aria-hidden
      />
      <span className="flex flex-1 flex-wrap justify-between gap-x-12 min-w-0 wrap-anywhere [&_code]:whitespace-normal">
        <span>{row.name}</span>
        <span className="row flex-wrap gap-x-10 text-[12px] text-muted group-data-selected:text-text">
          {row.facts.map((fact, index) => (
            <span key={index} className="empty:hidden">
              {fact}
            </span>
          ))}
        </span>
      </span>
    </Radio>
  );
}

function filterGroups(groups: readonly RadioListGroup[], filter: string): RadioListGroup[] {
  const words = filter.toLocaleLowerCase().split(/\s+/).filter(Boolean);
  if (words.length === 0) return [...groups];
  const matches = (row: RadioListRow): boolean => words.every((word) => row.search.toLocaleLowerCase().includes(word));
  return groups
    .map((group) => ({ ...group, rows: group.rows.filter(matches) }))
    .filter((group) => group.rows.length > 0);
}
