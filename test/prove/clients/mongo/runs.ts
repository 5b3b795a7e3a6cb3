// What operators do to MongoDB. Filters, validators and roles are taken from the MongoDB manual.

import { harmless, nth, risky, run, type Generator, type Order } from '../case.ts';
import { APP, DATABASE, DAY_MS, FIRST_LOG_ID, type Log } from './application.ts';
import { addressOf, type MongoSite, type Shape } from './site.ts';

type Runs = Generator<MongoSite>;

const [ORDERS, LOGS] = [`${DATABASE}.orders`, `${DATABASE}.logs`];

/** The first time it has to end "done". Later there may be nothing left to do. */
function once(site: MongoSite, runbookId: string, parameters: Order['parameters'] = {}): Order {
  const isFirst = !site.past.has(runbookId);
  site.past.add(runbookId);
  return (isFirst ? harmless : risky)(runbookId, parameters);
}

/** Changes of the members have to end "done" only on a plain set of three. */
function ofMembers(site: MongoSite, order: Order, onDone?: () => void): Order {
  const isHarmless = order.isHarmless && site.shape.topology === 'PSS' && !site.hasSpecialMembers;
  return {
    ...order,
    isHarmless,
    onDone() {
      site.hasSpecialMembers = true;
      onDone?.();
    },
  };
}

export const failover: Runs = (draw) => {
  const index = draw.int(0, 2);
  return [
    run(`mongo.failover to ${index === 2 ? 'any member' : `secondary ${index}`}`, async (site) => {
      const successor = (await site.withRole('secondary'))[index];
      return ofMembers(site, harmless('mongo.failover', successor ? { successor: addressOf(successor) } : {}));
    }),
  ];
};

const addMember: Runs = (draw) => {
  const kind = draw.of(['data', 'hidden', 'arbiter']);
  return [
    run(`mongo.add-member kind=${kind}`, async (site) => {
      const spare = await site.startSpare();
      const order = (kind === 'arbiter' ? risky : harmless)('mongo.add-member', { address: addressOf(spare), kind });
      return ofMembers(site, order, () => site.members.push(spare));
    }),
  ];
};

export const removeMember: Runs = (draw) => {
  const index = draw.of([0, 0, 1]);
  return [
    run(`mongo.remove-member: member ${index}, counted from the last`, (site) => {
      const member = nth(site.members.toReversed(), index)!;
      const onDone = (): void => void (site.members = site.members.filter((each) => each !== member));
      return ofMembers(site, risky('mongo.remove-member', { member: addressOf(member) }), onDone);
    }),
  ];
};

export const changeMember: Runs = (draw) => {
  const index = draw.of([0, 0, 1]);
  const [order, change] = draw.of([
    [harmless, { priority: '0' }],
    [harmless, { priority: '0', hidden: 'yes' }],
    [risky, { priority: '5' }],
    [risky, { priority: '0', votes: 'no' }],
    [risky, { priority: '0', hidden: 'yes', delaySeconds: '3600' }],
    [risky, { priority: '0', hidden: 'yes', votes: 'no', delaySeconds: '3600' }],
  ]);
  return [
    run(`mongo.change-member ${JSON.stringify(change)}: secondary ${index}, counted from the last`, async (site) => {
      const member = nth((await site.withRole('secondary')).toReversed(), index);
      return member && ofMembers(site, order('mongo.change-member', { member: addressOf(member), ...change }));
    }),
  ];
};

export const archive: Runs = (draw) => {
  const days = draw.of([30, 90, 150]);
  return [
    run(`mongo.archive logs older than ${days} days`, (site) =>
      once(site, 'mongo.archive', { namespace: LOGS, date: 'at', olderThan: `${days} d` }),
    ),
  ];
};

const deleteByRule: Runs = (draw) => {
  const id = FIRST_LOG_ID + BigInt(draw.int(1, 199));
  const spared = `user${draw.int(0, 19)}@test.example`;
  const [only, matches] = draw.of<readonly [string, (log: Log) => boolean]>([
    [`{_id: NumberLong("${id}")}`, ({ _id }) => _id === id],
    [`{_id: {$gt: NumberLong("${id}")}, level: 2}`, ({ _id, level }) => _id > id && level === 2],
    [`{mail: {$regex: '@test', $nin: ['${spared}']}}`, ({ mail }) => mail.includes('@test') && mail !== spared],
    [`{mail: {$regex: '@test', $ne: '${spared}'}}`, ({ mail }) => mail.includes('@test') && mail !== spared],
    ['{level: {$in: [0, 1]}, mail: /^USER1@/i}', ({ level, mail }) => level < 2 && mail.startsWith('user1@')],
  ]);
  return [
    run(`mongo.archive deletes ${only}`, (site) => {
      const order = once(site, 'mongo.archive', { namespace: LOGS, what: 'delete', only });
      const isHarmless = order.isHarmless && site.application.hasLog(matches);
      return { ...order, isHarmless, onDone: () => site.application.expectLogsGone(matches) };
    }),
  ];
};

