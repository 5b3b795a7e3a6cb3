// Filters made of the query operators in MongoDB's manual, and documents for them to select from.

import fc from 'fast-check';
import { arrayOf, documentOf, json, REGEXES, type Spellings, type Typed } from './values.ts';

export type Filter = Typed<Map<string, unknown>>;
type Field = readonly [string, Typed];

const PATHS = ['v', 'v', 'v', 'list', 'list.0', 'inner.v', '7'];
const TYPES = [
  'number',
  'int',
  'long',
  'double',
  'decimal',
  'string',
  'date',
  'binData',
  'objectId',
  'regex',
  'array',
  'null',
];

/** Each value stands once in each path. */
export function documentsOf(values: readonly Spellings[]): Map<string, unknown>[] {
  const at = (index: number) => values[index % values.length]![0]!.bson;
  return values.map(
    (_, index) =>
      new Map<string, unknown>([
        ['_id', index],
        ['v', at(index)],
        ['7', at(index + 1)],
        ['list', [at(index + 2), at(index + 40)]],
        ['inner', { v: at(index + 3) }],
      ]),
  );
}

const oneSpelling = (values: readonly Spellings[]) =>
  fc.tuple(fc.constantFrom(...values), fc.nat(3)).map(([spellings, index]) => spellings[index % spellings.length]!);

const named = (names: readonly string[], operand: fc.Arbitrary<Typed>): fc.Arbitrary<Field> =>
  fc.tuple(fc.constantFrom(...names), operand);

const listOf = (item: fc.Arbitrary<Typed>) => fc.array(item, { minLength: 1, maxLength: 3 }).map(arrayOf);

const documentWith = (field: fc.Arbitrary<Field>, maxLength: number) =>
  fc.uniqueArray(field, { minLength: 1, maxLength, selector: ([name]) => name }).map(documentOf);

const jsonOf = (...values: readonly unknown[]) => fc.constantFrom(...values.map(json));

export function filtersOn(values: readonly Spellings[]): fc.Arbitrary<Filter> {
  const value = oneSpelling(values);
  const regex = oneSpelling(REGEXES);
  const operator = fc.oneof(
    { weight: 5, arbitrary: named(['$eq', '$ne', '$gt', '$gte', '$lt', '$lte'], value) },
    { weight: 3, arbitrary: named(['$in', '$nin', '$all'], listOf(fc.oneof(value, value, regex))) },
    { weight: 2, arbitrary: named(['$regex'], fc.oneof(jsonOf('@test', '^a', String.raw`\.example`), regex)) },
    named(['$type'], fc.oneof(jsonOf(...TYPES, 2, 18), listOf(jsonOf(...TYPES)))),
    named(['$exists'], jsonOf(true, false)),
    named(['$size'], jsonOf(0, 2)),
    named(['$mod'], jsonOf([2, 1], [10, 3])),
    named(['$bitsAllSet', '$bitsAnySet', '$bitsAllClear', '$bitsAnyClear'], jsonOf(1, [0, 53], [62])),
  );
  const operators = documentWith(operator, 2);
  // An exception beside a pattern is how clean-up rules are written, so it gets a share of its own.
  const patternWithException = fc
    .tuple(jsonOf('@TEST', 'E'), named(['$ne'], jsonOf('keep@test.example')), fc.boolean())
    .map(([pattern, exception, isFirst]) => {
      const fields: Field[] = [
        ['$regex', pattern],
        ['$options', json('i')],
      ];
      return documentOf(isFirst ? [exception, ...fields] : [...fields, exception]);
    });
  const condition = fc.oneof(
    { weight: 3, arbitrary: value },
    { weight: 6, arbitrary: operators },
    regex,
    patternWithException,
    documentWith(named(['$not', '$elemMatch'], operators), 1),
  );
  const expression = documentWith(
    named(
      ['$eq', '$lt', '$gte'],
      value.map((each) => arrayOf([json('$v'), documentOf([['$literal', each]])])),
    ),
    1,
  );
  const schema = jsonOf(
    { properties: { v: { bsonType: 'string', pattern: '^a' } } },
    { properties: { v: { minimum: 5 } } },
  );
  const clause = fc.oneof(
    { weight: 10, arbitrary: named(PATHS, condition) },
    named(['$expr'], expression),
    named(['$jsonSchema'], schema),
  );
  const logical = named(['$or', '$or', '$nor', '$and'], listOf(documentWith(clause, 1)));
  const clauses = fc.oneof({ weight: 3, arbitrary: clause }, logical);
  return fc.oneof({ weight: 3, arbitrary: documentWith(clauses, 1) }, documentWith(clauses, 2));
}
