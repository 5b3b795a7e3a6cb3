// Passwords of databases that others on this machine can read. What is found is never sent: only where it lies.

import { defineRpcCall, EmptyInput } from './define.ts';

export interface ExposedSecret {
  readonly id: string;
  readonly kind: 'process' | 'container' | 'file';
  /** `node server.js (812)`, the name of a container, a path. */
  readonly where: string;
  /** The address without its password, or the name of the setting: `mongodb://shop_app@db-1:27017`, `REDIS_PASSWORD`. */
  readonly what: string;
}

export interface ExposedSecrets {
  readonly atMs: number;
  readonly found: readonly ExposedSecret[];
  /** What could be looked at. */
  readonly looked: { readonly processes: number; readonly containers: number | null; readonly files: number };
}

export const exposedSecretsContract = { 'secrets.exposed': defineRpcCall<ExposedSecrets>()('read', EmptyInput) };
