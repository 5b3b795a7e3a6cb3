// Shows a console whose journal this one would act on, so that the operator can confirm that it is a colleague's.

import { AsyncActionButton } from '../../../components/Button.tsx';
import { Code } from '../../../components/Code.tsx';
import { NameValueList } from '../../../components/MetricTile.tsx';
import { Notice } from '../../../components/States.tsx';
import { showErrorToast } from '../../../components/toasts.ts';
import { call } from '../../../rpc/connection.ts';
import { useStream } from '../../../stores/use-stream.ts';
import { formatDateTime } from '../../../words/format.ts';
import { useWords } from '../../../words/words.ts';
import en from './en.json';

export interface TrustConsoleProps {
  readonly consoleId: string;
  readonly onTrusted: () => void;
}

export function TrustConsole({ consoleId, onTrusted }: TrustConsoleProps) {
  const t = useWords(en);
  const known = useStream('team.watch', {}, ({ data }) =>
    Object.values(data?.connections ?? {})
      .flatMap(({ consoles }) => consoles)
      .find(({ id }) => id === consoleId),
  );
  const trust = (): Promise<void> => call('team.trust', { consoleId }).then(onTrusted, showErrorToast);
  return (
    <Notice
      health="attention"
      title={t('trust.title')}
      action={<AsyncActionButton act={trust}>{t('trust.button')}</AsyncActionButton>}
    >
      <p className="mb-8">{t('trust.text')}</p>
      <div className="max-w-560">
        <NameValueList
          facts={[
            [t('trust.person'), known?.operator],
            [t('trust.machine'), known?.machine],
            [t('trust.id'), <Code key="id">{consoleId}</Code>],
            [t('trust.firstSeen'), known && formatDateTime(known.firstSeenMs)],
          ]}
        />
      </div>
    </Notice>
  );
}
