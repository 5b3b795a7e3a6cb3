// `marsad approval`: asks a second person for a plan, or approves one. A request travels through the store, or as a file.

import type { Command } from 'commander';
import type { ApprovalKey, ApprovalRequestDetails, OpenApprovalRequest } from '../../../shared/contract/approvals.ts';
import { EXIT } from '../../terminal/exit-codes.ts';
import { planRunbookFromArgs } from '../runbooks/plan-command.ts';
import { formatPlanLines, planView } from '../runbooks/plan-view.ts';
import { styleTerminalText, writeExportedDocument } from '../../terminal/printer.ts';
import { readPassphrase } from '../../terminal/passwords.ts';
import { escapeMessageForTerminal } from '../../terminal/printable.ts';
import { catchUpWithTeam } from '../../terminal/team.ts';
import { findProfile } from '../../terminal/choose-profile.ts';
import { requireNoMissingArguments } from '../../terminal/confirm-target.ts';
import { fileExists } from '../../kit/files/missing.ts';
import { marsadCommand } from '../../../shared/writers/marsad-command.ts';
import {
  addCommonCliOptions,
  awaitStreamState,
  runWithApp,
  type AppSession,
  type CommonCliOptions,
} from '../../terminal/session.ts';
import { appError } from '../../kit/app-error.ts';
import { spokenLanguage, terminalWords } from '../../terminal/words.ts';
import { addWorkerLocationOptions, runLocallyOrOnWorker } from '../workers/where.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };
import { describeKeystoreUnavailable } from '../../../shared/texts/say-server.ts';
import { readArgumentText } from '../../kit/files/user-file.ts';
import { parseNumberInUnit } from '../../../shared/input/numbers.ts';

const t = terminalWords(en, ar);

interface KeyOptions extends CommonCliOptions {
  readonly passphraseFile?: string;
  readonly replace?: boolean;
}
interface FileOptions extends CommonCliOptions {
  readonly out?: string;
  readonly reason?: string;
  readonly hours?: string;
  readonly passphraseFile?: string;
}

const approvalJson = (): string => `
JSON (--json):
  key, create-key: publicKey, fingerprint, place ("keystore" | "file" | null), file, keystore: {available, reason}
  request, sign: file (${t('json.file')}), id (${t('json.id')})
  list: []: id, profileId, requester, machine, reason, createdMs, runbookId, planHash, title, approvedBy
  show: requestId, profileName, requester, reason, createdMs, problems[]: {text, blocks}, plan (${t('json.plan')})`;

export function registerApproval(program: Command): void {
  const approval = program
    .command('approval')
    .description(t('help.approval'))
    .addHelpText('after', `\n${t('help.approval.more')}\n${approvalJson()}`);

  addCommonCliOptions(approval.command('key'))
    .description(t('help.approval.key'))
    .action((options: CommonCliOptions) =>
      runWithApp(options, async ({ app, printer, signal }) => {
        const key = await app.call('approvals.key', {}, { signal });
        printer.result(key, () => keyLines(key));
      }),
    );
  withPassphrase(addCommonCliOptions(approval.command('create-key')))
    .description(t('help.approval.create-key'))
    .option('--replace', t('help.approval.create-key.replace'))
    .action((options: KeyOptions) => runWithApp(options, (session) => createKey(session, options)));
  addWorkerLocationOptions(approval.command('request <runbook> [parameters...]'))
    .description(t('help.approval.request'))
    .option('--out <file>', t('help.approval.request.out'))
    .option('--reason <text>', t('help.approval.request.reason'))
    .action((runbook: string, parameters: readonly string[], options: FileOptions) =>
      runLocallyOrOnWorker(options, (session) => request(session, runbook, parameters, options)),
    );
  addCommonCliOptions(approval.command('list'))
    .description(t('help.approval.list'))
    .action((options: CommonCliOptions) => runWithApp(options, list));
  addWorkerLocationOptions(approval.command('withdraw <id>'))
    .description(t('help.approval.withdraw'))
    .action((id: string, options: CommonCliOptions) =>
      runLocallyOrOnWorker(options, async ({ app, printer, signal }) => {
        await app.call('approvals.withdraw', { id }, { signal });
        printer.result({ id }, () => [t('withdrawn', { id })]);
      }),
    );
  addCommonCliOptions(approval.command('show <request>'))
    .description(t('help.approval.show'))
    .action((named: string, options: CommonCliOptions) =>
      runWithApp(options, async (session) => {
        const { app, printer, signal } = session;
        const { text: request, posted } = await read(session, named);
        const seen = await app.call('approvals.inspect', { request }, { signal });
        const problems = seen.problems.map(({ text, ...problem }) => ({ ...problem, text: text.en }));
        const view = { ...seen, plan: planView(seen.plan, seen), problems, texts: undefined };
        printer.result(view, () => requestLines(seen, posted));
        return seen.problems.some(({ blocks }) => blocks) ? EXIT.blocked : EXIT.done;
      }),
    );
  withPassphrase(addCommonCliOptions(approval.command('sign <request>')))
    .usage('--reason <text> [options] <request>')
    .description(t('help.approval.sign'))
    .option('--out <file>', t('help.approval.sign.out'))
    .requiredOption('--reason <text>', t('help.approval.sign.reason'))
    .option('--hours <n>', t('help.approval.sign.hours'), '8')
    .action((named: string, options: FileOptions) => runWithApp(options, (session) => sign(session, named, options)));
}

