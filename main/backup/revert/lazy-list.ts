// A list that makes each item when it is asked for. The items of a large batch then die young, where an array of them would cost more
// time in the garbage collector than the server needs to write them. An array is such a list too.

export interface LazyList<Item> {
  readonly length: number;
  /** Each call may return another object. */
  at(index: number): Item | undefined;
}

/** The items with these indexes. */
export function pickItems<Item>(list: LazyList<Item>, indexes: readonly number[]): LazyList<Item> {
  return { length: indexes.length, at: (index) => list.at(indexes[index]!) };
}

/** Parts of at most `most` items each. */
export function splitList<Item>(list: LazyList<Item>, most: number): readonly LazyList<Item>[] {
  return Array.from({ length: Math.ceil(list.length / most) }, (_, part) => ({
    length: Math.min(most, list.length - part * most),
    at: (index) => list.at(part * most + index),
  }));
}

export function allItems<Item>(list: LazyList<Item>): Item[] {
  const items: Item[] = [];
  for (let index = 0; index < list.length; index += 1) items.push(list.at(index)!);
  return items;
}
