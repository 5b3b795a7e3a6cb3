// docs/outages.md: what the board says in the recorded outages.

import { START_FAILURES } from '../../main/fleet/diagnosis/start-failures.ts';
import type { Problem } from '../../shared/model/health.ts';
import { cureStepsOf } from '../../shared/views/cures.ts';
import { translateEngineText } from '../../shared/texts/say-server.ts';
import { groupProblemsByCause } from '../../shared/texts/problem-order.ts';
import { withFleetProblems } from '../../main/fleet/state.ts';
import { wellBackups } from '../fixtures/fleet-problems.ts';
import { loadRecordings } from '../prove/outages/recordings.ts';

/** The first problem of each recorded outage, once for each variant. */
function problemsOf(area: string): readonly Problem[] {
  const problems = [...loadRecordings().values()].flatMap(({ state, look }) => {
    const groups = groupProblemsByCause(withFleetProblems(state, wellBackups, look).problems);
    return groups.find(({ problem }) => problem.area === area)?.problem ?? [];
  });
  const distinct = new Map(problems.map((problem) => [`${problem.kind} ${problem.variant}`, problem]));
  return [...distinct.values()].toSorted((a, b) => a.rank! - b.rank!);
}

/** Variants whose titles differ only in their addresses share a line. The Overview gives the evidence and the steps. */
function listOf(problems: readonly Problem[]): string {
  const groups = Map.groupBy(problems, ({ title }) => translateEngineText(title).replaceAll(/[\d.]+:\d+/g, ''));
  const lines = [...groups.values()].map((variants) => {
    const ids = new Set(variants.flatMap(cureStepsOf).flatMap(({ runbook }) => runbook?.id ?? []));
    const runbooks = [...ids].map((id) => `\`${id}\``).join(', ');
    return `- ${translateEngineText(variants[0]!.title)}${runbooks && ` (${runbooks})`}`;
  });
  return lines.join('\n');
}

