// The name of a connection on a screen. Marsad names the connections of its labs, so it translates those. A user's name stays as typed.

import type { Profile } from '../../../shared/model/profile.ts';
import { getUiTranslator } from '../../words/words.ts';
import en from './en.json';

const LABS = ['lab', 'lab-sentinel', 'lab-secure', 'class-lab'] as const;

export function profileDisplayName({ id, name }: Pick<Profile, 'id' | 'name'>): string {
  const lab = LABS.find((each) => each === id && en[`name.${each}`] === name);
  return lab === undefined ? name : getUiTranslator(en)(`name.${lab}`);
}
