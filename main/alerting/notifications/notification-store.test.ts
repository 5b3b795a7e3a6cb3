import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryKeystore } from '../../settings/secret-scopes.ts';
import { createNotificationSecrets } from './notification-store.ts';

const at = (host) => ({ email: { host, port: 465, security: 'tls' }, webhook: { url: `https://${host}/` } });

test('a typed secret does not follow its channel to another receiver; one of the environment does', async () => {
  for (const available of [true, false])
    for (const name of ['smtpPassword', 'webhookSecret']) {
      const secrets = createNotificationSecrets({ ...memoryKeystore(), available }, {});
      await secrets.set(name, 'canary', at('a.test'));
      assert.deepEqual(
        [await secrets.of(name, at('b.test')), await secrets.of(name, at('a.test'))],
        [undefined, 'canary'],
      );
    }
  const ofService = createNotificationSecrets(memoryKeystore(), { MARSAD_SMTP_PASSWORD: 'canary' });
  for (const host of ['a.test', 'b.test']) assert.equal(await ofService.of('smtpPassword', at(host)), 'canary');
});
