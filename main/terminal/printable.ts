// Text from servers, files and people, made safe for a terminal: a name could hold what moves the cursor or turns a line around.

// Control characters, and those that turn the direction of text around: a name could otherwise rewrite the line it is in.
// oxlint-disable-next-line no-control-regex
const UNPRINTABLE = /[\u0000-\u001F\u007F-\u009F\u200E\u200F\u2028\u2029\u202A-\u202E\u2066-\u2069]/g;

/** Text from outside, safe to show on a terminal. */
export function escapeForTerminal(text: string): string {
  return text.replace(UNPRINTABLE, toUnicodeEscape);
}

/** Stands for the end of a line in the middle of one that is printed; a real one there is not this console's. */
export const TERMINAL_LINE_SEPARATOR = '\u2028';

/** A text of several lines: the first where it stands, the others below, indented. For the printer only. */
export function escapeLinesForTerminal(text: string, indent: string): string {
  return text.split('\n').map(escapeMessageForTerminal).join(`${TERMINAL_LINE_SEPARATOR}${indent}`);
}

/** A sentence of the console: the isolates in it keep values in their own order, so they are not made visible. */
export function escapeMessageForTerminal(text: string): string {
  return text
    .split(/([\u2066-\u2069])/)
    .map((part, index) => (index % 2 === 1 ? part : escapeForTerminal(part)))
    .join('');
}

/** All control characters but tabs and line ends. */
// oxlint-disable-next-line no-control-regex
const FILE_CONTROLS = /\r(?!\n)|[\u0000-\u0008\u000B\u000C\u000E-\u001F\u007F-\u009F]/g;

/** The content of a text file on its way to stdout, where a terminal may be at the end of any pipe. */
export function escapeFileForTerminal(content: string): string {
  return content.replace(FILE_CONTROLS, toUnicodeEscape);
}

export function toUnicodeEscape(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}