function withPassphrase(command: Command): Command {
  return command.option('--passphrase-file <file>', t('help.approval.sign.passphrase-file'));
}

async function createKey(
  { app, printer, signal }: AppSession,
  { passphraseFile, replace = false }: KeyOptions,
): Promise<void> {
  const { keystore, publicKey } = await app.call('approvals.key', {}, { signal });
  if (publicKey !== null && !replace) throw appError('conflict', 'approvals.key-already');
  if (!keystore.available)
    printer.note(t('keyToFile', { reason: describeKeystoreUnavailable(keystore.reason)[spokenLanguage()] }));
  const passphrase = keystore.available ? null : await readPassphrase({ file: passphraseFile, signal, isNew: true });
  const key = await app.call('approvals.createKey', { passphrase, replace }, { signal });
  printer.result(key, () => keyLines(key));
}

async function request(
  session: AppSession,
  runbookId: string,
  words: readonly string[],
  { out, reason = '' }: FileOptions,
): Promise<void> {
  const { app, printer, signal } = session;
  const { plan, view } = await planRunbookFromArgs(session, runbookId, words);
  const { profileId, parameters, from, hash: planHash } = plan;
  const choice = { profileId, runbookId, parameters: { ...parameters }, from, planHash, reason };
  if (out === undefined) {
    const { id } = await app.call('approvals.send', choice, { signal });
    await catchUpWithTeam(session);
    return printer.result({ file: null, id }, () => [...formatPlanLines(view), '', t('requestSent', { id })]);
  }
  const path = await writeExportedDocument(out, await app.call('approvals.request', choice, { signal }));
  printer.result({ file: path, id: null }, () => [
    ...formatPlanLines(view),
    '',
    t('requestWritten', { file: path, target: plan.target }),
  ]);
}

async function list(session: AppSession): Promise<void> {
  const only = session.options.profile === undefined ? undefined : (await findProfile(session)).profile.id;
  const open = (await readOpenRequests(session)).filter(({ profileId }) => profileId === (only ?? profileId));
  const view = open.map(({ console, title, approval, ...request }) => ({
    ...request,
    machine: console?.machine ?? null,
    title: title.en,
    approvedBy: approval?.approvedBy ?? null,
  }));
  const lines = ({ id, title, requester, console, createdMs, profileId, reason, approval }: OpenApprovalRequest) => [
    styleTerminalText('bold', `${id}  ${escapeMessageForTerminal(title[spokenLanguage()].replaceAll('\n', ' '))}`),
    `  ${t('asks', { requester: personOf(requester, console), at: createdMs, profile: profileId, reason: reason || t('noReason') })}`,
    `  ${approval ? t('approvedBy', { name: approval.approvedBy }) : marsadCommand('approval show', [id], { profile: profileId })}`,
  ];
  session.printer.result(view, () => (open.length === 0 ? [t('noRequests')] : open.flatMap(lines)));
}

