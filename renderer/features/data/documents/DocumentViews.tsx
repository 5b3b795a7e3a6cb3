// Three ways to look at a page of documents.

import { useMemo } from 'react';
import { Pencil } from 'lucide-react';
import type { DocumentFieldNode, FoundDocument } from '../../../../shared/contract/mongo/data.ts';
import { Button, CopyButton } from '../../../components/Button.tsx';
import { CodeBlock } from '../../../components/Code.tsx';
import { DataTable, type DataTableColumn } from '../../../components/DataTable.tsx';
import { useWords } from '../../../words/words.ts';
import { HighlightedMongoshValue } from '../HighlightedMongoshValue.tsx';
import { VirtualTree, type VirtualTreeNode } from '../VirtualTree.tsx';
import en from './en.json';

export interface DocumentViewProps {
  readonly documents: readonly FoundDocument[];
  /** Absent for the results of a pipeline, which are not stored documents. */
  readonly onOpen?: ((id: string) => void) | undefined;
}

const MAX_COLUMNS = 40;
const MAX_LINE_LENGTH = 300;

function OpenButton({ id, onOpen }: Pick<DocumentViewProps, 'onOpen'> & { readonly id: string }) {
  const t = useWords(en);
  if (!onOpen || id === '') return null;
  return (
    <Button kind="quiet" icon aria-label={t('open', { id })} onPress={() => onOpen(id)}>
      <Pencil size={14} aria-hidden />
    </Button>
  );
}

function OneLine({ text, className = '' }: { readonly text: string; readonly className?: string }) {
  const start = text.length > MAX_LINE_LENGTH ? `${text.slice(0, MAX_LINE_LENGTH)}…` : text;
  return (
    <code dir="ltr" className={`rtl:in-[td]:text-end block truncate ${className}`} title={start}>
      <HighlightedMongoshValue text={start} />
    </code>
  );
}

export function DocumentTable({ documents, onOpen }: DocumentViewProps) {
  const t = useWords(en);
  const names = [...new Set(documents.flatMap(({ tree }) => tree?.map(({ name }) => name) ?? '_id'))];
  const columns = names.slice(0, MAX_COLUMNS).map((name): DataTableColumn<FoundDocument> => ({
    id: `field ${name}`,
    header: <bdi>{name || "''"}</bdi>,
    cell({ tree, shellId }) {
      if (tree === undefined) return name === '_id' && t('tooLarge', { id: shellId });
      const field = tree.find((each) => each.name === name);
      return field && <OneLine text={field.text} className={names.length > 3 ? 'max-w-290' : 'max-w-640'} />;
    },
  }));
  const opener: DataTableColumn<FoundDocument> = {
    id: 'open',
    header: <span className="sr-only">{t('actions')}</span>,
    width: '36px',
    cell: ({ shellId }) => (
      <span className="flex -my-6">
        <OpenButton id={shellId} onOpen={onOpen} />
      </span>
    ),
  };
  return (
    <div className="stack gap-8 max-h-[max(320px,calc(100vh-440px))]">
      <DataTable
        caption={t('documents')}
        columns={onOpen ? [opener, ...columns] : columns}
        rows={documents}
        rowKey={(row) => String(documents.indexOf(row))}
      />
      {names.length > MAX_COLUMNS && <p className="small">{t('moreColumns', { more: names.length - MAX_COLUMNS })}</p>}
    </div>
  );
}

interface Node extends VirtualTreeNode<Node>, Pick<DocumentFieldNode, 'text' | 'type'> {
  readonly document?: FoundDocument;
}

function nodesOf(fields: readonly DocumentFieldNode[] | undefined, parent: string): readonly Node[] | undefined {
  return fields?.map(({ name, children, ...field }, index) => {
    const id = `${parent}.${index}`;
    return { ...field, id, label: name, children: nodesOf(children, id) };
  });
}

export function DocumentTree({ documents, onOpen }: DocumentViewProps) {
  const t = useWords(en);
  const nodes = useMemo(
    () =>
      documents.map((document, index): Node => {
        const { tree, shellId } = document;
        const others = (tree ?? []).filter(({ name }) => name !== '_id').slice(0, 10);
        const label = tree ? shellId || `#${index + 1}` : t('tooLarge', { id: shellId });
        return {
          id: String(index),
          label,
          text: others.map(({ name, text }) => `${name}: ${text}`).join(', '),
          type: '',
          document,
          children: nodesOf(tree, String(index)),
        };
      }),
    [documents, t],
  );
  return (
    <div dir="ltr">
      <VirtualTree
        label={t('documents')}
        nodes={nodes}
        initiallyOpen={['0']}
        className="h-[max(320px,calc(100vh-440px))]"
      >
        {({ label, text, type, document }) => (
          <>
            <code dir="ltr" className="flex-none min-w-120 max-w-[50%] truncate font-semibold">
              {label}
            </code>
            <OneLine text={text} className="flex-1 mx-8 group-data-expanded:invisible" />
            {document ? <OpenButton id={document.shellId} onOpen={onOpen} /> : <span className="small">{type}</span>}
          </>
        )}
      </VirtualTree>
    </div>
  );
}

export function DocumentTextView({ documents, onOpen }: DocumentViewProps) {
  const t = useWords(en);
  return (
    <ol className="stack gap-10 m-0 p-0 list-none">
      {documents.map(({ shellId: id, shellText: text }, index) => (
        <li key={index} className="relative [&>pre]:pe-80">
          <CodeBlock>{text === null ? t('tooLarge', { id }) : <HighlightedMongoshValue text={text} />}</CodeBlock>
          <div className="absolute top-4 right-4 row gap-4">
            {text !== null && <CopyButton text={text} kind="quiet" iconOnly />}
            <OpenButton id={id} onOpen={onOpen} />
          </div>
        </li>
      ))}
    </ol>
  );
}
