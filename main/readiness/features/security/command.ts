// `marsad security`: probes the connection's databases and site, and says what failed, with the evidence and the fix.

import { adviceFromId } from '../../../../shared/advice/advice.ts';
import { extname } from 'node:path';
import { Option, type Command } from 'commander';
import type { SecurityFinding, SecurityReport, SecuritySeverity } from '../../../../shared/model/readiness/security.ts';
import { bidiIsolate } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import { connectProfile, findProfile } from '../../../terminal/choose-profile.ts';
import type { TerminalRenderer } from '../../../terminal/draw.ts';
import { EXIT, type ExitCode } from '../../../terminal/exit-codes.ts';
import { jsonOutputFields } from '../../../terminal/json-shape.ts';
import { escapeForTerminal } from '../../../terminal/printable.ts';
import { styleTerminalText, writeExportedDocument } from '../../../terminal/printer.ts';
import type { AppSession } from '../../../terminal/session.ts';
import { addView, type ViewCommandOptions } from '../../../terminal/view-command.ts';
import { spokenLanguage, terminalWords } from '../../../terminal/words.ts';
import { adviceLines } from '../../../terminal/advice.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

interface SecurityOptions extends ViewCommandOptions {
  readonly only?: 'databases' | 'site';
  readonly needsLogin?: readonly string[];
  readonly burst?: string | true;
  readonly failOn: SecuritySeverity;
  readonly last?: true;
  readonly all?: true;
  readonly output?: string;
}

export function registerSecurity(program: Command): void {
  addView(program, {
    name: 'security',
    description: t('help.security'),
    help: t('help.security.more'),
    json: {
      ...jsonOutputFields('atMs', 'listDate', 'file'),
      counts: jsonOutputFields('failed', 'unknown', 'passed'),
      findings: [
        {
          ...jsonOutputFields('probe', 'title', 'target', 'atMs', 'says'),
          kind: 'redis, mongo, site',
          state: 'failed, unknown, passed',
          severity: 'critical, high, medium, low',
          evidence: [jsonOutputFields('sent', 'got')],
          fix: { ...jsonOutputFields('says', 'lines'), runbook: jsonOutputFields('id', 'parameters') },
        },
      ],
      limits: '',
    },
    read,
    lines: ({ lines }, draw) => lines(draw),
    exitCode: ({ exitCode }) => exitCode,
  })
    .addOption(new Option('--only <part>', t('help.only')).choices(['databases', 'site']))
    .option('--needs-login <paths...>', t('help.needs-login'))
    .option('--burst [path]', t('help.burst'))
    .addOption(
      new Option('--fail-on <severity>', t('help.fail-on'))
        .choices(['critical', 'high', 'medium', 'low'])
        .default('high'),
    )
    .addOption(new Option('--last', t('help.last')).conflicts(['only', 'burst', 'needsLogin']))
    .option('--all', t('help.all'))
    .option('--output <file>', t('help.output'));
}

async function read(session: AppSession, options: SecurityOptions) {
  const { app, signal } = session;
  const { only, needsLogin, burst, failOn, last, all, output } = options;
  if (output !== undefined && !['.md', '.pdf'].includes(extname(output)))
    throw appError('bad_request', 'reports.format', { output });
  const { countFindingsByState, groupSecurityFindings, isSeverityAtLeast, SitePath } =
    await import('../../../../shared/model/readiness/security.ts');
  for (const [option, paths] of Object.entries({ '--burst': [burst], '--needs-login': needsLogin ?? [] })) {
    const path = paths.find((each) => typeof each === 'string' && !SitePath.safeParse(each).success);
    if (path !== undefined) throw appError('bad_request', 'security.bad-path', { option, path: String(path) });
  }
  // A site is probed without the passwords of the databases.
  const { id: profileId } = (await (last || only === 'site' ? findProfile : connectProfile)(session)).profile;
  const request = {
    profileId,
    ...(only && { only }),
    ...(needsLogin && { loginPaths: [...needsLogin] }),
    ...(burst !== undefined && { burstPath: burst === true ? '/' : burst }),
  };
  const report: SecurityReport | null = last
    ? (await app.call('security.last', { profileId })).report
    : await app.call('security.probe', request, { signal });
  if (report === null) throw appError('not_found', 'security.no-report');
  const wanted = {
    profileId,
    format: extname(output ?? '') === '.pdf' ? 'pdf' : 'markdown',
    language: spokenLanguage(),
  } as const;
  const file =
    output === undefined ? null : await writeExportedDocument(output, await app.call('security.export', wanted));
  const counts = countFindingsByState(report.findings);
  const weighty = countFindingsByState(report.findings.filter(({ severity }) => isSeverityAtLeast(severity, failOn)));
  const exitCode: ExitCode = weighty.failed > 0 ? EXIT.critical : weighty.unknown > 0 ? EXIT.incomplete : EXIT.done;
  const lines = (draw: TerminalRenderer): readonly string[] => [
    ...groupSecurityFindings(report.findings.filter(({ state }) => all || state !== 'passed')).flatMap((group) => {
      const runbook = group[0]!.fix?.runbook;
      return [...linesOf(group, draw), ...(runbook ? adviceLines(draw, adviceFromId(runbook)) : []), ''];
    }),
    ...draw.section(
      t('limits'),
      report.limits.map((limit) => escapeForTerminal(limit[draw.language])),
    ),
    t('summary', { atMs: report.atMs, ...counts }),
    ...(file === null ? [] : [t('written', { file })]),
  ];
  // `--json` turns a single wording into English, and leaves a list of them as it is.
  const findings = report.findings.map((each) => ({ ...each, says: each.says.map((line) => line.en) }));
  return { ...report, findings, limits: report.limits.map((limit) => limit.en), counts, file, exitCode, lines };
}

function linesOf(group: readonly SecurityFinding[], { language }: TerminalRenderer): readonly string[] {
  const { kind, title, state, severity, says, evidence, fix } = group[0]!;
  const word = state === 'failed' ? `${t('state.failed')}, ${t(`severity.${severity}`)}` : t(`state.${state}`);
  const colour =
    state === 'passed'
      ? 'green'
      : state === 'unknown'
        ? 'dim'
        : severity === 'low' || severity === 'medium'
          ? 'yellow'
          : 'red';
  const code = (line: string): string => bidiIsolate(escapeForTerminal(line), language);
  return [
    `${styleTerminalText(colour, word)} · ${t(`kind.${kind}`)}: ${title[language]}`,
    `  ${code(group.map(({ target }) => target).join(', '))}`,
    ...says.map((line) => `  ${escapeForTerminal(line[language])}`),
    ...evidence.map(({ sent, got }) => styleTerminalText('dim', `    ${code(`${sent} → ${got}`)}`)),
    ...(fix === null ? [] : [`  ${t('fix')} ${escapeForTerminal(fix.says[language])}`]),
    ...(fix?.lines?.split('\n') ?? []).map((line) => `    ${code(line)}`),
  ];
}
