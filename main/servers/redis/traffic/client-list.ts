// The reply to CLIENT LIST: one line for each connection, such as `id=3 addr=127.0.0.1:52555 name= age=8 …`.

export function clientListLines(reply: unknown): readonly string[] {
  return Buffer.isBuffer(reply)
    ? reply
        .toString()
        .split('\n')
        .filter((line) => line.startsWith('id='))
    : [];
}

/** Empty if the server does not report the field. Redis allows no space in a value. */
export function clientField(line: string, name: string): string {
  const start = ` ${line}`.indexOf(` ${name}=`);
  if (start < 0) return '';
  const end = line.indexOf(' ', start);
  return line.slice(start + name.length + 1, end < 0 ? undefined : end).trimEnd();
}
