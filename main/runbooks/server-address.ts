// Addresses of servers that are in no cluster or set yet, as an operator enters them.

import { z } from 'zod';
import type { AppError } from '../../shared/errors.ts';
import { appError } from '../kit/app-error.ts';
import { normaliseTypedInput } from '../../shared/input/typed-text.ts';

const ADDRESS = /^(\[[0-9a-fA-F:.]+\]|[\w.-]+):(\d{1,5})$/;
const PORTS = /^(\[[0-9a-fA-F:.]+\]|[\w.-]+):(\d{1,5})-(\d{1,5})$/;
/** A typing error in a port must not become thousands of servers. */
const MAX_PORTS = 1000;

/** `usual`: the port in the example that an error gives. `field`: of the form. */
export const serverAddressSchema = (usual: number, field = 'server') =>
  z
    .string()
    .overwrite(normaliseTypedInput)
    .transform((given) => {
      if (ADDRESS.test(given)) return given;
      throw notAnAddress(given, String(usual), field);
    });

/** Parted by commas or blanks, each once. `host:7001-7006` are six. */
export const serverAddressListSchema = (usual: string, field = 'servers') =>
  z.string().transform((list) => [
    ...new Set(
      normaliseTypedInput(list)
        .split(/[\s,]+/)
        .flatMap((given) => (given === '' ? [] : serversIn(given, usual, field))),
    ),
  ]);

function serversIn(given: string, usual: string, field: string): readonly string[] {
  if (ADDRESS.test(given)) return [given];
  const [, host, first, last] = PORTS.exec(given) ?? [];
  const count = Number(last) - Number(first) + 1;
  if (host === undefined || !(count > 0 && count <= MAX_PORTS)) throw notAnAddress(given, usual, field);
  return Array.from({ length: count }, (_, index) => `${host}:${Number(first) + index}`);
}

function notAnAddress(given: string, usual: string, field: string): AppError {
  const ports = /^\d{1,5}(-\d{1,5})?$/.test(given) ? given : usual;
  const example = `10.0.0.5:${ports}`;
  return appError('bad_request', 'redis.no-server-address', { given, example }, { details: { field } });
}
