// A text file from the operator's machine: dropped or chosen. It is read here and goes nowhere but to the engine.

import { useState } from 'react';
import { DropZone, FileTrigger, type DropZoneProps, type FileDropItem } from 'react-aria-components';
import { FileUp } from 'lucide-react';
import { Button } from '../../components/Button.tsx';
import { showToast } from '../../components/toasts.ts';
import { sayWording, useWords } from '../../words/words.ts';
import { describeParseError } from '../../../shared/input/fault.ts';
import type { UserFileKind } from '../../../shared/input/file-limits.ts';
import { readChosenFile } from '../../rpc/chosen-file.ts';
import en from './en.json';

export interface TextFilePickerProps {
  readonly label: string;
  readonly kind: UserFileKind;
  readonly onText: (text: string) => void;
  /** A large place to drop it on; a button alone otherwise. */
  readonly large?: boolean;
}

type DroppedFiles = Parameters<NonNullable<DropZoneProps['onDrop']>>[0];

export function TextFilePicker({ label, kind, onText, large = false }: TextFilePickerProps) {
  const t = useWords(en);
  const [isOver, setIsOver] = useState(false);
  const take = async (file: File | undefined): Promise<void> => {
    if (file === undefined) return;
    const { value, fault } = await readChosenFile(file, kind);
    if (fault) showToast({ health: 'attention', text: sayWording(describeParseError(fault)) });
    else onText(value);
  };
  const onDrop = async ({ items }: DroppedFiles): Promise<void> => {
    setIsOver(false);
    const dropped = items.find((item): item is FileDropItem => item.kind === 'file');
    await take(await dropped?.getFile());
  };
  const trigger = (
    <FileTrigger acceptedFileTypes={['application/json', '.json']} onSelect={(files) => void take(files?.[0])}>
      <Button>
        <FileUp size={14} aria-hidden /> {label}
      </Button>
    </FileTrigger>
  );
  if (!large) return trigger;
  return (
    <DropZone
      className="stack flex-1 items-center justify-center gap-12 min-h-220 border border-dashed border-line-strong rounded-panel text-muted transition-colors data-over:border-information data-over:bg-raised"
      aria-label={label}
      data-over={isOver || undefined}
      onDropEnter={() => setIsOver(true)}
      onDropExit={() => setIsOver(false)}
      onDrop={(event) => void onDrop(event)}
    >
      <FileUp size={26} aria-hidden />
      <p>{t('file.drop')}</p>
      {trigger}
    </DropZone>
  );
}
