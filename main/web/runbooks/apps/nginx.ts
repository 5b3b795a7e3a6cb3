// Changes which application servers nginx sends requests to. It edits one word of the upstream file, lets nginx test it, and reloads.
// Where nginx refuses, the file is put back. Nothing here runs while planning: the command of a profile could be any program.

import { createHash } from 'node:crypto';
import type { AppInstance, AppServersConfig, NginxTarget } from '../../../../shared/model/apps/app-tier.ts';
import type { PlannedCommand } from '../../../../shared/model/run.ts';
import {
  isDrainedInUpstreamFile,
  readNginxUpstreamFile,
  NGINX_UPSTREAM_ENCODING,
  withUpstreamDrained,
} from '../../../fleet/areas/apps/upstream-file.ts';
import { appError } from '../../../kit/app-error.ts';
import { quoteShellCommand } from '../../../../shared/writers/shell-words.ts';
import { writeAtomically } from '../../../kit/platform/files.ts';
import { requireAppServers } from '../../../runbooks/readings/app-servers.ts';
import { localCommandFailure, runLocalCommand, commandOutputTail } from '../../../runbooks/engine/local-command.ts';
import type { RunbookContext } from '../../../runbooks/engine/runbook.ts';
import { NEVER_ABORTED_SIGNAL } from '../../../runbooks/engine/step-context.ts';

/** As it was when the plan was confirmed. */
export type NginxAppTier = AppServersConfig & { readonly nginx: NginxTarget };
export type NginxUpstreamServer = AppInstance & { readonly upstream: string };

const [TEST, RELOAD] = [['-t'], ['-s', 'reload']] as const;

export function requireNginxAppTier(context: RunbookContext): NginxAppTier {
  const apps = requireAppServers(context);
  if (apps.nginx === undefined) throw appError('bad_request', 'apps.no-nginx');
  return { ...apps, nginx: apps.nginx };
}

export function findUpstreamServer({ instances }: NginxAppTier, name: string): NginxUpstreamServer {
  const found = instances.find((instance) => instance.name === name);
  const names = instances.map((instance) => instance.name).join(', ');
  if (found === undefined) throw appError('not_found', 'apps.no-such-server', { name, names });
  if (found.upstream === undefined) throw appError('bad_request', 'apps.no-upstream', { name });
  return { ...found, upstream: found.upstream };
}

/** By the file, because two profiles may name one nginx. Two runs at once could each drain the last server but one. */
export function nginxLocks({ tier }: { readonly tier: NginxAppTier }): readonly string[] {
  return [`nginx.${createHash('sha256').update(tier.nginx.upstreamFile).digest('hex').slice(0, 12)}`];
}

export function requireLocalCommandsAllowed({ profile }: RunbookContext): void {
  if (profile.localCommands !== true) throw appError('denied', 'apps.no-commands', { name: profile.name });
}

/** What the file says. Throws where it has no line for the server. */
export async function isUpstreamDrained(
  { nginx: { upstreamFile: file } }: NginxAppTier,
  { upstream }: NginxUpstreamServer,
): Promise<boolean> {
  const found = isDrainedInUpstreamFile(await readNginxUpstreamFile(file), upstream);
  if (found === null) throw appError('not_found', 'apps.no-line', { file, upstream });
  return found;
}

export function nginxDrainCommands(
  { nginx }: NginxAppTier,
  { upstream }: NginxUpstreamServer,
  drained: boolean,
): readonly PlannedCommand[] {
  return [
    { where: nginx.upstreamFile, command: `server ${upstream} …${drained ? ' down' : ''};` },
    ...[TEST, RELOAD].map((words) => ({ where: 'nginx', command: quoteShellCommand([...nginx.command, ...words]) })),
  ];
}

/** Safe to repeat. It reloads even where the file is right already: a console may have died between the two. */
export async function setUpstreamDrained(
  context: RunbookContext,
  tier: NginxAppTier,
  app: NginxUpstreamServer,
  drained: boolean,
): Promise<void> {
  await editNginxUpstreams(context, tier, (before) => {
    if (isDrainedInUpstreamFile(before, app.upstream) !== null)
      return withUpstreamDrained(before, app.upstream, drained);
    throw appError('not_found', 'apps.no-line', { file: tier.nginx.upstreamFile, upstream: app.upstream });
  });
}

export async function editNginxUpstreams(
  context: RunbookContext,
  tier: NginxAppTier,
  change: (content: string) => string,
): Promise<void> {
  requireLocalCommandsAllowed(context);
  context.assertMayChange();
  const file = tier.nginx.upstreamFile;
  const before = await readNginxUpstreamFile(file);
  const after = change(before);
  if (after !== before) await writeNginxFile(file, after);
  try {
    await reloadNginx(tier.nginx);
  } catch (error) {
    if (after !== before) await writeNginxFile(file, before);
    throw error;
  }
}

export async function reloadNginx(nginx: NginxTarget): Promise<void> {
  await runNginx(nginx, TEST);
  await runNginx(nginx, RELOAD);
}

/** Whole or not at all, with the owner and the mode that it had. */
export async function writeNginxFile(file: string, content: string): Promise<void> {
  await writeAtomically(file, Buffer.from(content, NGINX_UPSTREAM_ENCODING)).catch((error: NodeJS.ErrnoException) => {
    throw appError('denied', 'apps.file-unwritten', { file, reason: error.code });
  });
}

async function runNginx({ command: program }: NginxTarget, words: readonly string[]): Promise<void> {
  const command = { argv: [...program, ...words], exit: 0, contains: null, timeoutMs: 30_000, cwd: null };
  const result = await runLocalCommand(command, NEVER_ABORTED_SIGNAL);
  const fault = localCommandFailure(command, result);
  if (fault === null) return;
  const said = { command: quoteShellCommand(command.argv), fault, output: commandOutputTail(result) };
  throw appError('blocked', 'apps.nginx-refused', said);
}
