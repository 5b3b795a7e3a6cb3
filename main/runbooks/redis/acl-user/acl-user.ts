// Creates, changes or deletes an ACL user on every node or on none. A password is changed in two runs: the first adds the new one, the second
// removes the old ones when all applications know the new one.

import { text } from '../../../../shared/text.ts';
import { splitAclRules } from '../../../redis/acl/acl-rules.ts';
import { defineRunbook, type Step } from '../../../runbook/runbook.ts';
import { choice, field, journalledAct, wordsIn } from '../../parts.ts';
import { redisCli } from '../nodes/redis-cli.ts';
import { changeEverywhere, isChanged, putBack, saveEverywhere } from './change-user.ts';
import { aclChecks, canStillSignIn } from './checks.ts';
import { Parameters, planAclUser, type AclUserData } from './plan.ts';
import { acceptedIn, IMPACT_FIELD } from '../parity/findings.ts';

export const redisAclUser = defineRunbook({
  id: 'redis.acl-user',
  area: 'redis',
  effect: 'write',
  intends: ({ change, rules, impact }: AclUserData) => [
    ...acceptedIn({ impact }),
    change === 'delete' || /(^| )off( |$)/i.test(rules ?? '') ? 'refuses-clients' : 'changes-settings',
  ],
  texts: wordsIn(import.meta.dirname, '../parity'),
  fields: [
    { ...field('user', 'text', false), required: true },
    choice('change', 'set', ['set', 'copy', 'retire', 'delete'], { hasHelp: false }),
    { ...field('rules', 'text'), when: { name: 'change', in: ['set'] } },
    { ...field('password', 'password-hash'), when: { name: 'change', in: ['set'] } },
    { ...field('from', 'redis-node', false), when: { name: 'change', in: ['copy'] } },
    IMPACT_FIELD,
  ],
  parameters: Parameters,
  plan: planAclUser,
  steps: (data: AclUserData): readonly Step[] => [
    ...aclChecks(data),
    {
      kind: 'act',
      id: 'change',
      title: text('act.change', { user: data.user }),
      commands: data.nodes.map(({ label }) => ({ where: label, command: redisCli(label, ...typed(data)) })),
      cancellable: true,
      observe: (context) => isChanged(context, data),
      act: (context) => changeEverywhere(context, data),
      cleanUpTitle: text('cleanUp.change', { user: data.user }),
      cleanUp: (context) => putBack(context, data),
    },
    {
      kind: 'verify',
      id: 'works',
      title: text('verify.works'),
      timeoutMs: 10_000,
      pollMs: 500,
      // Before anything is saved: what fails here is undone.
      read: (context) => canStillSignIn(context, data),
    },
    journalledAct('saved', {
      id: 'save',
      title: text('act.save'),
      cancellable: false,
      act: (context) => saveEverywhere(context, data),
    }),
  ],
});

/** What it comes to, without what is secret. */
function typed({ user, change, rules, password }: AclUserData): readonly string[] {
  if (change === 'delete') return ['ACL', 'DELUSER', user];
  return [
    'ACL',
    'SETUSER',
    user,
    ...(password === null ? [] : ['#…']),
    ...(rules === null ? ['…'] : splitAclRules(rules)),
  ];
}
