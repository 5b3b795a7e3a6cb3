// The files of the shop, as they run.

import { useState } from 'react';
import { CodeBlock } from '../../../components/Code.tsx';
import { SegmentedControl } from '../../../components/Field.tsx';
import { Disclosure } from '../../../components/Screen.tsx';
import { ErrorState, Skeleton } from '../../../components/States.tsx';
import { call } from '../../../rpc/connection.ts';
import { useAnswer } from '../../../rpc/use-answer.ts';
import { useWords } from '../../../words/words.ts';
import en from './en.json';

export function ShopSourceViewer() {
  const t = useWords(en);
  const { data: files, error, ask } = useAnswer('source', (signal) => call('shop.source', {}, { signal }));
  const [chosen, choose] = useState('');
  const shown = files?.find(({ name }) => name === chosen) ?? files?.[0];
  return (
    <Disclosure summary={t('source')}>
      {error && <ErrorState error={error} onRetry={ask} />}
      {!error && !files && <Skeleton lines={4} />}
      {files && shown && (
        <div className="stack gap-10">
          <p className="small">{t('source.about')}</p>
          <div className="row">
            <SegmentedControl
              label={t('source.file')}
              value={shown.name}
              onChange={choose}
              choices={files.map(({ name }) => ({ value: name, label: name }))}
            />
          </div>
          <CodeBlock>{shown.text.trimEnd()}</CodeBlock>
        </div>
      )}
    </Disclosure>
  );
}
