// docs/outages.md: the table of the diagnosis, in the words of the board.

import type { DiagnosisRow } from '../../main/fleet/diagnosis/evidence.ts';
import { DIAGNOSIS_TABLE } from '../../main/fleet/diagnosis/links.ts';
import { START_FAILURES } from '../../main/fleet/diagnosis/start-failures.ts';
import { ENGLISH_ENGINE_TEXTS } from '../../shared/texts/texts.ts';

const textsAt = (start: string): string[] =>
  Object.entries(ENGLISH_ENGINE_TEXTS).flatMap(([key, words]) =>
    key === start || key.startsWith(`${start}.`)
      ? words.replaceAll(/\{[:\w]+\}/g, (place) => (place === '{server}' ? 'X' : '…'))
      : [],
  );

const firstSentence = (words: string): string => words.split(/(?<=\S \S+\.) /, 1)[0]!;

function lineOf([kind, { find, runbooks = [], guide, suspects }]: [string, DiagnosisRow]): string {
  const cure = [
    ...(suspects ? ['suspects'] : []),
    ...(runbooks.length > 0 || !guide ? runbooks : [guide.id]).map((id) => `\`${id}\``),
  ].join(', ');
  const evidence = find ? textsAt(`problem.${kind}.cause`).map(firstSentence).join(' Or: ') : 'every poll';
  return `| ${textsAt(`problem.${kind}.title`)[0]} | ${evidence} | ${cure || 'on the machine'} |`;
}

function tableOf(area: string): string {
  const rows = Object.entries(DIAGNOSIS_TABLE).filter(
    ([kind, { find, cure, suspects, runbooks }]) => kind.startsWith(area) && (find ?? cure ?? suspects ?? runbooks),
  );
  return ['| Cause | Evidence | Cure |', '| --- | --- | --- |', ...rows.map(lineOf)].join('\n');
}

export function outagesPage(): string {
  return `<!-- Made from main/fleet/diagnosis by \`npm run manual\`. -->

# Outages: causes and cures

    marsad fleet

The first problem names the cause. Below it are the steps of its cure, and its effects. A step is a runbook with its parameters filled in, or a
command and its machine. Marsad plans each runbook that can run first, and says if it is not possible now. It repairs nothing by itself.
Where the evidence fits several causes, the board lists these suspects, each with the command that confirms it or rules it out.

After a symptom, Marsad asks up to 24 servers for their own views, settings, clients and logs, as far as its user may read them. A cause must show
twice, two seconds apart. In a split brain, backups and changes are refused.

## Redis

${tableOf('redis.')}

## MongoDB

${tableOf('mongo.')}

## A server that does not start

    marsad fleet --log /var/log/mongodb/mongod.log

This names the cause and its cure, and exits with 8 if it finds one: ${Object.keys(START_FAILURES)
    .map((name) => `\`${name}\``)
    .join(', ')}.
`;
}
