// A report as a document: what failed first, each finding with its evidence and its fix.

import { adviceFromId, blanksOf } from '../../../../shared/advice/advice.ts';
import type { Profile } from '../../../../shared/model/profile.ts';
import {
  countFindingsByState,
  groupSecurityFindings,
  type SecurityFinding,
  type SecurityReport,
} from '../../../../shared/model/readiness/security.ts';
import type { ExportedDocument } from '../../../../shared/model/run.ts';
import { say, wordingsOf, type Language } from '../../../../shared/text.ts';
import * as md from '../../../../shared/writers/markdown.ts';
import { offeredCommand } from '../../../terminal/parameters.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const w = wordingsOf(en, ar);

export async function renderSecurityReport(
  { id, name }: Profile,
  report: SecurityReport,
  format: 'markdown' | 'pdf',
  language: Language,
): Promise<ExportedDocument> {
  const t = (...text: Parameters<typeof w>): string => w(...text)[language];
  const { atMs, findings, limits } = report;
  const sections = (['failed', 'unknown', 'passed'] as const).map((state) => {
    const groups = groupSecurityFindings(findings.filter((finding) => finding.state === state));
    return md.section(2, t(`state.${state}`), ...groups.flatMap((group) => blocksOf(group, language)));
  });
  const markdown = md.renderMarkdown([
    md.heading(1, t('document.title', { name })),
    md.paragraph(t('summary', { atMs, ...countFindingsByState(findings) })),
    ...overviewOf(findings, language),
    ...sections,
    md.section(2, t('limits'), md.list(limits.map((limit) => limit[language]))),
  ]);
  const file = `security-${id}-${new Date(atMs).toISOString().slice(0, 10)}`;
  if (format === 'markdown')
    return { fileName: `${file}.md`, mediaType: 'text/markdown', encoding: 'utf8', content: markdown };
  const { pdfOfMarkdown } = await import('../../../kit/documents/pdf-of-markdown.ts');
  const pdf = await pdfOfMarkdown(markdown, {
    title: w('document.title', { name })[language],
    language,
    createdMs: atMs,
  });
  return { fileName: `${file}.pdf`, mediaType: 'application/pdf', encoding: 'base64', content: pdf.toString('base64') };
}

/** For a reader who stops after the first page. */
function overviewOf(findings: readonly SecurityFinding[], language: Language): readonly md.Block[] {
  const groups = groupSecurityFindings(findings.filter(({ state }) => state === 'failed'));
  if (groups.length === 0) return [];
  const t = (key: Parameters<typeof w>[0]): string => w(key)[language];
  const rows = groups.map((group) => {
    const { kind, title, severity, says } = group[0]!;
    const found = [md.strong(`${t(`kind.${kind}`)}: ${title[language]}.`), ' ', says[0]?.[language] ?? ''];
    return [t(`severity.${severity}`), found, String(group.length)];
  });
  const head = [t('overview.severity'), t('overview.found'), t('overview.times')];
  return [md.heading(2, t('overview')), md.paragraph(t('overview.count')), md.table(head, rows)];
}

function blocksOf(group: readonly SecurityFinding[], language: Language): readonly md.Block[] {
  const { kind, title, state, severity, says, fix } = group[0]!;
  const rank = state === 'failed' ? ` (${w(`severity.${severity}`)[language]})` : '';
  const evidence = group.flatMap(({ target, atMs, evidence: all }) => [
    `# ${target}, ${say({}, { key: 'value.time', values: { value: atMs } })}`,
    ...all.flatMap(({ sent, got }) => [`> ${sent}`, `< ${got}`]),
  ]);
  return [
    md.heading(3, `${w(`kind.${kind}`)[language]}: ${title[language]}${rank}`),
    ...says.map((line) => md.paragraph(line[language])),
    md.codeBlock(evidence),
    ...(fix === null ? [] : [md.paragraph([md.strong(w('fix')[language]), ' ', fix.says[language]])]),
    md.codeBlock([
      ...(fix?.lines?.split('\n') ?? []),
      ...(fix?.runbook ? [offeredCommand(adviceFromId(fix.runbook))] : []),
    ]),
    ...(fix?.runbook ? blanksOf(adviceFromId(fix.runbook)) : []).map((words) => md.paragraph(words[language])),
  ];
}
