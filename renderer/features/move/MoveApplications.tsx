// After a switch: the addresses that take the writes, and which applications have found them.

import { applicationLabel, type Application } from '../../../shared/model/apps/inventory.ts';
import { otherMoveSide, SYSTEM_LABELS, type MoveStatus } from '../../../shared/model/move.ts';
import { CopyButton } from '../../components/Button.tsx';
import { HealthIcon } from '../../components/Health.tsx';
import { Panel } from '../../components/Screen.tsx';
import { Skeleton } from '../../components/States.tsx';
import { call } from '../../rpc/connection.ts';
import { usePolledQuery } from '../../stores/use-asked-again.ts';
import { useStream } from '../../stores/use-stream.ts';
import { useWords } from '../../words/words.ts';
import { sideNames } from './use-move.ts';
import en from './en.json';

const ASK_EVERY_MS = 3000;

export function MoveApplications({ move }: { readonly move: MoveStatus }) {
  const t = useWords(en);
  const { profileId } = move.new;
  const ask = (signal: AbortSignal) => call('move.applications', { profileId }, { signal });
  const found = usePolledQuery(profileId, move.active, ask, ASK_EVERY_MS);
  const names = sideNames(move);
  return (
    <>
      <Panel title={t('addresses', names)}>
        <Addresses move={move} />
      </Panel>
      <div className="grid gap-14 grid-cols-[repeat(auto-fit,minmax(min(340px,100%),1fr))]">
        <Panel title={t('arrived', names)}>
          <Applications found={found?.[move.active]} kind="arrived" />
        </Panel>
        <Panel title={t('knocking', names)}>
          <Applications found={found?.[otherMoveSide(move.active)]} kind="knocking" />
        </Panel>
      </div>
    </>
  );
}

function Addresses({ move }: { readonly move: MoveStatus }) {
  const t = useWords(en);
  const { profileId } = move[move.active];
  const profile = useStream('profiles.watch', {}, ({ data }) => data?.profiles[profileId]?.profile);
  const { redis, mongo } = profile ?? {};
  const named = {
    redis: redis?.sentinel && `Sentinel ${redis.sentinel.master}`,
    mongo: mongo?.replicaSet && `replicaSet=${mongo.replicaSet}`,
  };
  return move.systems.map(({ system }) => {
    const seeds = profile?.[system]?.seeds.join(',') ?? '';
    return (
      <div key={system} className="row gap-12">
        <span className="flex-none w-70 text-muted">{SYSTEM_LABELS[system]}</span>
        <code dir="ltr" className="wrap-anywhere">
          {seeds} {named[system] && <span className="text-muted">({named[system]})</span>}
        </code>
        <CopyButton iconOnly kind="quiet" text={seeds} label={t('copy', { system: SYSTEM_LABELS[system] })} />
      </div>
    );
  });
}

interface ApplicationsProps {
  /** Null if the servers do not tell. */
  readonly found: readonly Application[] | null | undefined;
  readonly kind: 'arrived' | 'knocking';
}

function Applications({ found, kind }: ApplicationsProps) {
  const t = useWords(en);
  if (found === undefined) return <Skeleton lines={2} />;
  if (!found?.length) return <p className="text-muted">{t(found ? `${kind}.none` : 'applications.unknown')}</p>;
  const byName = [...Map.groupBy(found, applicationLabel)].sort(([a], [b]) => a.localeCompare(b));
  return (
    <ul className="stack gap-6">
      {byName.map(([name, parts]) => (
        <li key={name} className="row flex-wrap gap-x-8">
          <HealthIcon health={kind === 'arrived' ? 'healthy' : 'attention'} decorative />
          <bdi className="font-medium wrap-anywhere">{name}</bdi>
          <bdi className="small ms-auto">
            {[
              ...new Set(parts.map(({ system }) => SYSTEM_LABELS[system])),
              ...[...new Set(parts.flatMap(({ hosts }) => hosts))].slice(0, 3),
            ].join(' · ')}
          </bdi>
        </li>
      ))}
    </ul>
  );
}
