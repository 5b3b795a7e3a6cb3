// House rules about single paths: each kind of reading, writing and parsing has one place in the source, which all other code calls.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sources, textOf } from './test/fixtures/source-files.ts';

/** Calls that work where the tests run, and fail elsewhere. */
const UNPORTABLE: readonly (readonly [call: RegExp, files: RegExp, advice: string])[] = [
  [/\bfork\(/, /^electron\//, 'Electron refuses fork() while the runAsNode fuse is off: use spawn()'],
  [/\btimeoutMS:/, /^main\//, 'The MongoDB driver ignores timeoutMS: use maxTimeMS'],
  [
    /truncate(?:Sync)?\(/,
    /^(?!main\/kit\/files\/plain-file)/,
    'Windows refuses it while appending: use truncateRegularFile()',
  ],
  [
    /import \{[^}]*\brename\b[^}]*\} from 'node:fs|from 'write-file-atomic'/,
    /^main\/(?!kit\/platform\/)/,
    'Windows refuses to rename while a file is open: use renamePath() or writeAtomically()',
  ],
  [
    /process\.platform|import \{[^}]*\b(?:platform|type)(?:,| \})[^;]*'node:os'|'(?:win32|darwin)'|['`]\/proc\b|process\.kill\((?:-|process\.pid)/,
    // The launcher is plain JavaScript for Node 20, and cannot load the folder.
    /^(?:shared|main)\/(?!kit\/platform\/|cli\/[\w/-]+\.mjs)/,
    'what differs between systems belongs in main/kit/platform',
  ],
];

test('no call is made that a package or Windows refuses, or that a driver ignores', () => {
  const wrong = UNPORTABLE.flatMap(([call, where, advice]) =>
    sources.filter((file) => where.test(file) && call.test(textOf(file))).map((file) => `${file}: ${advice}`),
  );
  assert.deepEqual(wrong, []);
});

/** Who reads files without the reader for people's files, and what they read. */
const OTHER_READERS: Readonly<Record<string, string>> = {
  'main/runbooks/approvals/operator-key.ts': 'the key that Marsad wrote',
  'main/runbooks/approvals/request-ledger.ts': 'requests that Marsad wrote',
  'main/features/approvals/own-lines.ts': 'lines that Marsad posted',
  'main/features/diagnostics/': 'binary files of mongod',
  'main/school/commands/exam/certificate-command.ts': 'a PDF',
  'main/features/exposed-secrets/': 'any file, in search of passwords',
  'main/web/features/images/': 'images',
  'main/features/manual/': 'shipped files',
  'main/readiness/features/provisioning/check/': 'files of a trial that Marsad runs',
  'main/readiness/features/provisioning/files/mongod-conf.ts': 'nothing: the call stands in a script for mongosh',
  'main/readiness/features/roadmap/plan-file.ts': 'shipped files',
  'main/features/schedules/due/': 'claims that Marsad wrote',
  'main/readiness/features/scorecard/looks.ts': 'scorecards that Marsad wrote',
  'main/school/features/shop/feature.ts': 'shipped files',
  'main/web/features/vitals/page-script.ts': 'a library',
};

test('files that people write are read by kit/files/user-file.ts, or in the page by rpc/chosen-file.ts', () => {
  const TAKES_INPUT =
    /^(?:renderer|main\/(?:fleet\/(?:alerts|notifications)|runbooks\/(?:approvals|files)|cli\/commands|servers\/connect|(?:\w+\/)?features(?!\/workers)|school\/commands|kit\/settings|terminal))\//;
  const READS = /\b(?:readFile(?:Sync)?|readRegularFile|createReadStream|loadEnvFile|readAsText|file\.text)\(/;
  const others = Object.keys(OTHER_READERS);
  const readers = sources.filter((file) => TAKES_INPUT.test(file) && READS.test(textOf(file)));
  assert.deepEqual(
    readers.filter((file) => !others.some((place) => file.startsWith(place))),
    [],
  );
});

/** What only the one writer of a format does, and where that writer is. The course and the kit's README are written in Markdown. */
const WRITERS: readonly (readonly [sign: RegExp, writer: string, exempt?: RegExp])[] = [
  [/'"'.{0,8}'""'|`\\uFEFF|\.join\(','\)\}?\\r\\n/, 'shared/writers/csv.ts'],
  [/`#{2,} \$\{|\|---|`\| \$\{/, 'shared/writers/markdown.ts', /\/course\/|provisioning\/files\/readme/],
  [/'pdfkit'/, 'main/kit/documents/page.ts'],
  [/import \{[^}]*\b(?:stringify|(?<!type )Document)\b[^}]*\} from 'yaml'/, 'main/kit/writers/yaml-text.ts'],
  [/'%%'|'\\\\%'|`\s*include \$\{/, 'main/kit/writers/config-text.ts'],
  [/\bstdout\.write\(/, 'main/terminal/printer.ts'],
];

test('no literal is spread, because the compiler then misses a misspelt option', () => {
  assert.deepEqual(
    sources.filter((file) => /\.{3}\{[\s\w]/.test(textOf(file))),
    [],
  );
});

test('each format has one writer', () => {
  const wrong = WRITERS.flatMap(([sign, writer, exempt]) =>
    sources
      .filter((file) => file !== writer && !exempt?.test(file) && sign.test(textOf(file)))
      .map((file) => `${file} writes by itself what ${writer} is for`),
  );
  assert.deepEqual(wrong, []);
});

/** Who writes to MongoDB without the writer of documents, and what. */
const OTHER_MONGO_WRITERS: Readonly<Record<string, string>> = {
  'main/servers/mongo/collections/rename-together.ts': 'its applyOps holds only renames',
  'main/backup/mongo/in-place/restored-record.ts': 'the record of a restore',
  'main/backup/revert/mongo/replay-documents.ts': 'a scratch server',
  'main/features/rehearsals/': 'a lab',
  'main/lab/': 'a lab',
  'main/runbooks/engine/harm/mongo-sample.ts': 'a probe',
  'main/runbooks/lease/': 'a lease',
  'main/runbooks/mongo/archive/move-batch.ts': 'a delete that travels with its commit',
  'main/runbooks/mongo/failover/probe.ts': 'a probe',
  'main/runbooks/mongo/measure-writes/': 'a probe',
  'main/runbooks/mongo/try-index/': 'a scratch server',
  'main/school/': 'a lab',
  'main/servers/mongo/typed/': 'a command as it was typed',
};

test('documents are written by servers/mongo/raw/write-commands.ts', () => {
  const WRITES = [
    /\.(?:(?:insert|update|delete)(?:One|Many)|replaceOne|bulkWrite|findOneAnd\w+|initialize\w+BulkOp)\(/,
    /\{\s*(?:insert|update|delete): [^{}]*\b(?:documents|updates|deletes)\b|\{\s*findAndModify: |\{\s*(?:applyOps|bulkWrite)[:,] [^{}]*(?:\[|\.map|alwaysUpsert)/,
    /\brawDocumentSequence\(\w+,/,
  ];
  const withoutTexts = (file: string): string => textOf(file).replaceAll(/\/\*[^]*?\*\/|\/\/.*|'.*?'|`.*`/g, "''");
  const writers = sources.filter(
    (file) => file.startsWith('main/') && WRITES.some((write) => write.test(withoutTexts(file))),
  );
  assert.deepEqual(
    writers.filter((file) => !Object.keys(OTHER_MONGO_WRITERS).some((place) => file.startsWith(place))),
    ['main/servers/mongo/raw/write-commands.ts'],
  );
});

/** What only the one reader and writer of Redis keys may do, and the other files that do it for a reason of their own. */
const KEY_ACCESS: readonly (readonly [sign: RegExp, advice: string, others: Readonly<Record<string, string>>])[] = [
  [
    /\['SCAN', (?!'0', 'COUNT', '1'\])/,
    'list keys with scanPages or walkingKeys',
    { 'keys/scan-pages.ts': 'it is that loop' },
  ],
  [
    /\[\s*'DUMP', (?!'[\w:-]+'\]|'EXISTS')|respCommandHeader\('DUMP'/,
    'read values with KeyReader',
    {
      'repeat-edits.ts': 'a temporary server',
      'migrate-keys.ts': 'it compares the two copies of a migrating key',
      'key-at-offset.ts': 'one key, in a transaction with the offset of the stream',
    },
  ],
  [
    /\[\s*'RESTORE',\s+[a-z]|\b(?:restoreCommandParts|restoreKeyCommand|writeRestoreArguments)\(|respCommandHeader\('UNLINK'/,
    'write keys with KeyWriter',
    {
      'restore-payload.ts': 'it encodes the command',
      'read-keys.ts': 'a temporary server',
      'repeat-edits.ts': 'a temporary server',
      'snapshot-script.ts': 'a temporary server',
      'copy-over.ts': 'it sends through KeyWrites.exchange',
    },
  ],
  [/\bnew (?:KeyCommandBatcher|KeyWrites|NodePipes|FailoverWatch)\(/, 'write keys with KeyWriter', {}],
  [
    /\bnew NodeReader\(/,
    'read keys with KeyReader',
    { 'scan-shard.ts': 'a backup is of one node, which may be a replica' },
  ],
  [
    /\.openPipe\(/,
    'write keys with KeyWriter',
    {
      'load-aof.ts': 'a temporary server',
      'send-shard.ts': 'a spare server',
      'deadline.ts': 'no keys',
      'lane.ts': 'MIGRATE moves the keys',
    },
  ],
];

test('Redis keys are listed, read and written in bulk only through main/servers/redis/bulk', () => {
  const outside = sources.filter((file) => !file.startsWith('main/servers/redis/bulk/'));
  const wrong = KEY_ACCESS.flatMap(([sign, advice, others]) =>
    outside
      .filter((file) => sign.test(textOf(file)) && !Object.keys(others).some((name) => file.endsWith(`/${name}`)))
      .map((file) => `${file}: ${advice}`),
  );
  assert.deepEqual(wrong, []);
});

test('CLIENT LIST and INFO commandstats each have one parser', () => {
  const code = (file: string): string => textOf(file).replaceAll(/^\s*(?:\/\/|\/?\*).*/gm, '');
  const ofClients = sources.filter((file) =>
    /\/[^/\n]* (?:l?addr|flags|cmd|age|idle|db|user)=[^/\n]*\/[gm]*[.)]|(?:includes|startsWith)\(['`] ?(?:id|l?addr|name|flags|user)=/.test(
      code(file),
    ),
  );
  assert.deepEqual(ofClients, ['main/servers/redis/traffic/client-list.ts']);
  const ofCommands = sources.filter((file) => /calls=(?:\(|\[|')|'cmdstat_'/.test(code(file)));
  assert.deepEqual(ofCommands, ['main/servers/redis/traffic/command-stats.ts']);
});

/** Who reads the key or the values of a text, and why. Everything else decides by kinds, facts and the ids of errors. */
const TEXT_READERS: Readonly<Record<string, readonly string[]>> = {
  'they only choose or quote words': [
    'main/backup/jobs/drill/scratch.ts',
    'main/backup/jobs/stored-set.ts',
    'main/features/recorder/read-history.ts',
    'main/fleet/alerts/notice.ts',
    'main/fleet/areas/backups/set-problems.ts',
    'main/kit/app-error.ts',
    'main/runbooks/engine/plan/plan-outcome.ts',
    'main/runbooks/engine/records/report.ts',
    'main/runbooks/files/steps.ts',
    'main/runbooks/engine/plan/inline-steps.ts',
    'main/runbooks/parts.ts',
    'renderer/features/data/PlannedValueDiff.tsx',
    'renderer/features/data/documents/ImportDocumentsDialog.tsx',
    'renderer/features/fleet/FleetScreen.tsx',
    'renderer/features/incidents/IncidentTimeline.tsx',
    'renderer/features/runbooks/PlanNotes.tsx',
    'renderer/features/runbooks/PlanScreen.tsx',
    'renderer/features/slots/SlotsScreen.tsx',
    'renderer/views/view-words.ts',
    'renderer/words/words.ts',
  ],
  'it keeps a text that may quote a stored value out of the audit log': ['main/runbooks/engine/audit/state-after.ts'],
  'it keeps the values that an error quotes out of a journal': ['main/backup/jobs/drill/scratch-copy.ts'],
  'they load what an earlier release has stored only in a text': [
    'main/features/recorder/history-file.ts',
    'main/fleet/alerts/open-episodes.ts',
    'main/runbooks/engine/records/earlier-releases.ts',
    'shared/errors.ts',
  ],
};

test('nothing decides by the key or the values of a text', () => {
  const READS = [
    /\b(?:title|text|hintText|cause|reading)\??\.(?:key|values)\b|\breason\??\.key\b/,
    /\(\{[^()]*\b(?:title|text|cause): \{ (?:key|values)\b[^()]*\)(?::| =>)/,
    /\.key [!=]== '\w+\.[\w.-]+'|\.values\?\.\['/,
  ];
  const readers = sources.filter((file) => READS.some((read) => read.test(textOf(file).replaceAll(/\bkey=\{.*/g, ''))));
  assert.deepEqual(readers.toSorted(), Object.values(TEXT_READERS).flat().toSorted());
});
