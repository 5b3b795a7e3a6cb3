// What of the course can be saved as a PDF.

import { FileType } from 'lucide-react';
import { useState } from 'react';
import type { Language } from '../../../../shared/text.ts';
import { Button } from '../../../components/Button.tsx';
import { MenuButton, type MenuAction } from '../../../components/Menu.tsx';
import { showErrorToast } from '../../../components/toasts.ts';
import { call } from '../../../rpc/connection.ts';
import { useUi } from '../../../stores/ui-store.ts';
import { useWords } from '../../../words/words.ts';
import { downloadDocument } from '../../run/save-document.ts';
import en from './en.json';

/** Of one session, or of all. A trainer prints for a class that may read the other language. */
export function HandoutMenu(which: { readonly session?: number }) {
  const t = useWords(en);
  const action = (language: Language, withNotes: boolean): MenuAction => ({
    id: `${language} ${withNotes}`,
    label: t(withNotes ? `handout.notes.${language}` : `handout.${language}`),
    icon: <FileType size={14} aria-hidden />,
    onAction: () => call('course.handout', { ...which, language, withNotes }).then(downloadDocument, showErrorToast),
  });
  const exam = (language: Language): MenuAction => ({
    id: `exam ${language}`,
    label: t(`handout.exam.${language}`),
    icon: <FileType size={14} aria-hidden />,
    onAction: () => call('course.exam', { language }).then(downloadDocument, showErrorToast),
  });
  const exams = which.session === undefined ? [exam('en'), exam('ar')] : [];
  return (
    <MenuButton
      label={t(which.session === undefined ? 'handouts' : 'handout')}
      actions={[action('en', false), action('ar', false), action('en', true), action('ar', true), ...exams]}
    />
  );
}

export function MissedQuestionsPdfButton({ missed }: { readonly missed: number }) {
  const t = useWords(en);
  const language = useUi((state) => state.language);
  const [isPending, setPending] = useState(false);
  async function save(): Promise<void> {
    setPending(true);
    await call('course.missed', { language }).then(downloadDocument, showErrorToast);
    setPending(false);
  }
  return (
    <Button isPending={isPending} onPress={() => void save()}>
      <FileType size={14} aria-hidden />
      {t('missed', { missed })}
    </Button>
  );
}
