// Makes a piece of advice from its row, so that the compiler asks for every parameter that its runbook needs.

import type { SuggestedRunbook } from '../model/run.ts';
import type { Wording } from '../text.ts';
import { ADVICE_TABLE, type AdviceName, type AdviceRow } from './advice-table.ts';
import { adviceWords } from './words.ts';

type Offer = Pick<SuggestedRunbook, 'runbookId' | 'parameters'>;

declare const ADVISED: unique symbol;
/** Only {@link advise} makes one. An empty parameter is for a person to fill in, as in the board's cures. */
export type Advice = Offer & { readonly [ADVISED]: true };

type Listed<Name extends AdviceName, List extends string> =
  (typeof ADVICE_TABLE)[Name] extends Readonly<Record<List, readonly (infer Parameter extends string)[]>>
    ? Parameter
    : never;

export type AdviceValues<Name extends AdviceName> = { readonly [Parameter in Listed<Name, 'needs'>]: string } & {
  readonly [Parameter in Listed<Name, 'takes'> | Listed<Name, 'asks'>]?: string | undefined;
};

export function advise<Name extends AdviceName>(
  name: Name,
  ...[values]: [Listed<Name, 'needs'>] extends [never] ? [AdviceValues<Name>?] : [AdviceValues<Name>]
): Advice {
  const { runbookId, sets, needs = [], takes = [], asks = [] }: AdviceRow = ADVICE_TABLE[name];
  const given: Readonly<Record<string, string | undefined>> = values ?? {};
  const known = [...needs, ...takes].flatMap((each) => (given[each] === undefined ? [] : [[each, given[each]]]));
  const asked = asks.map((each) => [each, given[each] ?? '']);
  return { runbookId, parameters: { ...sets, ...Object.fromEntries([...known, ...asked]) } } as Advice;
}

/** What to put into each parameter that is left to the reader. */
export function blanksOf({
  runbookId,
  parameters = {},
}: Pick<Offer, 'runbookId'> & Partial<Offer>): readonly Wording[] {
  const rows: readonly AdviceRow[] = Object.values(ADVICE_TABLE);
  const asked = new Set(rows.flatMap((row) => (row.runbookId === runbookId && row.asks) || []));
  return [...asked].filter((name) => parameters[name] === '').map((name) => adviceWords(`fill.${name}`, { name }));
}

/** The JSON of `cache-advice` and of a security report names the runbook `id`. */
export type AdviceById = Pick<Advice, 'parameters'> & { readonly id: string };

export const adviceById = ({ runbookId: id, parameters }: Advice): AdviceById => ({ id, parameters });
export const adviceFromId = ({ id: runbookId, parameters }: AdviceById): Advice =>
  ({ runbookId, parameters }) as Advice;