export function outagesPage(): string {
  return `<!-- Made from main/fleet/diagnosis by \`npm run manual\`. -->

# Outages: causes and cures

    marsad fleet

The first problem names the cause, with its evidence and the steps of [its cure](cures.md).

A step is a runbook with its parameters filled in, or a command and its machine. Marsad repairs nothing by itself. Where the evidence fits several
causes, it lists each with the command that confirms it or rules it out.

To find a cause, Marsad asks up to 24 servers for their views, settings, clients and logs. In a split brain, backups and changes are refused.

## Known causes

These examples were recorded on real servers, which all ran on one machine. Each names the runbooks that its cure offers, if any.

### Redis

${listOf(problemsOf('redis'))}

### MongoDB

${listOf(problemsOf('mongo'))}

## Symptoms without a known cause

The Overview also reports these, with the commands and clients that it finds, and says where it does not know the cause. A symptom must show for
about four seconds, or recur three times. Servers with the same symptom are one problem.

| Symptom | Redis | MongoDB |
| --- | --- | --- |
| Clients fail | 1 % of a command's calls fail, a tenth of all calls get MOVED, or clients are dropped for their buffers or by a \`timeout\` below 60 s. | Reads keep failing, 1 % of a write command's calls fail, or writes go to a secondary. |
| Scripts or jobs fail | A tenth of the script calls return an error code of their own, or CLIENT KILL keeps closing connections (Redis 7 and later). | A cursor times out, and a getMore fails. This shows for 30 minutes. |
| Clients wait | One command keeps appearing in the slow log, forks or fsync pause the server, or MONITOR runs. | An operation has run for 10 s, or one query shape keeps appearing in the log. |
| The server stalls or flaps | Three polls within 45 s wait 1.5 s in all, or primaries restart or change three times in two minutes. | The same. |
| Clients retry | Most transactions with WATCH change nothing, or a tenth of all SET calls set nothing. | |
| Work piles up | A list or a consumer group's backlog has 100 entries and grows, all workers are gone, or memory is full within 15 minutes. | |
| Messages or writes are lost | A subscriber falls behind, all subscribers are gone, or clients write to a writable replica. | |
| Work far exceeds results | A slow command takes a tenth of the time, replies average 256 kB, or flushes repeat. | Queries examine 100 documents for each result, operations average 100 ms, or writes keep conflicting. |
| Clients waste connections | Clients keep reconnecting, or open connections keep growing. | The same, or open cursors keep growing. |
| One shard is far above the others | It has three times the keys, memory or commands of any other. | |

These checks have limits:

- Servers keep no times of stalls, closed connections and Redis errors. Where these come only now and then, \`marsad fleet\` may miss them, unless a console
  with the same data folder is running. \`marsad fleet --watch\` finds them.
- Redis counts an aborted EXEC and a WAIT that times out as successes. So other writes hide WATCH contention, and of a WAIT timeout the Overview shows
  only a lagging or lost replica. Check these replies in the application.
- Timed-out cursors show only against an earlier reading of the last hour, and only on the primary. MongoDB does not count those that end with their session.
- Writes that a Redis failover loses show only if a console polled the old primary twice after its successor had stopped receiving them.
- Queues are measured only while additions outrun the workers, among about 20,000 keys in each of four databases.
- From 200 Redis nodes on, 40 nodes are judged in each poll. Stalls, queues and deleted keys are not checked, and the Overview says so.

## Servers outside the topology

Marsad remembers the servers of a connection across restarts. One that has left the topology is asked for another day, and is a problem while it
responds, unless a runbook removed it. A former Redis primary stays on the Overview until it follows the new one. If it is gone for good, press
**Forget this server**, or run the \`marsad fleet --dismiss\` command that the Overview prints.

## Deleted or overwritten data

The Overview reports an accident only if data that existed is gone or replaced. It is a problem for 30 minutes, or until it is restored,
[reverted](revert.md) or dismissed. It changes no exit code, and raises an alert unless you switch that off in the notification settings (\`alerts.dataLoss\`).
The changes of Marsad's own runs are no accidents, and neither are the keys that expire later because of them.

A flush, a drop, and a bulk update or delete in MongoDB show a loss by themselves. Single writes to documents that were inserted within the last 15 seconds
do not count. Deletes in a collection with a TTL index stay on the timeline, because the oplog does not tell them from those of the index.

For a burst in Redis, Marsad looks up a sample of at most 256 keys in the backup and the saved stream:

| The sampled key | Verdict |
| --- | --- |
| was new, had expired, or kept its value | No loss. |
| had a TTL, and got a new value with a TTL | No loss, unless all keys got the same value. |
| changed while a queue of the same prefix took or removed its id | No loss. |
| had a TTL, and was deleted or made to expire earlier | Unknown, unless its name says that it is a session. It stays on the timeline. |
| was deleted, replaced or given a TTL in any other way | A loss. |

A burst is an accident if it lost most of its keys, or 200 more than twice the applications' usual writes. The look-up reads the whole Redis backup in the
background, and only for bursts of the last 30 minutes. \`marsad fleet\` waits 25 seconds at most, and then says how many are not checked yet (\`unreadEvents\`).

Without continuous backup, Marsad compares the primaries' counters with its last reading, which may be that of another command
within the last hour. It leaves out what happened while one of its runs changed the servers.

| Database | What the counters show |
| --- | --- |
| Redis | A flush; a third of the keys, and at least 1,000, deleted; a tenth of the keys lost in a restart or failover; writes beyond the replication offset at which a new primary took over. |
| MongoDB | A drop; 1,000 documents deleted or updated in bulk, or deleted by TTL. A job that the server has often run before is left out. |

## A server that does not start

    marsad fleet --log /var/log/mongodb/mongod.log

This names the cause and its cure, and ends with exit code 8 if it finds one: ${Object.keys(START_FAILURES)
    .map((name) => `\`${name}\``)
    .join(', ')}.
`;
}
