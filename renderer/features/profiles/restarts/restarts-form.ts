// The places where Marsad restarts servers, as the fields of a form, and back.

import { RestartTarget, type ComposeTarget, type SystemdTarget } from '../../../../shared/model/profile.ts';
import { sshHostToDraft, parseSshDraft, type SshDraft, type SshFormErrors } from '../ssh-form.ts';

export const SERVICE_MANAGERS = ['compose', 'systemd'] as const;

export interface RestartTargetDraft {
  readonly manager: (typeof SERVICE_MANAGERS)[number];
  readonly units: string;
  readonly project: string;
  readonly sudo: boolean;
  readonly ssh: SshDraft;
}

export interface RestartTargetFormErrors extends SshFormErrors {
  readonly units?: 'units';
  readonly project?: 'project';
}

export function restartTargetToDraft(place?: SystemdTarget | ComposeTarget): RestartTargetDraft {
  return {
    manager: place?.manager ?? 'compose',
    units: place?.manager === 'systemd' ? place.units.join(', ') : '',
    project: place?.manager === 'compose' ? place.project : '',
    sudo: place?.sudo ?? false,
    ssh: sshHostToDraft(place?.ssh),
  };
}

/** Problems are in the order of the drafts. */
export function parseRestartTargetDrafts(
  drafts: readonly RestartTargetDraft[],
  restartsPods: boolean,
): { readonly restarts?: RestartTarget[] } | { readonly problems: readonly RestartTargetFormErrors[] } {
  const read = drafts.map(placeOf);
  const restarts = read.flatMap(({ place }) => place ?? []);
  if (restarts.length < drafts.length) return { problems: read.map(({ problems }) => problems) };
  if (restartsPods) restarts.push({ manager: 'kubernetes' });
  return restarts.length === 0 ? {} : { restarts };
}

function placeOf({ manager, units, project, sudo, ssh }: RestartTargetDraft): {
  readonly place?: RestartTarget;
  readonly problems: RestartTargetFormErrors;
} {
  const names = manager === 'systemd' ? { units: units.match(/[^\s,،]+/g) } : { project: project.trim() };
  const { data } = RestartTarget.safeParse({ manager, ...names, ...(sudo && { sudo }) });
  const host = parseSshDraft(ssh);
  const problems: RestartTargetFormErrors = {
    ...(data === undefined && (manager === 'systemd' ? { units: 'units' } : { project: 'project' })),
    ...('problems' in host && host.problems),
    ...(ssh.isOn && ssh.hostKey.trim() === '' && { sshHostKey: 'sshHostKey' }),
  };
  return data && Object.keys(problems).length === 0 ? { place: { ...data, ...host }, problems } : { problems };
}
