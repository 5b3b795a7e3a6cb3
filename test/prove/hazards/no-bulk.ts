// The runbooks and commands that have no row in the table, each with the reason.

import { spare } from './rows.ts';

const those = (reason: string, names: string) => spare(reason, ...names.trim().split(/\s+/));

export const WITHOUT_ROW: Readonly<Record<string, string>> = {
  ...those(
    'it changes roles, members, settings or processes, and the servers replicate the data themselves',
    `redis.failover redis.create-cluster redis.add-node redis.meet-nodes redis.give-up-shard redis.follow redis.restart-nodes
    redis.configure redis.sentinel-failover redis.sentinel-monitor redis.sentinel-set redis.sentinel-reset redis.sentinel-login
    redis.set-primary redis.announce redis.disconnect-client redis.kill-script
    mongo.failover mongo.initiate mongo.add-member mongo.remove-member mongo.force-reconfigure mongo.change-member
    mongo.restart-members mongo.finish-upgrade mongo.resync-member mongo.resize-oplog mongo.renew-certificates
    mongo.kill-operation mongo.unblock mongo.profiler applications.watch
    road.cluster-mode road.grow-cluster road.grow-set road.plain-redis road.replica-set`,
  ),
  ...those(
    'it changes users or passwords',
    'redis.acl-user redis.node-password redis.replica-login mongo.create-user mongo.create-users mongo.change-user mongo.rotate-password mongo.require-login',
  ),
  ...those(
    'it has one side of redis.copy-from, with the same reader or writer, and a file on the other',
    'export-keys redis.import',
  ),
  ...those('it copies with the steps of mongo.copy-from and redis.copy-from', 'staging.refresh'),
  ...those(
    'it copies with the reader and writer of the copies, and meets its faults in the proof `losses`',
    'move move.start move.switch move.back move.resync move.finish',
  ),
  ...those('it reads with the survey of staging.refresh, and changes no server', 'masks'),
  ...those('it moves slots with the steps of redis.rebalance', 'redis.remove-node road.spread-slots'),
  ...those(
    'it sends one command, or works on one key or document',
    `redis.edit-key redis.command mongo.command mongo.edit-document mongo.insert-document mongo.aggregate
    mongo.create-collection mongo.rename-collection mongo.drop-collection mongo.set-validator backup.release
    key value redis-command mongo-command`,
  ),
  ...those(
    'it changes the bookkeeping of one stream’s group, and no entry passes or is deleted',
    'redis.consumer-group redis.consumer redis.pending-entries',
  ),
  ...those(
    'the server does the work on indexes or storage, and no document passes',
    'mongo.try-index mongo.create-index mongo.roll-index mongo.drop-index mongo.reindex mongo.compact mongo.validate',
  ),
  ...those('it measures with data of its own', 'redis.benchmark redis.watch-misses mongo.measure-writes'),
  ...those(
    'it works on files and stores, and reaches no database: see the proofs `damage` and `formats`',
    `backup.verify backup.copy backup.copy-missed backup.import backup.adopt-dump backup.adopt-rdb backup.unpack
    backup.accept-size backup.accept-store backup.claim backup.rotate-key import-diagnostics runs.discard-undo`,
  ),
  ...those('it writes with the batches of backup.revert, or with the steps of the runbook that it calls', 'runs.undo'),
  ...those(
    'it restores with the steps of backup.restore, to servers that hold nothing else',
    'backup.drill backup.prove-replay',
  ),
  ...those('continuous backup meets its hazards in the proof `any-second`; the rest only lists', 'backups'),
  ...those(
    'it works on application servers or a CDN',
    `apps.deploy apps.drain apps.undrain apps.load apps.soak cdn.purge-cloudflare cdn.purge-nginx road.add-apps road.switch-apps
    apps cdn vitals images`,
  ),
  ...those(
    'it is a runbook file of checks, manual steps and other runbooks',
    `backup.check-daily deploy.prepare deploy.production deploy.rolling emergency.data-breach emergency.degradation
    emergency.total-failure health.daily issue.disk-full issue.high-cpu issue.mongo-failover
    maintenance.weekly performance.hourly`,
  ),
  ...those(
    'it plans, starts or follows runbooks',
    'runbooks plan run runs schedule rehearse approval runbook worker serve',
  ),
  ...those(
    'it shows figures, a page or a sample',
    `fleet lag applications history logs slots cache keys scan consumers slowlog clients commandstats redis-monitor redis-subscribe
    search search-indexes sentinels config-diff cache-advice queries explain operations top indexes elections read-preferences pools pool-settings
    collections fields users report security exposed-passwords scorecard roadmap scale-out provision monitoring`,
  ),
  ...those(
    'it works on Marsad’s own files',
    'alerts incident manual saved-queries audit team backup-key connections about paths completion',
  ),
  ...those('it works on a lab', 'demo lab course school class-lab shop load exam certificate class'),
};
