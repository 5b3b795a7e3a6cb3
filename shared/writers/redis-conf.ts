// The one place that quotes a value for redis.conf and sentinel.conf.

/** One argument of a directive, in quotes where it must be. */
export function quoteRedisConfValue(value: string): string {
  if (/^[\w./:*@%+,-]+$/.test(value)) return value;
  const escaped = value.replaceAll(/["\\]/g, '\\$&').replaceAll(
    // oxlint-disable-next-line no-control-regex
    /[\0-\x1F\x7F]/g,
    (found) => SHORT_ESCAPES[found] ?? `\\x${found.charCodeAt(0).toString(16).padStart(2, '0')}`,
  );
  return `"${escaped}"`;
}

const SHORT_ESCAPES: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r' };
