// The class, for both its sides: a trainee sees the seat, a trainer the board. Who is neither yet is offered both.

import { useState } from 'react';
import type { TrainerBoardState, TraineeClassState } from '../../../../shared/model/school/classroom.ts';
import { ScreenHeader } from '../../../components/Screen.tsx';
import { StreamLoader } from '../../../components/States.tsx';
import { useStream } from '../../../stores/use-stream.ts';
import { useWords } from '../../../words/words.ts';
import { TrainerBoard } from './TrainerBoard.tsx';
import { OpenClassPanel } from './OpenClass.tsx';
import { JoinClassPanel, TraineeClassPanel } from './Seat.tsx';
import en from './en.json';

export function ClassTab() {
  const [classId, setClassId] = useState<string>();
  const boards = useStream('classroom.board', classId === undefined ? {} : { classId });
  const seats = useStream('classroom.seat', {});
  return (
    <StreamLoader stream={boards}>
      {(state) => (
        <StreamLoader stream={seats}>
          {(seat) => <Sides state={state} seat={seat} onChoose={setClassId} />}
        </StreamLoader>
      )}
    </StreamLoader>
  );
}

interface SidesProps {
  readonly state: TrainerBoardState;
  readonly seat: TraineeClassState;
  readonly onChoose: (classId: string) => void;
}

function Sides({ state, seat, onChoose }: SidesProps) {
  const t = useWords(en);
  const isSeated = seat.status !== 'none';
  const own = isSeated ? <TraineeClassPanel seat={seat} /> : <JoinClassPanel seat={seat} />;
  if (state.board !== null)
    return (
      <>
        <TrainerBoard state={state} board={state.board} onChoose={onChoose} />
        {(isSeated || state.board.status === 'closed') && own}
      </>
    );
  return (
    <>
      <ScreenHeader title={t('title')} subtitle={t('subtitle')} />
      <div className={`grid items-start gap-14 ${isSeated ? '' : 'grid-cols-2'}`}>
        {own}
        {!isSeated && <OpenClassPanel addresses={state.addresses} onOpened={onChoose} />}
      </div>
    </>
  );
}
