// Says whether two values would travel as the same JSON.

/** Structural equality of JSON values. It is asked of every row in every tick. */
export function isJsonEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (!isRecord(a) || !isRecord(b)) return Object.is(a, b);
  if (Array.isArray(a) || Array.isArray(b)) return isSameList(a, b);
  const fields = Object.keys(a);
  if (fields.length !== Object.keys(b).length) return false;
  for (const field of fields) {
    const one = a[field];
    const other = b[field];
    if (one === other ? one === undefined && !Object.hasOwn(b, field) : !isJsonEqual(one, other)) return false;
  }
  return true;
}

function isSameList(a: unknown, b: unknown): boolean {
  if (!Array.isArray(a) || !Array.isArray(b) || a.length !== b.length) return false;
  for (let index = 0; index < a.length; index += 1) if (!isJsonEqual(a[index], b[index])) return false;
  return true;
}

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}
