// The name of a collection in a table. A long one breaks after its database, not in the middle of a word.

import { Code } from '../../components/Code.tsx';

const LONG = 28;
/** Longer ones would push what stands beside them out of sight: they break anywhere. */
const LONGEST = 48;

export function MongoNamespaceLabel({ name }: { readonly name: string }) {
  if (name.length <= LONG || name.length > LONGEST) return <Code>{name}</Code>;
  const dot = name.indexOf('.') + 1;
  return (
    <Code className="inline-block align-top rtl:text-end">
      {name.slice(0, dot)}
      <wbr />
      {name.slice(dot)}
    </Code>
  );
}
