// Names the people of a team, and tells which name is the reader's.

import type { TeamConsole } from '../../../../shared/model/team.ts';
import { useAppInfo } from '../../../stores/use-app-info.ts';
import { useStream } from '../../../stores/use-stream.ts';
import { useWords } from '../../../words/words.ts';
import { namesOfOperator } from '../run-list.ts';
import en from './en.json';

/** A person, with the machine unless it is this one. */
export function usePersonAt(): (operator: string, console: TeamConsole | null | undefined) => string {
  const t = useWords(en);
  return (operator, console) => (console ? t('personAt', { operator, machine: console.machine }) : operator);
}

/** The names by which a colleague may hand a run to the reader. Empty until they are known. */
export function useOwnNames(): readonly string[] {
  const said = useStream('settings.watch', {}, ({ data }) => data?.settings.operator);
  const login = useAppInfo()?.login;
  return login === undefined || said === undefined ? [] : namesOfOperator(login, said);
}
