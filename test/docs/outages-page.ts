// docs/outages.md: what the board says in the recorded outages.

import { START_FAILURES } from '../../main/fleet/diagnosis/start-failures.ts';
import type { Problem } from '../../shared/model/health.ts';
import { cureStepsOf } from '../../shared/views/cures.ts';
import { translateEngineText } from '../../shared/texts/say-server.ts';
import { groupProblemsByCause } from '../../shared/texts/problem-order.ts';
import { withFleetProblems } from '../../main/fleet/state.ts';
import { wellBackups } from '../fixtures/fleet-problems.ts';
import { loadRecordings } from '../prove/outages/recordings.ts';

/** The lab's ports mean nothing to a reader. */
function withServerNames(words: string): string {
  const addresses = [...new Set(words.match(/127\.0\.0\.1:\d+/g))];
  return words
    .replaceAll(/127\.0\.0\.1:\d+/g, (address) => `server${addresses.indexOf(address) + 1}`)
    .replaceAll('|', '\\|');
}

function lineOf(problem: Problem): string {
  const [step] = cureStepsOf(problem);
  const first = step
    ? translateEngineText(step.text) + (step.runbook ? ` (\`${step.runbook.id}\`)` : '')
    : 'None is offered.';
  const cells = withServerNames(
    [translateEngineText(problem.title), translateEngineText(problem.cause), first].join('\t'),
  );
  return `| ${cells.replaceAll('\t', ' | ')} |`;
}

/** The first problem of each recorded outage, once for each variant. */
function tableOf(area: string): string {
  const problems = [...loadRecordings().values()].flatMap(({ state, look }) => {
    const groups = groupProblemsByCause(withFleetProblems(state, wellBackups, look).problems);
    return groups.find(({ problem }) => problem.area === area)?.problem ?? [];
  });
  const distinct = new Map(problems.map((problem) => [`${problem.kind} ${problem.variant}`, problem]));
  const lines = [...distinct.values()].toSorted((a, b) => a.rank! - b.rank!).map(lineOf);
  return ['| Problem | Evidence | First step |', '| --- | --- | --- |', ...lines].join('\n');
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

## Symptoms without a known cause

The board also reports these, with the commands and clients that it finds, and says that it does not know the cause. The counters must show a
symptom for about four seconds. Servers with the same symptom are one problem. From 200 Redis nodes on, only the sizes of shards are compared.
Stalls, and clients that are dropped only now and then, take longer to show, so only a running console finds them.

| Symptom | Redis | MongoDB |
| --- | --- | --- |
| Clients fail | A tenth of a command's calls fail, a tenth of all calls get MOVED, or clients are dropped for their buffers (if INFO counts them; 7.0 does not). | Reads keep failing, a tenth of another command's calls fail, or writes go to a secondary. |
| Clients wait or retry | Most transactions with WATCH change nothing, the queues have lost all workers, or 5 of 16 polls wait 250 ms. | |
| Work far exceeds results | A slow command takes a tenth of the time, replies average 256 kB, or flushes repeat. | Queries examine 100 documents for each result, operations average 100 ms, or writes keep conflicting. |
| Clients waste connections | Clients keep reconnecting, or open connections keep growing. | The same, or open cursors keep growing. |
| One shard is far above the others | It has three times the keys, memory or commands of any other. | |

## Servers outside the topology

Marsad remembers the servers of a connection across restarts. One that has left the topology is asked for another day, and is a problem while it
responds, unless a runbook removed it. A former Redis primary stays on the board until it follows the new one. If it is gone for good, press
**Forget this server**, or run the \`marsad fleet --dismiss\` command that the board prints.

## Deleted or overwritten data

With continuous backup, a flush, a drop or a bulk change is a problem for 30 minutes, or until it is [reverted](revert.md) or dismissed. It changes no
exit code. It raises an alert only if you switch that on in the notification settings (\`alerts.dataLoss\`).

## Redis

The examples in both tables were recorded on real servers.

${tableOf('redis')}

## MongoDB

${tableOf('mongo')}

## A server that does not start

    marsad fleet --log /var/log/mongodb/mongod.log

This names the cause and its cure, and exits with 8 if it finds one: ${Object.keys(START_FAILURES)
    .map((name) => `\`${name}\``)
    .join(', ')}.
`;
}
