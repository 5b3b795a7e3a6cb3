// The one place that quotes values for the files of nginx, systemd and cron. What a format cannot hold is refused.

import type { AppError } from '../../../shared/errors.ts';
import { appError } from '../app-error.ts';

const CONTROL = /\p{Cc}/u;

/** For all of them, and for shells. A backslash at the end would continue the line. */
export function configCommentLine(text: string): string {
  return `# ${text.replaceAll(/[\s\p{Cc}]+/gu, ' ').replace(/\\ ?$/, '\\.')}`;
}

/** One argument of a directive that takes no variables. */
export function quoteNginxArg(value: string): string {
  if (CONTROL.test(value)) throw cannotHold('nginx', value);
  return /^[\w./:*@%+=,[\]-]+$/.test(value) ? value : `"${value.replaceAll(/["\\]/g, '\\$&')}"`;
}

/** For a directive that takes variables, such as `access_log`. nginx has no escape for their dollar sign. */
export function nginxLiteral(value: string): string {
  if (value.includes('$')) throw cannotHold('nginx', value);
  return quoteNginxArg(value);
}

/** Includes the files of a folder that match a pattern. The name of the folder is no pattern. */
export function nginxInclude(folder: string, pattern: string): string {
  const literal = folder.startsWith('/') ? folder.replaceAll(/[*?[\\]/g, '\\$&') : folder.replaceAll('\\', '/');
  return `include ${quoteNginxArg(`${literal.replace(/\/$/, '')}/${pattern}`)};`;
}

/** One item of a setting such as `Environment=`, where `%` begins a specifier. */
export function quoteSystemdValue(value: string): string {
  const escaped = value
    .replaceAll(/["\\]/g, '\\$&')
    .replaceAll('%', '%%')
    .replaceAll(/\p{Cc}/gu, (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, '0')}`);
  return `"${escaped}"`;
}

/** The command of `ExecStart=`. Variables are expanded in the arguments, but not in the program. */
export function systemdCommand([program = '', ...words]: readonly string[]): string {
  if (/[\p{Cc}"'\\]/u.test(program)) throw cannotHold('systemd', program);
  const argument = (word: string): string =>
    /^[\w-]+$/.test(word) ? word : quoteSystemdValue(word).replaceAll('$', '$$$$');
  return [quoteSystemdValue(program), ...words.map(argument)].join(' ');
}

/** For `EnvironmentFile=`, which takes no quotes and reads its path as a pattern. */
export function escapeSystemdPath(path: string): string {
  if (CONTROL.test(path)) throw cannotHold('systemd', path);
  return path.replaceAll(/[*?[\\]/g, '\\$&').replaceAll('%', '%%');
}

/** `command` is a line for a shell. Cron ends it at a `%`, and its versions differ in what they make of two backslashes. */
export function cronLine(times: string, command: string): string {
  if (/[\r\n]|\\[\\%]/.test(command)) throw cannotHold('cron', command);
  return `${times.trim().replaceAll(/\s+/g, ' ')} ${command.replaceAll('%', '\\%')}`;
}

function cannotHold(program: string, value: string): AppError {
  return appError('bad_request', 'kit.config-cannot-hold', { program, value: JSON.stringify(value) });
}
