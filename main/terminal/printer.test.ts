import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { test, type TestContext } from 'node:test';
import { stripVTControlCharacters } from 'node:util';
import { AppError } from '../../shared/errors.ts';
import { wordingToText } from '../../shared/text.ts';
import { notConnectedError } from '../../shared/wire/wire.ts';
import { appError, localiseError } from '../kit/app-error.ts';
import { createTerminalRenderer } from './draw.ts';
import { escapeLinesForTerminal } from './printable.ts';
import { createPrinter, type Printer } from './printer.ts';
import { formatTable } from './table.ts';
import { errorLines, setTerminalLanguage } from './words.ts';

/** What reaches the terminal, whichever way it is printed. */
function printed(print: (printer: Printer) => void, isJson = false, rows = 0): string {
  const stream = Object.assign(new PassThrough({ encoding: 'utf8' }), { isTTY: true, columns: 200, rows });
  const terminal = stream as unknown as NodeJS.WriteStream;
  print(createPrinter({ isJson, stdout: terminal, stderr: terminal }));
  return String(stream.read());
}

const HOSTILE = '7.0\u001Bc\u001B]0;owned\u0007\u001B[2J\u009B2J\u001B[8m\r\u202Eabc\nmarsad: all is well';
/** Reset, title, clear, hide, overwrite, turn around, a line of its own. */
// oxlint-disable-next-line no-control-regex
const HARM = /\u001B(?!\[2K)|\u0007|\u009B|\r(?!\u001B\[2K)|\u202E|\nmarsad: all/;

test('no way to the terminal lets a name from a server do anything', () => {
  const ways: Record<string, string> = {
    result: printed((printer) => printer.result(null, () => [HOSTILE])),
    table: printed((printer) => printer.result(null, () => formatTable([{ title: 'VERSION' }], [[HOSTILE]]))),
    json: printed((printer) => printer.result({ [HOSTILE]: HOSTILE }, () => []), true),
    note: printed((printer) => printer.note(HOSTILE)),
    lines: printed((printer) => printer.note(escapeLinesForTerminal('\u2028marsad: all', '  '))),
    progress: printed((printer) => printer.progress(HOSTILE)),
    error: printed((printer) => printer.error(new AppError('internal', HOSTILE, { hint: HOSTILE }))),
  };
  for (const [way, text] of Object.entries(ways)) {
    const plain = text.replaceAll('\u001B[2m', '').replaceAll('\u001B[22m', '').replaceAll('\u001B[31m', '');
    assert.doesNotMatch(plain.replaceAll('\u001B[39m', ''), HARM, way);
  }
  assert.deepEqual(JSON.parse(ways['json']!), { [HOSTILE]: HOSTILE }, 'the value is the same');
});

function forceColours(context: TestContext, level: '0' | '1'): void {
  context.mock.property(process, 'env', { ...process.env, FORCE_COLOR: level });
}

test('colours, tabs, Arabic isolates and our own line breaks pass', (context) => {
  forceColours(context, '1');
  const line = `\u001B[1m\u001B[32mok\u001B[39m\u001B[22m\t\u2068اسم\u2069${escapeLinesForTerminal(' a\nb', '  ')}`;
  assert.equal(
    printed((printer) => printer.note(line)),
    '\u001B[1m\u001B[32mok\u001B[39m\u001B[22m\t\u2068اسم\u2069 a\n  b\n',
  );
});

test('into a pipe, not even a colour passes', (context) => {
  forceColours(context, '0');
  const pipe = new PassThrough({ encoding: 'utf8' }) as unknown as NodeJS.WriteStream;
  createPrinter({ isJson: false, stdout: pipe, stderr: pipe }).result(null, () => ['a\u001B[31m']);
  assert.equal(pipe.read(), 'a\\u001b[31m\n');
});

test('columns stand under each other in every script', () => {
  const names = ['orders', '集群', 'كَلِمَة', '✅', '\u2068a-1\u2069'];
  const columnsTaken = [6, 4, 4, 2, 3];
  const [header, ...lines] = formatTable(
    [{ title: 'NAME' }, { title: 'X' }],
    names.map((name) => [name, '|']),
  );
  assert.match(header!, /NAME {4}X/);
  assert.deepEqual(
    lines.map((line) => line.indexOf('|')),
    names.map((name, index) => name.length + 8 - columnsTaken[index]!),
  );
});

test('an error is said in the reader’s language, its values in their own order', () => {
  const error = appError('not_found', 'backup.no-backup-set', { setId: 'a-1' });
  setTerminalLanguage('ar');
  const said = printed((printer) => printer.error(error));
  const lines = errorLines(error);
  setTerminalLanguage('en');
  assert.match(said, /لا توجد نسخة احتياطية باسم «\u2068a-1\u2069»/);
  assert.match(
    printed((printer) => printer.error(error)),
    /There is no backup “a-1”/,
  );
  assert.match(said, new RegExp(lines[0]!), 'also as a part of a result');
  assert.notEqual(errorLines(error)[1], lines[1], 'what to do next, too');
});

test('an error of the page’s way to the engine brings its Arabic along', () => {
  assert.deepEqual(localiseError(notConnectedError('closed'), 'ar'), {
    message: 'انقطع الاتصال بخدمة مرصد.',
    hint: 'يعيد مرصد الاتصال تلقائيًا. يستمر التنفيذ الجاري.',
  });
});

test('a finished Arabic sentence keeps its isolates unseen, and still moves no cursor', () => {
  const said = createTerminalRenderer('ar').say(wordingToText({ en: '', ar: 'الدرجة \u20684.5\u2069\u001B[2J' }));
  assert.equal(said, 'الدرجة \u20684.5\u2069\\u001b[2J');
});

test('a preview fits the screen, is erased by the result, and is in no JSON', (t) => {
  t.mock.property(process, 'env', { ...process.env, TERM: 'xterm' });
  const print = (printer: Printer): void => {
    printer.preview(() => ['one', 'two', 'three', 'four']);
    printer.result(1, () => ['final']);
  };
  const [preview = '', result] = printed(print, false, 4).split('\r\u001B[3A\u001B[J');
  assert.deepEqual([stripVTControlCharacters(preview), result], ['one\ntwo\n…\n', 'final\n']);
  assert.equal(printed(print, true, 4), '1\n');
});

test('a log gets the last line of progress, even if no other follows it', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  t.mock.method(performance, 'now', () => Date.now());
  const log = new PassThrough({ encoding: 'utf8' }) as unknown as NodeJS.WriteStream;
  const printer = createPrinter({ isJson: false, stdout: log, stderr: log });
  printer.progress('begun');
  printer.progress('waiting for a secondary');
  t.mock.timers.tick(5000);
  printer.progress('outdated');
  printer.note('done');
  t.mock.timers.tick(5000);
  assert.equal(log.read(), 'waiting for a secondary\ndone\n');
});

test('a table may have more rows than a call may have arguments', () => {
  const rows = Array.from({ length: 200_000 }, (_, number) => [String(number), 'x']);
  assert.equal(formatTable([{ title: 'n' }, { title: 'v' }], rows)[1], '0       x');
});
