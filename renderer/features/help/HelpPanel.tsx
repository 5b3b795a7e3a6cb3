// The help, beside the screen: one can follow a task while it stays open. It offers the tasks of the open screen first.

import { useEffect, useRef, useState, type KeyboardEvent } from 'react';
import { Button as AriaButton, Input, SearchField } from 'react-aria-components';
import { ArrowLeft, X } from 'lucide-react';
import { MANUAL_CHAPTERS, searchHelpTasks, helpTasksForScreen, type HelpTask } from '../../../shared/manual/tasks.ts';
import { MANUAL_WORDS } from '../../../shared/manual/words.ts';
import { Button } from '../../components/Button.tsx';
import { FORM_FIELD_CLASSES } from '../../components/Field.tsx';
import { Scrollable } from '../../components/Screen.tsx';
import { EmptyState, ErrorState, Skeleton } from '../../components/States.tsx';
import { useRoute } from '../../route.ts';
import { closeHelp, openHelp, uiStore, useUi } from '../../stores/ui-store.ts';
import { sayWording, useWords } from '../../words/words.ts';
import { HELP_HEADING_CLASSES, HelpTaskPage } from './HelpTaskPage.tsx';
import { useHelpTasks } from '../../stores/use-tasks.ts';
import en from './en.json';

export function HelpPanel({ taskId }: { readonly taskId: string | undefined }) {
  const t = useWords(en);
  const { data: tasks, error, ask } = useHelpTasks();
  const [query, setQuery] = useState('');
  const task = tasks?.find(({ id }) => id === taskId);
  const panel = useRef<HTMLElement>(null);
  const [opener] = useState(() => document.activeElement);
  // What was pressed is gone with the list, or stands on the screen: the keyboard goes on in the help.
  useEffect(() => panel.current?.querySelector<HTMLElement>('[data-first]')?.focus(), [taskId, tasks]);
  const close = (): void => {
    closeHelp();
    if (opener instanceof HTMLElement) opener.focus();
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key === 'Escape') close();
  };
  return (
    // oxlint-disable-next-line jsx-a11y/no-noninteractive-element-interactions -- Escape from any control in it
    <aside
      ref={panel}
      className="stack flex-none w-380 max-w-full border-s border-line bg-panel animate-appear print:hidden max-[1400px]:absolute max-[1400px]:inset-y-0 max-[1400px]:end-0 max-[1400px]:z-40 max-[1400px]:shadow-raised"
      aria-label={t('title')}
      onKeyDownCapture={onKeyDown}
    >
      <header className="row flex-none justify-between gap-8 min-h-52 px-10 border-b border-line">
        {task ? (
          <Button kind="quiet" onPress={() => openHelp()}>
            <ArrowLeft size={14} aria-hidden className="rtl:rotate-180" />
            {t('all')}
          </Button>
        ) : (
          <h2 className="px-8 text-[15px] font-title">{t('title')}</h2>
        )}
        <Button kind="quiet" icon aria-label={t('close')} onPress={close}>
          <X size={16} aria-hidden />
        </Button>
      </header>
      <Scrollable key={task?.id} label={t('text')} className="stack flex-1 gap-18 min-h-0 p-18 overflow-auto">
        {error && <ErrorState error={error} onRetry={ask} />}
        {!error && !tasks && <Skeleton lines={6} height={18} />}
        {tasks && task && <HelpTaskPage task={task} tasks={tasks} />}
        {tasks && !task && (
          <>
            <SearchField aria-label={t('search')} value={query} onChange={setQuery}>
              <Input data-first className={FORM_FIELD_CLASSES.control} placeholder={t('search')} />
            </SearchField>
            {query.trim() === '' ? <Contents tasks={tasks} /> : <Found tasks={tasks} query={query} />}
          </>
        )}
      </Scrollable>
    </aside>
  );
}

function Contents({ tasks }: { readonly tasks: readonly HelpTask[] }) {
  const t = useWords(en);
  const { screen, parameters } = useRoute();
  return (
    <>
      <TaskList title={t('here')} tasks={helpTasksForScreen(tasks, screen, parameters['tab'])} withWhen />
      {MANUAL_CHAPTERS.map((chapter) => (
        <TaskList
          key={chapter}
          title={sayWording(MANUAL_WORDS(`chapter.${chapter}`))}
          tasks={tasks.filter((task) => task.chapter === chapter)}
        />
      ))}
      <Button onPress={() => uiStore.setState({ isKeysOpen: true })}>{t('keys')}</Button>
    </>
  );
}

function Found({ tasks, query }: { readonly tasks: readonly HelpTask[]; readonly query: string }) {
  const t = useWords(en);
  const language = useUi((state) => state.language);
  const found = searchHelpTasks(tasks, query, language);
  if (found.length === 0) return <EmptyState title={t('nothing')} text={t('nothingText')} />;
  return <TaskList title={t('found')} tasks={found} withWhen />;
}

interface TaskListProps {
  readonly title: string;
  readonly tasks: readonly HelpTask[];
  readonly withWhen?: boolean;
}

function TaskList({ title, tasks, withWhen = false }: TaskListProps) {
  if (tasks.length === 0) return null;
  return (
    <section>
      <h3 className={HELP_HEADING_CLASSES}>{title}</h3>
      <ul aria-label={title} className="-mx-8">
        {tasks.map((task) => (
          <li key={task.id}>
            <AriaButton
              className="block w-full px-8 py-6 border-0 rounded-small bg-transparent text-start cursor-pointer data-hovered:bg-hover -outline-offset-2"
              onPress={() => openHelp(task.id)}
            >
              <span className={withWhen ? 'font-semibold' : ''}>{sayWording(task.title)}</span>
              {withWhen && <span className="small line-clamp-2">{sayWording(task.when).replaceAll(/[`*]/g, '')}</span>}
            </AriaButton>
          </li>
        ))}
      </ul>
    </section>
  );
}
