// The files that make schedules run without a console: shown and copied, never installed from here.

import { useEffect, useState } from 'react';
import type { SystemSchedulerExport, SystemSchedulerKind } from '../../../shared/contract/schedules.ts';
import type { AppError } from '../../../shared/errors.ts';
import { Dialog } from '../../components/Dialog.tsx';
import { ErrorNote, Skeleton } from '../../components/States.tsx';
import { TextFileViewer } from '../../components/Code.tsx';
import { SegmentedControl } from '../../components/Field.tsx';
import { useWords } from '../../words/words.ts';
import { call, toAppError } from '../../rpc/connection.ts';
import en from './en.json';

export function SchedulerUnitFilesDialog({ onClose }: { readonly onClose: () => void }) {
  const t = useWords(en);
  const [kind, setKind] = useState<SystemSchedulerKind | null>(null);
  const [units, setUnits] = useState<SystemSchedulerExport>();
  const [error, setError] = useState<AppError>();

  useEffect(() => {
    let isCurrent = true;
    call('schedules.units', { kind }).then(
      (made) => isCurrent && setUnits(made),
      (failure: unknown) => isCurrent && setError(toAppError(failure)),
    );
    return () => {
      isCurrent = false;
    };
  }, [kind]);

  return (
    <Dialog title={t('systemUnits.title')} isOpen onClose={onClose} size="large">
      <div className="stack gap-14">
        <p>{t('systemUnits.text')}</p>
        {units !== undefined && units.kinds.length > 1 && (
          <div>
            <SegmentedControl
              label={t('systemUnits.kind')}
              value={kind ?? units.kind}
              onChange={setKind}
              choices={units.kinds.map((value) => ({ value, label: t(`systemUnits.${value}`) }))}
            />
          </div>
        )}
        {error && <ErrorNote error={error} />}
        {units === undefined && !error && <Skeleton lines={8} height={18} />}
        {units?.install.length === 0 && <p className="text-muted">{t('systemUnits.none')}</p>}
        {units?.files.map(({ name, content }) => (
          <TextFileViewer key={name} name={name} content={content} />
        ))}
        {units !== undefined && units.install.length > 0 && (
          <>
            <TextFileViewer name={t('systemUnits.install')} content={units.install.join('\n')} />
            <ul className="stack gap-4 ps-18 text-muted list-disc">
              {units.notes.map((note) => (
                <li key={note}>{t(`systemUnits.note.${note}`)}</li>
              ))}
            </ul>
          </>
        )}
      </div>
    </Dialog>
  );
}