async function readOpenRequests(session: AppSession): Promise<readonly OpenApprovalRequest[]> {
  await catchUpWithTeam(session);
  const { requests } = await awaitStreamState(session, 'approvals.watch', {});
  return Object.values(requests).sort((a, b) => a.createdMs - b.createdMs);
}

async function sign(session: AppSession, named: string, options: FileOptions): Promise<void> {
  const { app, printer, signal } = session;
  const { text, posted } = await read(session, named);
  if (!posted && options.out === undefined) requireNoMissingArguments('approval sign', ['--out <file>']);
  const hours = parseNumberInUnit('h', options.hours ?? '') ?? 0;
  if (!(hours > 0 && hours <= 720)) throw appError('bad_request', 'approvals.hours-takes-number-up-720');
  const seen = await app.call('approvals.inspect', { request: text }, { signal });
  for (const line of requestLines(seen, posted)) printer.note(line);
  const key = await app.call('approvals.key', {}, { signal });
  const passphrase = key.place === 'file' ? await readPassphrase({ file: options.passphraseFile, signal }) : null;
  const input = { request: text, hours, reason: options.reason ?? '', passphrase };
  const { isSent, ...approval } = await app.call('approvals.sign', input, { signal });
  const file = options.out === undefined ? null : await writeExportedDocument(options.out, approval);
  if (isSent) await catchUpWithTeam(session);
  else if (file === null) throw appError('not_found', 'approvals.no-open-request', { id: named });
  const values = { file: file ?? '', requester: seen.requester, hours };
  printer.result({ file, id: posted?.id ?? null }, () => [
    t(file === null ? 'approvalSent' : 'approvalWritten', values),
  ]);
}

function personOf(requester: string, console: OpenApprovalRequest['console'] | undefined): string {
  return console ? `${requester} (${console.machine})` : requester;
}

function requestLines(seen: ApprovalRequestDetails, posted: OpenApprovalRequest | undefined): string[] {
  const { plan, profileName, requester, reason, createdMs, problems } = seen;
  return [
    t('asks', {
      requester: personOf(requester, posted?.console),
      at: createdMs,
      profile: profileName,
      reason: reason || t('noReason'),
    }),
    '',
    ...formatPlanLines(planView(plan, seen)),
    ...problems.map(({ text, blocks }) => styleTerminalText(blocks ? 'red' : 'yellow', text[spokenLanguage()])),
  ];
}

function keyLines({ publicKey, fingerprint, place, file, keystore }: ApprovalKey): string[] {
  if (publicKey === null)
    return [
      t('noKey'),
      ...(keystore.available ? [] : [describeKeystoreUnavailable(keystore.reason)[spokenLanguage()]]),
    ];
  return [
    publicKey,
    styleTerminalText('dim', t('fingerprint', { fingerprint: fingerprint ?? '' })),
    styleTerminalText('dim', place === 'file' ? t('inFile', { file: file ?? '' }) : t('inKeystore')),
  ];
}

/** `named` is a file, or the id of an open request. */
async function read(
  session: AppSession,
  named: string,
): Promise<{ readonly text: string; readonly posted?: OpenApprovalRequest | undefined }> {
  if (/^[0-9a-f]{16}$/.test(named) && !(await fileExists(named))) {
    const posted = (await readOpenRequests(session)).find(({ id }) => id === named);
    return { posted, text: await session.app.call('approvals.read', { id: named }, { signal: session.signal }) };
  }
  const text = await readArgumentText(named, 'approvalRequest', (code) =>
    appError('bad_request', 'approvals.cannot-read-2', { file: named, code }),
  );
  return { text };
}
