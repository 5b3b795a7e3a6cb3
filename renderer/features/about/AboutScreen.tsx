// Which console this is, where it keeps things, what is running, and its release notes.

import { isRunActive } from '../../../shared/model/run.ts';
import { Code } from '../../components/Code.tsx';
import { NameValueList } from '../../components/MetricTile.tsx';
import { Panel, ScreenBody, ScreenHeader } from '../../components/Screen.tsx';
import { useAppInfo } from '../../stores/use-app-info.ts';
import { useStream } from '../../stores/use-stream.ts';
import { useWords } from '../../words/words.ts';
import { ReleaseNotes } from './ReleaseNotes.tsx';
import en from './en.json';

export function AboutScreen() {
  const t = useWords(en);
  const info = useAppInfo();
  const lab = useStream('lab.watch', {}, ({ data }) => data?.lab);
  const runs = useStream('runs.watch', {}, ({ data }) => Object.values(data?.runs ?? {}));
  const ownId = useStream(
    'team.watch',
    {},
    ({ data }) => Object.values(data?.connections ?? {}).find((each) => each.ownId)?.ownId,
  );
  const underWay = runs
    .filter(({ status, console }) => isRunActive(status) && !console)
    .map(({ id, runbookId }) => `${runbookId} (${id})`);
  return (
    <ScreenBody>
      <ScreenHeader title={t('screen')} subtitle={t('subtitle')} />
      <Panel className="max-w-920">
        <NameValueList
          facts={[
            [t('version'), info?.commit ? `${info.version} (${info.commit})` : info?.version],
            ...(ownId ? [[t('consoleId'), <Code key="id">{ownId}</Code>] as const] : []),
            [t('licence'), info?.licence],
            [t('platform'), info?.platform],
            [t('settings'), info?.paths.settings],
            [t('data'), info?.paths.data],
            [t('cache'), info?.paths.cache],
            [t('secrets'), info && (info.secretStorage.available ? info.secretStorage.backend : t('asked'))],
            [t('lab'), lab?.running ? lab.folder : t('none')],
            [t('runs'), underWay.join(', ') || t('none')],
          ]}
        />
      </Panel>
      <ReleaseNotes />
    </ScreenBody>
  );
}
