// `marsad fleet --log`: why a server does not start. It needs no connection.

import type { Language } from '../../../../shared/text.ts';
import { translateEngineText } from '../../../../shared/texts/say-server.ts';
import { engineText } from '../../../../shared/texts/texts.ts';
import { appError } from '../../../kit/app-error.ts';
import { openRegularFile } from '../../../kit/files/plain-file.ts';
import { EXIT, type ExitCode } from '../../../terminal/exit-codes.ts';
import { escapeForTerminal } from '../../../terminal/printable.ts';
import { styleTerminalText } from '../../../terminal/printer.ts';
import type { AppSession } from '../../../terminal/session.ts';
import { spokenLanguage } from '../../../terminal/words.ts';

/** A log may have gigabytes, and only its last start counts. */
const TAIL_BYTES = 1024 * 1024;

export async function explainStartLog({ printer }: AppSession, path: string): Promise<ExitCode> {
  const { findStartFailure } = await import('../../../fleet/diagnosis/start-failures.ts');
  const failure = findStartFailure(await readTail(path));
  const sentences = [
    engineText(failure ? `exit.${failure.name}` : 'diagnosis.log-unknown'),
    ...(failure?.isRedis ? [engineText('diagnosis.log-fail-over-first')] : []),
  ];
  const advice = (language: Language): string => sentences.map((each) => translateEngineText(each, language)).join(' ');
  printer.result({ cause: failure?.name ?? null, line: failure?.line ?? null, advice: advice('en') }, () => [
    advice(spokenLanguage()),
    ...(failure ? [styleTerminalText('dim', escapeForTerminal(failure.line))] : []),
  ]);
  return failure ? EXIT.critical : EXIT.done;
}

async function readTail(path: string): Promise<string> {
  await using file = await openRegularFile(path, { mayBeLink: true }).catch((cause: unknown) => {
    throw appError('not_found', 'fleet.log-unreadable', { path }, { cause });
  });
  const { size } = await file.stat();
  const { buffer, bytesRead } = await file.read(
    Buffer.alloc(TAIL_BYTES),
    0,
    TAIL_BYTES,
    Math.max(0, size - TAIL_BYTES),
  );
  // PowerShell writes UTF-16 where output is redirected, and the lines that matter are ASCII.
  return buffer.toString('utf8', 0, bytesRead).replaceAll('\0', '');
}
