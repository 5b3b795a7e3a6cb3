// The keys of the page, opened with `?`.

import { Fragment } from 'react';
import { Dialog } from '../../components/Dialog.tsx';
import { useWords, getUiTranslator } from '../../words/words.ts';
import { uiStore, useUi } from '../../stores/ui-store.ts';
import { SCREEN_DEFINITIONS } from '../../screens.ts';
import en from './en.json';

export function KeyboardShortcutsDialog() {
  const t = useWords(en);
  const isOpen = useUi((state) => state.isKeysOpen);
  return (
    <Dialog
      title={t('keys.title')}
      size="small"
      isOpen={isOpen}
      onClose={() => uiStore.setState({ isKeysOpen: false })}
    >
      <dl>
        <Entry keys={['Ctrl', 'K']} words={t('keys.palette')} />
        <Entry keys={['F1']} words={t('help')} />
        <Entry keys={['?']} words={t('keys.help')} />
        <Entry keys={['Esc']} words={t('keys.close')} />
        <Entry keys={['Ctrl', 'Enter']} words={t('keys.start')} />
        <Entry keys={['Enter', '1', '2']} between="/" words={t('keys.answer')} />
        {SCREEN_DEFINITIONS.map(
          ({ id, letter, words }) =>
            letter && (
              <Entry
                key={id}
                keys={['g', letter]}
                between={t('keys.then')}
                words={t('keys.goTo', { screen: getUiTranslator(words)('screen') })}
              />
            ),
        )}
      </dl>
    </Dialog>
  );
}

function Entry({
  keys,
  words,
  between = '+',
}: {
  readonly keys: readonly string[];
  readonly words: string;
  readonly between?: string;
}) {
  return (
    <div className="flex justify-between py-6 border-b border-line last:border-b-0">
      <dt>{words}</dt>
      <dd dir="ltr">
        {keys.map((key, index) => (
          <Fragment key={key}>
            {index > 0 && <span className="small mx-6">{between}</span>}
            <kbd className="px-7 py-1 border border-line-strong rounded-[5px] bg-raised">{key}</kbd>
          </Fragment>
        ))}
      </dd>
    </div>
  );
}
