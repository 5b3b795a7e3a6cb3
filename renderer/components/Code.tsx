// host:port, commands, slots, keys: always left-to-right and isolated, whatever language surrounds them.

import { type ReactNode, Fragment } from 'react';
import { CopyButton } from './Button.tsx';

/** Longer ones (host names of a cloud) may break in a table, so that what stands beside them stays in sight. */
const LONG = 28;

export function Code({ children, className = '' }: { readonly children: ReactNode; readonly className?: string }) {
  const isLong = typeof children === 'string' && children.length > LONG;
  // In a cell its first line is the one that stands beside the row's words.
  const breaks = isLong
    ? 'in-[td,th]:inline-flex in-[td,th]:min-w-[16ch] in-[td,th]:whitespace-normal wrap-anywhere rtl:text-end'
    : '';
  return (
    <code dir="ltr" className={`whitespace-nowrap ${breaks} ${className}`}>
      {children}
    </code>
  );
}

/** A command as an operator would type it, on its own lines. */
export function CodeBlock({ children }: { readonly children: ReactNode }) {
  return (
    <pre
      dir="ltr"
      className="m-0 px-12 py-10 border border-line rounded-small bg-raised whitespace-pre-wrap wrap-anywhere"
    >
      {children}
    </pre>
  );
}

/** A small text file: its name, its content as it is, and a button that copies it. */
export function TextFileViewer({ name, content }: { readonly name: string; readonly content: string }) {
  return (
    <section>
      <header className="row justify-between gap-12">
        <h3 className="text-body font-semibold">
          <bdi>{name}</bdi>
        </h3>
        <CopyButton text={content} kind="quiet" />
      </header>
      <CodeBlock>{content.trimEnd()}</CodeBlock>
    </section>
  );
}

/** A name that may wrap, but only after a dot, slash or underscore, unless one of its words is wider than its place. */
export function WrappingName({ children: name }: { readonly children: string }) {
  return (
    <code dir="ltr" className="wrap-break-word">
      {name.split(/(?<=[a-z][./_])/i).map((part, position) => (
        <Fragment key={position}>
          {part}
          <wbr />
        </Fragment>
      ))}
    </code>
  );
}
