import { test } from 'node:test';
import assert from 'node:assert/strict';
import { serverAddressSchema, serverAddressListSchema } from './server-address.ts';

test('several ports of a host are written as a range', () => {
  assert.deepEqual(serverAddressListSchema('7001-7006').parse('10.0.0.1:7901-7903, [::1]:7901 10.0.0.1:7902'), [
    '10.0.0.1:7901',
    '10.0.0.1:7902',
    '10.0.0.1:7903',
    '[::1]:7901',
  ]);
});

test('what is no address is refused with what to write instead', () => {
  for (const [given, example] of [
    ['7901-7906', '10.0.0.5:7901-7906'],
    ['10.0.0.1:7906-7901', '10.0.0.5:7001-7006'],
    ['10.0.0.1', '10.0.0.5:7001-7006'],
  ] as const)
    assert.throws(
      () => serverAddressListSchema('7001-7006').parse(`a:1, ${given}`),
      (error: { hint: string; message: string }) => {
        assert.ok(error.message.includes(given) && error.hint.includes(example), `${error.message} ${error.hint}`);
        return true;
      },
    );
  assert.throws(() => serverAddressSchema(6379).parse('7901'), { details: { field: 'server' } });
});