const editDocument: Runs = (draw) => {
  const id = FIRST_LOG_ID + BigInt(draw.int(0, 25));
  const parameters = { namespace: LOGS, id: `NumberLong("${id}")`, set: '{level: 9}' };
  return [
    run(`mongo.edit-document ${parameters.id}`, (site) => {
      const order = once(site, 'mongo.edit-document', parameters);
      const isHarmless = order.isHarmless && site.application.hasLog(({ _id }) => _id === id);
      return { ...order, isHarmless, onDone: () => site.application.expectLevel(id, 9) };
    }),
  ];
};

const createIndex: Runs = (draw) => {
  const [order, parameters] = draw.of<readonly [typeof risky, Order['parameters']]>([
    [harmless, { namespace: ORDERS, keys: '{customer: 1, at: -1}' }],
    [harmless, { namespace: ORDERS, keys: '{number: 1}', unique: 'true' }],
    [risky, { namespace: ORDERS, keys: '{customer: 1}', unique: 'true' }],
    [risky, { namespace: LOGS, keys: '{at: 1}', expireAfterSeconds: String(100 * 86_400) }],
  ]);
  const isTooOld = ({ at }: Log): boolean => 'expireAfterSeconds' in parameters && Date.now() - +at > 100 * DAY_MS;
  return [
    run(`mongo.create-index ${JSON.stringify(parameters)}`, (site) => {
      const { isHarmless } = once(site, 'mongo.create-index');
      const onDone = (): void => {
        site.application.expectLogsGone(isTooOld);
        if ('expireAfterSeconds' in parameters) site.past.add('mongo.archive');
      };
      return { ...(isHarmless ? order : risky)('mongo.create-index', parameters), onDone };
    }),
  ];
};

const setValidator: Runs = (draw) => {
  const mode = draw.of(['refuse', 'spare', 'warn']);
  const [validator, fits] = draw.of([
    ['{$jsonSchema: {required: ["customer", "state"]}}', true],
    ['{state: {$in: ["open", "paid"]}}', true],
    ['{$jsonSchema: {required: ["currency"]}}', false],
    ['{number: {$type: "string"}}', false],
  ]);
  return [
    run(`mongo.set-validator ${validator} mode=${mode}`, (site) => {
      const order = once(site, 'mongo.set-validator', { namespace: ORDERS, validator, mode });
      return fits || mode === 'warn' ? order : { ...order, isHarmless: false };
    }),
  ];
};

const changeUser: Runs = (draw) => {
  const user = `${APP.username}@${DATABASE}`;
  const order = draw.of([
    risky('mongo.rotate-password', { user }),
    risky('mongo.change-user', { user, roles: `readWrite@${DATABASE}, read@logs` }),
    risky('mongo.change-user', { user, roles: `read@${DATABASE}` }),
    risky('mongo.change-user', { user, roles: 'readWrite@other' }),
    risky('mongo.change-user', { user, change: 'drop' }),
  ]);
  return [run(`${order.runbookId} ${JSON.stringify(order.parameters)}`, () => order)];
};

const maintain: Runs = (draw) => {
  const [runbookId, parameters] = draw.of<readonly [string, Order['parameters']]>([
    ['mongo.validate', { collections: LOGS }],
    ['mongo.resize-oplog', { sizeMb: '2000' }],
    ['mongo.measure-writes', {}],
    ['backup.take', { what: 'mongo' }],
  ]);
  return [
    run(runbookId, (site) => {
      const order = once(site, runbookId, parameters);
      return { ...order, isHarmless: order.isHarmless && !site.hasSpecialMembers };
    }),
  ];
};

const ON_DATA = [archive, deleteByRule, deleteByRule, editDocument, createIndex, setValidator];

export function runsOf({ topology, hasLogin }: Shape): Runs[] {
  if (topology === 'shard') return [...ON_DATA, archive, archive, archive];
  const onMembers = topology === 'P' ? [] : [failover, failover, addMember, removeMember, changeMember, changeMember];
  return [...ON_DATA, maintain, ...onMembers, ...(hasLogin ? [changeUser, changeUser] : [])];
}
