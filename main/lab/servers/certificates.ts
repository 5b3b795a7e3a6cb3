// Certificates for servers of the lab.

import { execFile } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { appError } from '../../kit/app-error.ts';
import type { ServerTlsFiles } from './redis-process.ts';

const run = promisify(execFile);

/**
 * An authority of its own, and a certificate of it for `localhost` and 127.0.0.1. Throws `not_found` where this machine has no openssl: Node
 * makes keys, and no certificates. `env`: of openssl.
 */
export async function makeCertificates(folder: string, days = 90, env = process.env): Promise<ServerTlsFiles> {
  await mkdir(folder, { recursive: true });
  const path = (name: string): string => join(folder, name);
  const openssl = (...args: string[]): Promise<{ stdout: string }> =>
    run('openssl', args, { cwd: folder, env }).catch((cause: unknown) => {
      throw (cause as NodeJS.ErrnoException).code === 'ENOENT' ? appError('not_found', 'lab.no-openssl') : cause;
    });
  const newKey = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes'];
  await openssl(
    'req',
    '-x509',
    ...newKey,
    '-keyout',
    'ca.key',
    '-out',
    'ca.crt',
    '-days',
    String(days),
    '-subj',
    '/CN=Marsad lab',
  );
  await openssl('req', ...newKey, '-keyout', 'server.key', '-out', 'server.csr', '-subj', '/CN=localhost');
  await writeFile(
    path('server.ext'),
    'subjectAltName=DNS:localhost,IP:127.0.0.1\nextendedKeyUsage=serverAuth,clientAuth\n',
  );
  const signing = [
    '-CA',
    'ca.crt',
    '-CAkey',
    'ca.key',
    '-CAcreateserial',
    '-extfile',
    'server.ext',
    '-days',
    String(days),
  ];
  await openssl('x509', '-req', '-in', 'server.csr', ...signing, '-out', 'server.crt');
  const { stdout: certificate } = await openssl('x509', '-in', 'server.crt');
  const { stdout: key } = await openssl('pkey', '-in', 'server.key');
  await writeFile(path('server.pem'), certificate + key, { mode: 0o600 });
  return certificateFiles(folder);
}

/** Where {@link makeCertificates} has put them. */
export function certificateFiles(folder: string): ServerTlsFiles {
  const path = (name: string): string => join(folder, name);
  return {
    caFile: path('ca.crt'),
    certFile: path('server.crt'),
    keyFile: path('server.key'),
    pemFile: path('server.pem'),
  };
}
