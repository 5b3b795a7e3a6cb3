// The queries that a pipeline sends to other collections. A slow query's plan summary says nothing about them. Pure.

import type { Document } from 'mongodb';

export interface Join {
  readonly namespace: string;
  /** The fields of the joined collection that must equal a value of the outer document. */
  readonly fields: readonly string[];
}

/** Those by `_id` are left out, because they always have an index. */
export function joinsIn(namespace: string, pipeline: unknown): readonly Join[] {
  return stagesOf(pipeline).flatMap(({ $lookup, $graphLookup, $facet, $unionWith }) => {
    const { from, foreignField, connectToField, pipeline: inner } = $lookup ?? $graphLookup ?? {};
    const named: unknown = foreignField ?? connectToField;
    const fields = typeof named === 'string' ? [named] : correlatedFields(stagesOf(inner)[0]?.['$match']?.$expr);
    const isIndexable = typeof from === 'string' && fields.length > 0 && !fields.includes('_id');
    return [
      ...(isIndexable ? [{ namespace: `${namespace.split('.', 1)[0]}.${from}`, fields }] : []),
      ...[inner, $unionWith?.pipeline, ...Object.values($facet ?? {})].flatMap((each) => joinsIn(namespace, each)),
    ];
  });
}

const stagesOf = (pipeline: unknown): readonly Document[] => (Array.isArray(pipeline) ? pipeline.filter(Boolean) : []);

/** Inside `$expr`, an index serves the comparison of a field with a variable. */
function correlatedFields(expression: Document | undefined): string[] {
  const { $and, $eq } = expression ?? {};
  if (!Array.isArray($eq)) return stagesOf($and).flatMap(correlatedFields);
  const operands = $eq.filter((operand) => typeof operand === 'string');
  const field = operands.find((operand) => /^\$[^$]/.test(operand));
  return field && operands.some((operand) => operand.startsWith('$$')) ? [field.slice(1)] : [];
}
