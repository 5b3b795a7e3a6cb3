// States of the lab that were kept. They outlive the lab, so one can be restored while none runs.

import { useState } from 'react';
import type { ClassLabState } from '../../../../shared/model/school/class-lab.ts';
import { RelativeTime } from '../../../components/RelativeTime.tsx';
import { Button, PANEL_HEADER_BUTTON_CLASS } from '../../../components/Button.tsx';
import { Code } from '../../../components/Code.tsx';
import { ConfirmActionDialog } from '../../../components/Dialog.tsx';
import { TextField } from '../../../components/Field.tsx';
import { Panel } from '../../../components/Screen.tsx';
import { showErrorToast } from '../../../components/toasts.ts';
import { call } from '../../../rpc/connection.ts';
import { useWords } from '../../../words/words.ts';
import en from './en.json';

interface Asked {
  readonly what: 'save' | 'restore' | 'delete';
  readonly name: string;
}

export function LabSnapshotsPanel({ lab }: { readonly lab: ClassLabState }) {
  const t = useWords(en);
  const [asked, setAsked] = useState<Asked>();
  const isRunning = lab.status === 'ready';
  // The lab shows its own progress, and this panel makes room for it: a refusal must outlive the dialog.
  const restore = (name: string): void => void call('classLab.restoreSnapshot', { name }).catch(showErrorToast);
  const close = (): void => setAsked(undefined);
  return (
    <Panel
      className={PANEL_HEADER_BUTTON_CLASS}
      title={t('snapshots')}
      aside={
        isRunning && (
          <Button aria-haspopup="dialog" onPress={() => setAsked({ what: 'save', name: '' })}>
            {t('snapshot.save.ask')}
          </Button>
        )
      }
    >
      {lab.snapshots.length === 0 && <p className="text-muted">{t('snapshots.none')}</p>}
      <ul className="stack gap-10">
        {lab.snapshots.map(({ name, shape, takenMs, sizeBytes }) => (
          <li key={name} className="row flex-wrap gap-8">
            <div className="flex-[1_1_160px] min-w-0">
              <Code className="whitespace-normal! wrap-anywhere">{name}</Code>
              <p className="small">
                {t('snapshot.facts', { shape: t(`shape.${shape}`), sizeBytes })} · <RelativeTime atMs={takenMs} />
              </p>
            </div>
            <Button
              aria-label={t('snapshot.restore.named', { name })}
              onPress={() => (isRunning ? setAsked({ what: 'restore', name }) : restore(name))}
            >
              {t('snapshot.restore')}
            </Button>
            <Button
              kind="quiet"
              aria-label={t('snapshot.delete.named', { name })}
              aria-haspopup="dialog"
              onPress={() => setAsked({ what: 'delete', name })}
            >
              {t('snapshot.delete')}
            </Button>
          </li>
        ))}
      </ul>
      {asked?.what === 'save' && (
        <ConfirmActionDialog
          title={t('snapshot.save.title')}
          action={t('snapshot.save')}
          isReady={asked.name.trim() !== ''}
          onAct={() => call('classLab.saveSnapshot', { name: asked.name.trim() })}
          onClose={close}
        >
          <TextField
            code
            autoFocus
            label={t('snapshot.name')}
            help={t('snapshot.name.help')}
            value={asked.name}
            onChange={(name) => setAsked({ what: 'save', name })}
          />
        </ConfirmActionDialog>
      )}
      {asked !== undefined && asked.what !== 'save' && (
        <ConfirmActionDialog
          isQuestion
          kind="danger"
          title={t(`snapshot.${asked.what}.named`, { name: asked.name })}
          action={t(`snapshot.${asked.what}`)}
          onAct={() =>
            asked.what === 'restore' ? restore(asked.name) : call('classLab.deleteSnapshot', { name: asked.name })
          }
          onClose={close}
        >
          <p>{t(asked.what === 'restore' ? 'replaces' : 'snapshot.delete.text')}</p>
        </ConfirmActionDialog>
      )}
    </Panel>
  );
}
