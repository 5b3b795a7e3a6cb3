// What a comparison found: the verdict, the collections and families that differ, and the two values of one difference side by side.

import { useRef, useState } from 'react';
import type { ComparedPart, ComparedSystem, Comparison, Difference } from '../../../shared/contract/compare.ts';
import { exactNamePattern } from '../../../shared/name-patterns.ts';
import {
  COMPARED_PART_COLUMNS,
  comparedPlace,
  comparisonNotes,
  comparisonVerdict,
  differenceCount,
  differenceText,
} from '../../../shared/views/between/comparison.ts';
import { Button } from '../../components/Button.tsx';
import { Code } from '../../components/Code.tsx';
import { Panel, Scrollable } from '../../components/Screen.tsx';
import { Notice } from '../../components/States.tsx';
import { useViewWords } from '../../views/view-words.ts';
import { ViewTable } from '../../views/ViewTable.tsx';
import { useWords } from '../../words/words.ts';
import en from './en.json';

export type OpenCopy = (system: ComparedSystem, narrower?: Readonly<Record<string, string>>) => void;

interface ComparisonResultProps {
  readonly comparison: Comparison;
  readonly onCopy: OpenCopy;
  /** A whole family may be more than those patterns select. */
  readonly hasKeyPatterns: boolean;
}

const HEALTH = { equal: 'healthy', different: 'attention', unproven: 'unknown' } as const;
/** Of other families, the name is no exact pattern. */
const PLAIN_FAMILY = /^[^*?[\\,]+:\*$/;

const partKey = (part: Pick<ComparedPart, 'system' | 'where' | 'database'>): string =>
  `${part.system} ${comparedPlace(part)}`;

export function ComparisonResult({ comparison, onCopy, hasKeyPatterns }: ComparisonResultProps) {
  const [t, say] = [useWords(en), useViewWords()];
  const [chosen, setChosen] = useState(comparison.differences[0]);
  const values = useRef<HTMLDivElement>(null);
  const show = (difference: Difference | undefined): void => {
    setChosen(difference);
    values.current?.scrollIntoView({ block: 'center' });
  };
  const parts = comparison.parts.filter((part) => differenceCount(part) > 0);
  const listedOf = (part: Parameters<typeof partKey>[0]) =>
    comparison.differences.filter((each) => partKey(each) === partKey(part));
  const copyOf = ({ system, where, database, compared }: ComparedPart, [first]: readonly Difference[]) => {
    if (system === 'mongo')
      return first?.what === 'collection' && !first.here ? null : { collections: exactNamePattern(where) };
    const isPlain = compared > 0 && !hasKeyPatterns && PLAIN_FAMILY.test(where);
    return isPlain ? { keys: where, database: String(database) } : null;
  };
  const actions = (part: ComparedPart) => {
    const listed = listedOf(part);
    const copy = copyOf(part, listed);
    return (
      <span className="row justify-end">
        {copy && (
          <Button kind="quiet" onPress={() => onCopy(part.system, copy)}>
            {t('copy')}
          </Button>
        )}
        <Button kind="quiet" isDisabled={listed.length === 0} onPress={() => show(listed[0])}>
          {t('show')}
        </Button>
      </span>
    );
  };
  return (
    <>
      <Notice health={HEALTH[comparison.verdict]} title={say(comparisonVerdict(comparison))}>
        {comparisonNotes(comparison).map(say).join(' ')}
      </Notice>
      {parts.length > 0 && (
        <Panel>
          <ViewTable
            title="compare.column.where"
            columns={COMPARED_PART_COLUMNS}
            rows={parts}
            rowKey={partKey}
            selectedKey={chosen && partKey(chosen)}
            actions={{ title: t('actions'), of: actions }}
          />
        </Panel>
      )}
      {chosen && (
        <Panel title={<Code>{comparedPlace(chosen)}</Code>}>
          <div ref={values} className="grid gap-14 items-start grid-cols-[minmax(160px,1fr)_3fr]">
            <ul className="max-h-420 overflow-auto" aria-label={t('differences')}>
              {listedOf(chosen).map((difference, index) => (
                <li key={index}>
                  <button
                    type="button"
                    aria-current={difference === chosen}
                    className="block w-full px-10 py-5 text-start rounded-small cursor-pointer -outline-offset-2 hover:bg-raised aria-[current=true]:bg-raised"
                    onClick={() => setChosen(difference)}
                  >
                    {difference.name !== null && (
                      <span className="block truncate">
                        <Code>{difference.name}</Code>
                      </span>
                    )}
                    <span className="small">{differenceText(difference, comparison).map(say).join(': ')}</span>
                  </button>
                </li>
              ))}
            </ul>
            <div className="grid grid-cols-2 gap-10 min-w-0">
              {chosen.fields.length > 0 && (
                <p className="small col-span-2">
                  {t('fields')} <Code>{chosen.fields.join(', ')}</Code>
                </p>
              )}
              <SideValue name={comparison.here} value={chosen.here} against={chosen.other} />
              <SideValue name={comparison.other} value={chosen.other} against={chosen.here} />
            </div>
          </div>
        </Panel>
      )}
    </>
  );
}

interface SideValueProps {
  readonly name: string;
  readonly value: string | null;
  readonly against: string | null;
}

/** Marks each line that the other side does not have. */
function SideValue({ name, value, against }: SideValueProps) {
  const t = useWords(en);
  const bare = (line: string): string => line.replace(/,$/, '');
  const others = new Set(against?.split('\n').map(bare));
  return (
    <section aria-label={name} className="min-w-0 border border-line rounded-small overflow-hidden">
      <h3 className="px-10 py-4 bg-raised font-medium">
        <bdi>{name}</bdi>
      </h3>
      {value === null ? (
        <p className="px-10 py-8 text-muted">{t('absent')}</p>
      ) : (
        <Scrollable label={name} className="max-h-360 overflow-auto py-6">
          <code dir="ltr" className="block whitespace-pre-wrap wrap-anywhere">
            {value.split('\n').map((line, index) =>
              against === null || others.has(bare(line)) ? (
                <span key={index} className="block px-10">
                  {line}
                </span>
              ) : (
                <mark key={index} className="block px-10 bg-attention/15 text-inherit">
                  {line}
                </mark>
              ),
            )}
          </code>
        </Scrollable>
      )}
    </section>
  );
}
