// What a step of a cure offers besides a runbook: a screen, a button for a lab's machine, or a command to run on a real one.

import type { CureStep } from '../../../../shared/model/health.ts';
import { useWords, sayText } from '../../../words/words.ts';
import commonEn from '../../../words/en.json';
import { ButtonLink, CopyButton } from '../../../components/Button.tsx';
import { marsadCommand, FILL_IN } from '../../../../shared/writers/marsad-command.ts';
import { ChooseLogButton } from '../../topology/machine/StartLog.tsx';
import { LabMachine } from '../../topology/machine/LabMachine.tsx';
import { linkOfCommand } from '../../../components/advice/advice-links.ts';

export function CureAction({ step }: { readonly step: CureStep }) {
  const t = useWords(commonEn);
  const link = step.command ? linkOfCommand(step.command, () => false) : undefined;
  if (link && 'place' in link) return <ButtonLink href={link.href}>{t(`place.${link.place}`)}</ButtonLink>;
  if (step.command === marsadCommand('fleet', [], { log: FILL_IN })) return <ChooseLogButton />;
  const address = step.starts ?? step.server;
  return (
    <>
      {step.command && (
        <span className="row gap-8 min-w-0">
          {step.machine && (
            <span className="small flex-none">
              {sayText({ key: 'diagnosis.on', values: { machine: step.machine } })}
            </span>
          )}
          <code dir="ltr" className="wrap-anywhere">
            {step.command}
          </code>
          <CopyButton text={step.command} kind="quiet" />
        </span>
      )}
      {address !== undefined && <LabMachine address={address} />}
    </>
  );
}
