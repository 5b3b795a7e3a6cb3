// The shapes that the lab can take. Building one takes the place of the lab that runs, so that is asked first.

import { useState } from 'react';
import {
  LAB_TOPOLOGY_NAMES,
  type ClassLabState,
  type LabTopologyName,
} from '../../../../shared/model/school/class-lab.ts';
import { Button, AsyncActionButton } from '../../../components/Button.tsx';
import { Code } from '../../../components/Code.tsx';
import { ConfirmActionDialog } from '../../../components/Dialog.tsx';
import { Panel } from '../../../components/Screen.tsx';
import { showErrorToast } from '../../../components/toasts.ts';
import { call } from '../../../rpc/connection.ts';
import { useWords } from '../../../words/words.ts';
import en from './en.json';

export function LabTopologyPicker({ lab }: { readonly lab: ClassLabState }) {
  const t = useWords(en);
  const [asked, setAsked] = useState<LabTopologyName>();
  const isRunning = lab.status === 'ready';
  return (
    <Panel title={t(isRunning ? 'shapes.other' : 'shapes')}>
      <ul className="grid grid-cols-[repeat(auto-fill,minmax(240px,1fr))] gap-10">
        {LAB_TOPOLOGY_NAMES.map((shape) => {
          const label = t('build.named', { shape: t(`shape.${shape}`) });
          return (
            <li key={shape} className="stack gap-6 p-12 border border-line rounded-small">
              <h3 className="text-body font-semibold">{t(`shape.${shape}`)}</h3>
              <p className="flex-1 text-muted">{t(`shape.${shape}.text`)}</p>
              <div className="row justify-between gap-8">
                <Code className="small">{shape}</Code>
                {isRunning ? (
                  <Button aria-label={label} aria-haspopup="dialog" onPress={() => setAsked(shape)}>
                    {t('build.ask')}
                  </Button>
                ) : (
                  <AsyncActionButton
                    kind={shape === 'platform' ? 'primary' : 'plain'}
                    aria-label={label}
                    act={() => call('classLab.build', { shape })}
                  >
                    {t('build')}
                  </AsyncActionButton>
                )}
              </div>
            </li>
          );
        })}
      </ul>
      {asked !== undefined && (
        <ConfirmActionDialog
          isQuestion
          kind="danger"
          title={t('build.named', { shape: t(`shape.${asked}`) })}
          action={t('build')}
          onAct={() => void call('classLab.build', { shape: asked }).catch(showErrorToast)}
          onClose={() => setAsked(undefined)}
        >
          <p>{t('replaces')}</p>
        </ConfirmActionDialog>
      )}
    </Panel>
  );
}
