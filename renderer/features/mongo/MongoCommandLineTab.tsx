// A command line to any member. A change opens in a dialog, so that a password in it never reaches the address.

import { useState } from 'react';
import { create } from 'zustand';
import type { MongoCommandPage } from '../../../shared/contract/mongo/data.ts';
import { formatAddress } from '../../../shared/address.ts';
import { hideMongoPasswords, splitMongoshLine } from '../../../shared/input/passwords.ts';
import { presentIn } from '../../../shared/model/health.ts';
import type { RunState } from '../../../shared/model/run.ts';
import { findRunbook } from '../../../shared/runbook-id.ts';
import { say, type Catalogue } from '../../../shared/text.ts';
import { useRunbooks } from '../../stores/runbooks-store.ts';
import { Button } from '../../components/Button.tsx';
import { CodeBlock } from '../../components/Code.tsx';
import { SelectField } from '../../components/Field.tsx';
import { call } from '../../rpc/connection.ts';
import { useFleet, useShownProfileId } from '../../stores/profile-store.ts';
import { CommandLine, type CommandAnswer, type SentCommand } from '../../views/command-line/CommandLine.tsx';
import { useWords } from '../../words/words.ts';
import { ChangeDialog } from '../data/ChangeDialog.tsx';
import en from './en.json';

type Change = Readonly<Record<'command' | 'database' | 'member', string>>;

/** By connection. */
const useDatabases = create<Readonly<Record<string, string>>>()(() => ({}));

function answerOf(cursorId: string, { server, database, tookMs, text, hasMore }: MongoCommandPage): CommandAnswer {
  const rest = {
    next: async () => answerOf(cursorId, await call('mongo.askMore', { cursorId })),
    close: () => void call('mongo.askClose', { cursorId }).catch(() => undefined), // an idle cursor ends by itself
  };
  return { server: server && `${server}/${database}`, tookMs, text: text || '[]', ...(hasMore && { rest }) };
}

export function MongoCommandLineTab() {
  const t = useWords(en);
  const profileId = useShownProfileId();
  const [member, setMember] = useState('');
  const known = useFleet(({ data }) =>
    [...new Set(Object.keys(data?.mongoCollections ?? {}).map((namespace) => namespace.split('.')[0]))]
      .sort()
      .join(' '),
  );
  const members = useFleet(({ data }) =>
    presentIn(data?.mongoMembers ?? {})
      .map((each) => `${formatAddress(each)} ${each.state}`)
      .join('\n'),
  );
  const database = useDatabases((all) => all[profileId]) ?? (known.split(' ')[0] || 'admin');
  const select = (name: string): void => useDatabases.setState({ [profileId]: name });
  const send = (command: string): SentCommand => ({
    shown: hideMongoPasswords(command),
    asChange: (onAnswer) => <ChangeButton change={{ command, database, member }} onAnswer={onAnswer} />,
    answer: call('mongo.ask', { profileId, command, database, member }).then(({ cursorId, page }) => {
      // The address in a pasted call of mongosh counts for that line alone.
      if (page.selected !== database && splitMongoshLine(command).before === '') select(page.selected);
      return answerOf(cursorId, page);
    }),
  });
  const databases = new Set([...known.split(' '), database, 'admin', 'config', 'local'].filter(Boolean));
  const memberChoices = members.split('\n').flatMap((line) => {
    const [value = '', description = ''] = line.split(' ');
    return value === '' ? [] : [{ value, label: value, description }];
  });
  return (
    <CommandLine history={`mongo ${profileId}`} placeholder="rs.status()" help={() => t('commandHint')} onSend={send}>
      <SelectField
        label={t('commandDatabase')}
        value={database}
        onChange={select}
        choices={[...databases].map((value) => ({ value, label: value }))}
      />
      <SelectField
        label={t('commandMember')}
        value={member}
        onChange={setMember}
        choices={[{ value: '', label: t('commandPrimary') }, ...memberChoices]}
      />
    </CommandLine>
  );
}

/** A reply is the same in every language, and is copied without the marks that isolate it in Arabic. */
function answerOfRun({ run, plan, steps }: RunState, words: Catalogue): CommandAnswer {
  const replies = plan.steps.flatMap(({ id }) => steps[id] ?? []);
  return {
    server: plan.steps.flatMap(({ commands }) => commands)[0]?.where.replace(' ', '/') ?? '',
    tookMs: run.endedMs! - run.startedMs,
    text: replies.flatMap(({ reading }) => (reading ? say(words, reading) : [])).join('\n'),
    isCut: replies.some(({ facts }) => facts?.['isCut']),
  };
}

function ChangeButton({
  change,
  onAnswer,
}: {
  readonly change: Change;
  readonly onAnswer: (answer: CommandAnswer) => void;
}) {
  const t = useWords(en);
  const { runbooks } = useRunbooks();
  const [isOpen, setIsOpen] = useState(false);
  return (
    <>
      <Button aria-haspopup="dialog" onPress={() => setIsOpen(true)}>
        {t('planCommand')}
      </Button>
      {isOpen && (
        <ChangeDialog
          title={t('sendCommand')}
          runbookId="mongo.command"
          parameters={change}
          action={t('sendCommand')}
          isDeletion
          onSuccess={(state) => onAnswer(answerOfRun(state, findRunbook(runbooks, 'mongo.command')?.texts.en ?? {}))}
          onClose={() => setIsOpen(false)}
          preview={({ steps }) => (
            <CodeBlock>
              {steps
                .flatMap(({ commands }) => commands.map(({ where, command }) => `// ${where}\n${command}`))
                .join('\n')}
            </CodeBlock>
          )}
        />
      )}
    </>
  );
}
