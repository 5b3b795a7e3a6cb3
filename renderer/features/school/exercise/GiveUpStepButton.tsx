// Giving up a step of a timed exercise. It asks first: only a reset brings the step back.

import { useState } from 'react';
import type { ExerciseStepView } from '../../../../shared/model/school/exercise.ts';
import { Button } from '../../../components/Button.tsx';
import { ConfirmActionDialog } from '../../../components/Dialog.tsx';
import { ErrorNote } from '../../../components/States.tsx';
import { call } from '../../../rpc/connection.ts';
import { useWords } from '../../../words/words.ts';
import en from './en.json';
import { useAsyncAction } from './use-act.ts';

export function GiveUpStepButton({ step: { id: stepId, title } }: { readonly step: ExerciseStepView }) {
  const t = useWords(en);
  const act = useAsyncAction();
  const [isAsking, setAsking] = useState(false);
  return (
    <div className="stack items-start gap-8">
      {act.error && <ErrorNote error={act.error} />}
      <Button kind="quiet" isPending={act.isPending} aria-haspopup="dialog" onPress={() => setAsking(true)}>
        {t('giveUp')}
      </Button>
      {isAsking && (
        <ConfirmActionDialog
          isQuestion
          title={t('ask.giveUp')}
          action={t('do.giveUp')}
          onAct={() => act.run(call('school.giveUp', { stepId }))}
          onClose={() => setAsking(false)}
        >
          <p>{t('ask.giveUp.text', { title })}</p>
        </ConfirmActionDialog>
      )}
    </div>
  );
}
