// A dropped collection is kept under another name in its own database. The name says all, so every console and every backup knows it.

/** `number` tells apart several drops of one name. */
export const droppedCollectionName = (collection: string, number: number): string =>
  `__dropped_${number}.${collection}`;

/** `shop.__dropped_1.orders` → `shop.orders`. Null for any other namespace. */
export function namespaceBeforeDrop(namespace: string): string | null {
  const [, database, collection] = /^([^.]+)\.__dropped_\d+\.(.+)$/s.exec(namespace) ?? [];
  return database === undefined ? null : `${database}.${collection}`;
}
