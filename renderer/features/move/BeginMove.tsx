// What a connection without a move shows: the way to begin one, and the fence that another move has left on it.

import { useState } from 'react';
import { AsyncActionButton, Button, ButtonLink } from '../../components/Button.tsx';
import { SelectField } from '../../components/Field.tsx';
import { Panel } from '../../components/Screen.tsx';
import { useShownProfileId } from '../../stores/profile-store.ts';
import { useStream } from '../../stores/use-stream.ts';
import { useWords } from '../../words/words.ts';
import { profileDisplayName } from '../profiles/profile-name.ts';
import { openProfileEditor } from '../profiles/use-chosen-profile.ts';
import { planHref } from '../runbooks/plan-address.ts';
import { call } from '../../rpc/connection.ts';
import { LAB_NEW_PROFILE } from '../../../shared/model/places/lab-profiles.ts';
import { FenceNotice } from './MoveNotice.tsx';
import { openMovePlan } from './use-move.ts';
import en from './en.json';

export function BeginMove() {
  const t = useWords(en);
  const shownId = useShownProfileId();
  const rows = useStream('profiles.watch', {}, ({ data }) => Object.values(data?.profiles ?? {}));
  const { profileId: labId, hasNew } = useStream('lab.watch', {}, ({ data }) => data?.lab) ?? {};
  const [chosen, setChosen] = useState<{ readonly from?: string; readonly to?: string }>({});
  const choices = rows.map(({ profile }) => ({ value: profile.id, label: profileDisplayName(profile) }));
  const from = chosen.from ?? (labId && shownId === LAB_NEW_PROFILE ? labId : shownId);
  const targets = choices.filter(({ value }) => value !== from);
  const wanted = chosen.to ?? (from === labId ? LAB_NEW_PROFILE : shownId);
  const to = targets.find(({ value }) => value === wanted)?.value ?? null;
  const offersLab = from === labId && !hasNew;
  const lift = planHref('move.finish', { parameters: { fence: 'lift' } });
  return (
    <>
      <FenceNotice action={<ButtonLink href={lift}>{t('action.lift')}</ButtonLink>} />
      <Panel className="gap-14 max-w-720">
        <p>{t('begin.text')}</p>
        <div className="grid gap-12 grid-cols-[repeat(auto-fit,minmax(200px,1fr))]">
          <SelectField
            label={t('begin.from')}
            value={from}
            choices={choices}
            onChange={(value) => setChosen({ ...chosen, from: value })}
          />
          {targets.length > 0 && (
            <SelectField
              label={t('begin.to')}
              value={to}
              choices={targets}
              onChange={(value) => setChosen({ ...chosen, to: value })}
            />
          )}
        </div>
        <div className="row flex-wrap justify-end gap-8">
          <Button aria-haspopup="dialog" onPress={() => (setChosen({ from }), openProfileEditor(null))}>
            {t('begin.add')}
          </Button>
          {offersLab && <AsyncActionButton act={() => call('lab.startNew', {})}>{t('begin.lab')}</AsyncActionButton>}
          <Button kind="primary" isDisabled={to === null} onPress={() => openMovePlan(to!, 'move.start', { from })}>
            {t('action.start')}
          </Button>
        </div>
      </Panel>
    </>
  );
}
