// The operator's own runbook files, with what is wrong with them; beginning one, copying one of the console's, removing one
// and bringing it back.

import { useState } from 'react';
import { FilePlus2, Trash2 } from 'lucide-react';
import type { CustomRunbookFileRow } from '../../../shared/model/runs/runbook-file.ts';
import { RUNBOOK_TEMPLATE_NAMES } from '../../../shared/model/runs/runbook-templates.ts';
import { AsyncActionButton } from '../../components/Button.tsx';
import { HelpLink } from '../../components/HelpLink.tsx';
import { EmptyState, Notice, StreamLoader } from '../../components/States.tsx';
import { MenuButton } from '../../components/Menu.tsx';
import { Panel, ScreenBody, ScreenHeader } from '../../components/Screen.tsx';
import { Tag } from '../../components/Health.tsx';
import { translateError, sayText, useWords } from '../../words/words.ts';
import { goTo, href } from '../../route.ts';
import { call } from '../../rpc/connection.ts';
import { loadRunbooks, useRunbooks } from '../../stores/runbooks-store.ts';
import { streamStore, useStream } from '../../stores/use-stream.ts';
import { discardRunbookDraft, isDraftModified, useRunbookDrafts } from './drafts.ts';
import en from './en.json';
import { ConfirmActionDialog } from '../../components/Dialog.tsx';
import { useScheduleRemoval } from '../schedules/RemoveSchedule.tsx';

export function OwnFiles() {
  const t = useWords(en);
  const stream = useStream('runbookFiles.watch', {});
  const [removed, setRemoved] = useState<{ readonly trashed: string; readonly fileName: string }>();
  const remove = async ({ fileName, hash }: CustomRunbookFileRow): Promise<void> => {
    const { trashed } = await call('runbookFiles.remove', { fileName, hash });
    discardRunbookDraft(fileName);
    setRemoved({ trashed, fileName });
    void loadRunbooks();
  };
  const bringBack = async (trashed: string): Promise<void> => {
    await call('runbookFiles.restore', { trashed });
    setRemoved(undefined);
    void loadRunbooks();
  };
  return (
    <ScreenBody>
      <ScreenHeader
        title={t('title')}
        subtitle={t('subtitle')}
        actions={
          <>
            <HelpLink task="own-runbook" />
            <Beginnings />
          </>
        }
      />
      {removed && (
        <Notice
          title={t('removed', { name: removed.fileName })}
          action={<AsyncActionButton act={() => bringBack(removed.trashed)}>{t('undo')}</AsyncActionButton>}
        />
      )}
      <StreamLoader stream={stream} onRetry={() => streamStore('runbookFiles.watch', {}).retry()}>
        {({ files }) =>
          Object.keys(files).length === 0 ? (
            <EmptyState
              icon={<FilePlus2 size={28} />}
              title={t('empty')}
              text={t('emptyText')}
              action={<Beginnings />}
            />
          ) : (
            <Panel title={t('files')} flush>
              <ul>
                {Object.values(files).map((file) => (
                  <FileRow key={file.fileName} file={file} onRemove={() => remove(file)} />
                ))}
              </ul>
            </Panel>
          )
        }
      </StreamLoader>
    </ScreenBody>
  );
}

function FileRow({ file, onRemove }: { readonly file: CustomRunbookFileRow; readonly onRemove: () => Promise<void> }) {
  const t = useWords(en);
  const draft = useRunbookDrafts()[file.fileName];
  const [first] = file.problems;
  const [isAsking, setAsking] = useState(false);
  const schedules = useScheduleRemoval(({ runbookId }) => runbookId === file.runbookId);
  return (
    <li className="row gap-12 ps-16 pe-10 border-b border-line last:border-b-0 hover:bg-hover">
      <a
        className="flex flex-1 flex-wrap gap-x-14 gap-y-2 items-baseline min-w-0 py-12 text-text no-underline"
        href={href('editor', file.fileName)}
      >
        <span className="font-semibold">{file.title ?? file.runbookId ?? file.fileName}</span>
        <span className="text-muted font-code text-[12px]" dir="ltr">
          {file.fileName}
        </span>
        {first && (
          <span className="basis-full text-muted text-start">
            <bdi>
              {first.line}:{first.column}
            </bdi>{' '}
            {translateError(first).message}
          </span>
        )}
      </a>
      {draft && isDraftModified(draft) && <Tag tone="attention">{t('unsaved')}</Tag>}
      <Tag tone={first ? 'critical' : 'healthy'}>
        {first ? t('faults', { count: file.problems.length }) : t('ready')}
      </Tag>
      <AsyncActionButton
        kind="quiet"
        icon
        aria-label={t('remove', { name: file.fileName })}
        act={async () => (schedules.fields.length > 0 ? setAsking(true) : onRemove())}
      >
        <Trash2 size={15} aria-hidden />
      </AsyncActionButton>
      {isAsking && (
        <ConfirmActionDialog
          title={t('remove', { name: file.fileName })}
          action={t('removeDo')}
          kind="danger"
          isQuestion
          onAct={() => onRemove().then(schedules.remove)}
          onClose={() => setAsking(false)}
        >
          <p>{t('scheduled')}</p>
          {schedules.fields}
        </ConfirmActionDialog>
      )}
    </li>
  );
}

function Beginnings() {
  const t = useWords(en);
  const { runbooks } = useRunbooks();
  const shipped = runbooks.filter(({ origin }) => origin === 'shipped');
  return (
    <>
      <MenuButton
        label={t('copy')}
        actions={shipped.map((runbook) => ({
          id: runbook.id,
          label: sayText({ key: 'title' }, runbook.texts),
          onAction: () => goTo('editor', 'new', { copy: runbook.id }),
        }))}
      />
      <MenuButton
        label={t('begin')}
        actions={RUNBOOK_TEMPLATE_NAMES.map((name) => ({
          id: name,
          label: t(`template.${name}`),
          onAction: () => goTo('editor', 'new', { template: name }),
        }))}
      />
    </>
  );
}
