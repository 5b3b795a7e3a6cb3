// A table whose columns shared/views defines, as the command line prints them, too.
// Its cells and the large figures of a view are drawn here as well.

import { memo, Fragment, type ReactNode } from 'react';
import { isJsonEqual } from '../../shared/wire/same.ts';
import {
  cellForColumn,
  isNumericCell,
  formatCellValue,
  type NamedColumn,
  type CellDisplayValue,
  type ViewTextKey,
  type LabelledValue,
  type ViewCellData,
} from '../../shared/views/view.ts';
import { DataTable } from '../components/DataTable.tsx';
import { useToday } from '../stores/now-store.ts';
import { SearchablePagedList } from './SearchablePagedList.tsx';
import { useViewWords, cellValueAndUnit } from './view-words.ts';
import { MetricTile } from '../components/MetricTile.tsx';
import { HealthLabel, Tag, COLOUR_TONE_CLASSES } from '../components/Health.tsx';
import { Code } from '../components/Code.tsx';

export interface ViewTableProps<Row> {
  readonly title: ViewTextKey;
  readonly columns: readonly NamedColumn<Row>[];
  readonly rows: readonly Row[];
  readonly rowKey: (row: Row) => string;
  /** The row that is looked at elsewhere. */
  readonly selectedKey?: string | undefined;
  /** What can be done with a row, behind its cells. */
  readonly actions?: { readonly title: string; readonly of: (row: Row) => ReactNode };
  /** What a screen adds to a cell, by the column's id: a colour, a button. */
  readonly around?: Readonly<Record<string, (row: Row, cell: ReactNode) => ReactNode>>;
  /** Lets a long table show only these. */
  readonly isUnwell?: (row: Row) => boolean;
}

export function ViewTable<Row>({
  title,
  columns,
  actions,
  around = {},
  rows,
  isUnwell,
  ...table
}: ViewTableProps<Row>) {
  const say = useViewWords();
  const today = useToday();
  const shown = columns.map((column, index) => ({
    id: column.id,
    header: capital(say(column.title)),
    numeric: isNumericCell(column),
    isRowHeader: index === 0,
    cell(row: Row) {
      const value = cellForColumn(column, row);
      const cell = <SteadyCell cell={value} isHealth={column.title === 'health'} />;
      return around[column.id]?.(row, cell) ?? cell;
    },
  }));
  const last = actions && {
    id: 'actions',
    header: <span className="visually-hidden">{actions.title}</span>,
    cell: actions.of,
  };
  const { rowKey, selectedKey } = table;
  return (
    <SearchablePagedList
      items={rows}
      namesOf={(row) => columns.map((column) => namesIn(cellForColumn(column, row).value)).join(' ')}
      isUnwell={isUnwell}
      isSelected={selectedKey === undefined ? undefined : (row) => rowKey(row) === selectedKey}
    >
      {(part) => (
        <DataTable key={today} {...table} rows={part} caption={say(title)} columns={last ? [...shown, last] : shown} />
      )}
    </SearchablePagedList>
  );
}

/** Of the cells of a table only some change with a tick. */
const SteadyCell = memo(ViewCell, isJsonEqual);

/** What has a name of its own: servers, keys, commands. Words and figures are not searched. */
function namesIn(value: CellDisplayValue): string {
  if (typeof value === 'string') return value;
  return Array.isArray(value) ? value.map(namesIn).join(' ') : '';
}

function capital(words: string): string {
  return words.charAt(0).toUpperCase() + words.slice(1);
}

/** The values of a view on a screen: as a large figure, or as a cell of a table. */
export function ViewMetricTile({ fact }: { readonly fact: LabelledValue }) {
  const say = useViewWords();
  return (
    <MetricTile
      parts={cellValueAndUnit(fact, say)}
      label={say(fact.title)}
      {...(fact.missing && { reason: say(fact.missing) })}
      tone={fact.tone === 'attention' || fact.tone === 'critical' ? fact.tone : 'plain'}
    />
  );
}

/** One cell of a view: a name in the code face, a tag, or words and figures in their tone. */
export function ViewCell({ cell, isHealth = false }: { readonly cell: ViewCellData; readonly isHealth?: boolean }) {
  const say = useViewWords();
  const { value, as, tone } = cell;
  if (typeof value === 'string') return as === 'tag' ? <Tag>{value}</Tag> : <Code>{value}</Code>;
  if (Array.isArray(value) && value.some((part) => typeof part === 'string'))
    return value.map((part: CellDisplayValue, index) => (
      <Fragment key={formatCellValue({ value: part }, say)}>
        {index > 0 && ' · '}
        <ViewCell cell={{ value: part, as, tone }} />
      </Fragment>
    ));
  const words = formatCellValue(cell, say);
  if (isHealth && tone !== undefined)
    return <HealthLabel health={tone === 'muted' ? 'unknown' : tone}>{words}</HealthLabel>;
  // Words that stand in place of a figure are not written in the face of figures.
  const face = isNumericCell(cell) && !/\d/.test(words) && value !== null ? 'font-text text-body' : '';
  // The reason why one row has no figure must not push the figures of all others out of view.
  const lines =
    isNumericCell(cell) && tone === 'muted' && typeof value === 'object' && value !== null ? 'whitespace-normal' : '';
  const looks =
    `${face} ${lines} ${tone === undefined ? '' : COLOUR_TONE_CLASSES[tone === 'muted' ? 'plain' : tone]}`.trim();
  return looks === '' ? words : <span className={looks}>{words}</span>;
}
