// The SSH host of a connection as the fields of a form, and back.

import { formatAddress } from '../../../shared/address.ts';
import { SshHost } from '../../../shared/model/profile.ts';
import { normaliseTypedInput } from '../../../shared/input/typed-text.ts';

export interface SshDraft {
  readonly isOn: boolean;
  /** With its port, where that is not 22. */
  readonly host: string;
  readonly username: string;
  readonly keyFile: string;
  readonly asksPassword: boolean;
  readonly hostKey: string;
}

export interface SshFormErrors {
  readonly sshHost?: 'sshHost';
  readonly sshUser?: 'sshUser';
  readonly sshHostKey?: 'sshHostKey';
}

export function sshHostToDraft(ssh: SshHost | undefined): SshDraft {
  return {
    isOn: ssh !== undefined,
    host: ssh?.port === undefined ? (ssh?.host ?? '') : formatAddress({ host: ssh.host, port: ssh.port }),
    username: ssh?.username ?? '',
    keyFile: ssh?.keyFile ?? '',
    asksPassword: ssh?.asksPassword ?? false,
    hostKey: ssh?.hostKey ?? '',
  };
}

export function parseSshDraft(draft: SshDraft): { readonly ssh?: SshHost } | { readonly problems: SshFormErrors } {
  if (!draft.isOn) return {};
  const typed = draft.host.trim();
  const [, bracketed, plain, port] = /^(?:\[([^\]]+)\]|([^:]+))(?::(\d+))?$/.exec(normaliseTypedInput(typed)) ?? [];
  const [keyFile, hostKey] = [draft.keyFile.trim(), draft.hostKey.trim()];
  const parsed = SshHost.safeParse({
    host: bracketed ?? plain ?? typed,
    ...(port === undefined ? {} : { port: Number(port) }),
    username: draft.username.trim(),
    ...(keyFile === '' ? {} : { keyFile }),
    ...(draft.asksPassword ? { asksPassword: true } : {}),
    ...(hostKey === '' ? {} : { hostKey }),
  });
  if (parsed.success) return { ssh: parsed.data };
  const wrong = new Set(parsed.error.issues.map(({ path }) => path[0]));
  return {
    problems: {
      ...(wrong.has('host') || wrong.has('port') ? { sshHost: 'sshHost' } : {}),
      ...(wrong.has('username') ? { sshUser: 'sshUser' } : {}),
      ...(wrong.has('hostKey') ? { sshHostKey: 'sshHostKey' } : {}),
    },
  };
}
