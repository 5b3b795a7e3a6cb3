// One member of a replica set, asked once a tick: its own figures, and where it is the one to ask, what it says of the set.

import type { Document, MongoClient, MongoClientOptions } from 'mongodb';
import { isCooldownOver, type Clock } from '../../../../shared/clock.ts';
import { AppError } from '../../../../shared/errors.ts';
import { discardAs } from '../../../../shared/errors/discard.ts';
import type { MongoClientRejection } from '../../../../shared/model/mongo.ts';
import { readOnlySessionError } from '../../connect/server-error.ts';
import { CERT_RECHECK_INTERVAL_MS, certificateRemainingMs, type CertificateValidity } from '../../connect/tls-files.ts';
import { SERVER_DOWN_AFTER_MS, AUTH_FAILURE_BACKOFF_MS, ServerPoller } from '../../connect/server-watch.ts';
import { withTimeout } from '../../../kit/within-time.ts';
import { mongoUriForHosts, withCertificateListener } from '../wire/client-settings.ts';
import {
  isMongosError,
  isWithheld,
  isNoReplicaSetError,
  isRefused,
  isUnspecificError,
  isAuthRequiredError,
  toMongoError,
} from '../errors.ts';
import { closeMongoClient, createGuardedMongoClient } from '../wire/guarded-client.ts';
import { marsadOpcounters, type OpcounterValues } from '../wire/own-operations.ts';
import { MOVE_FENCE_MARK } from '../mongo-access.ts';
import type { RefusedCommands } from '../rights.ts';
import { HostMetricsPoller, EMPTY_HOST_METRICS, type HostMetrics } from './machine.ts';
import { decodeLazily } from './lazy-reply.ts';
import { SERVER_STATUS_COMMAND } from './member-figures.ts';
import { ClientRefusalWatch, writeCommandCount } from './refusals.ts';
import {
  parseHelloReply,
  parseReplicaSetStatus,
  parseUserWriteBlock,
  subdocumentOf,
  type MongoHelloReply,
  type ReplicaSetStatus,
} from './set-status.ts';
import { appError, errorPart } from '../../../kit/app-error.ts';
import { clockAheadMs } from '../../connect/server-clock.ts';
import { RunningWorkWatch, type RunningWork } from '../health/running-work.ts';

export interface MemberPollResult extends RunningWork {
  /** The middle of the round trip. */
  readonly atMs: number;
  readonly tookMs?: number;
  /** Null where the user may not run serverStatus. */
  readonly serverStatus: Document | null;
  /** What this process had sent to the member by then. */
  readonly own?: OpcounterValues;
  readonly hello: MongoHelloReply;
  /** replSetGetStatus, when it was asked for and allowed. */
  readonly setStatus: ReplicaSetStatus | null;
  readonly version: string;
  readonly machine: HostMetrics;
  /** How long its certificate is still valid, when it ends soon. */
  readonly certificateMs: number | null;
  readonly clockAheadMs?: number;
  readonly refusals?: readonly MongoClientRejection[];
  readonly hasMoveFence?: boolean;
}

export interface MongoMemberWatchOptions {
  readonly host: string;
  readonly options: MongoClientOptions;
  readonly isArbiter: boolean;
  /** The set that the connection names. */
  readonly setName: string | undefined;
  readonly clock: Clock;
  /** Why the way to a host failed, where more is known of it than the driver hears. */
  readonly wayFailure: (host: string) => AppError | undefined;
}

/** The figures of the storage engine cost the server almost as much as all others, and only three of its cache are used. */
const ENGINE_EVERY_MS = 10_000;

export class MongoMemberWatch extends ServerPoller<MemberPollResult, { readonly withSetStatus: boolean }> {
  readonly host: string;
  readonly client: MongoClient;
  readonly #isArbiter: boolean;
  readonly #setName: string | undefined;
  readonly #wayFailure: MongoMemberWatchOptions['wayFailure'];
  readonly #machine: HostMetricsPoller;
  readonly #refusals = new ClientRefusalWatch((command) => this.#run(command));
  readonly #work = new RunningWorkWatch((command) => this.#run(command));
  readonly #refused: RefusedCommands = new Map();
  #engineReadMs = 0;
  #closed = false;
  #processId = '';
  readonly #open: () => MongoClient;
  #certificate: CertificateValidity | null = null;
  #certificateSeenMs = 0;
  #isLookingAnew = false;
  #isMarkRefused = false;

  constructor({ host, options, isArbiter, setName, clock, wayFailure }: MongoMemberWatchOptions) {
    super(errorPart('server.mongo', { where: host }), clock);
    this.host = host;
    const withCheck = withCertificateListener(options, (life) => this.sawCertificate(life));
    this.#open = () =>
      createGuardedMongoClient(mongoUriForHosts([host]), withCheck, () => {
        throw readOnlySessionError();
      });
    this.client = this.#open();
    this.#isArbiter = isArbiter;
    this.#setName = setName;
    this.#machine = new HostMetricsPoller((command) => this.#runLarge(command), clock);
    this.#wayFailure = wayFailure;
    this.client.on('serverDescriptionChanged', ({ newDescription: { topologyVersion } }) => {
      if (topologyVersion) this.#processId = String(topologyVersion.processId);
    });
    // The monitor notices a refused connection at once; a command would wait for it to come back.
    this.client.on('serverHeartbeatFailed', ({ failure }) => {
      if (this.pending !== undefined || this.answer !== null) this.#note(toMongoError(failure, host));
      this.giveUp();
    });
  }

  sawCertificate(life: CertificateValidity | null): void {
    this.#certificateSeenMs = this.clock.now();
    this.#certificate = life;
  }

  /** The first true reason stays until a better one comes: what follows is often only that a connection was closed. */
  #note(said: AppError): void {
    const failure = (said.code === 'unreachable' && this.#wayFailure(this.host)) || said;
    if (this.lastError === null || !isUnspecificError(failure))
      this.lastError = failure.code === 'timeout' ? this.silence() : failure;
  }

  protected restAfter(error: AppError): number {
    this.#note(error);
    return error.code === 'denied' ? AUTH_FAILURE_BACKOFF_MS : 0;
  }

  /** An arbiter refuses everything, because it has no users. */
  get refused(): RefusedCommands {
    return this.#isArbiter ? new Map() : this.#refused;
  }

  protected async exchange({ withSetStatus }: { readonly withSetStatus: boolean }): Promise<MemberPollResult> {
    try {
      // First, and alone: of two commands that connect at once, one would only hear that the other gave up.
      await this.#connected();
      const [sentMs, machineMs] = [this.clock.now(), Date.now()];
      // A server outside a set counts each such question as an error of its users.
      const isAlone = this.answer?.hello.state === 'STANDALONE';
      const [serverStatus, setStatus] = await Promise.all([
        this.#serverStatus(),
        withSetStatus && !isAlone ? this.#setStatus() : null,
      ]);
      const own = marsadOpcounters(this.#processId);
      // Without a set it is a server by itself or a mongos, and only hello tells which.
      const needsHello = serverStatus === null || (serverStatus['repl'] === undefined && !isAlone);
      const hello = needsHello ? await this.#run({ hello: 1 }) : subdocumentOf(serverStatus, 'repl');
      const version = serverStatus === null ? await this.#version() : String(serverStatus['version'] ?? '');
      const atMs = (sentMs + this.clock.now()) / 2;
      const machine = serverStatus === null ? EMPTY_HOST_METRICS : this.#machine.read();
      const certificateMs = this.#certificateMs(atMs);
      const answer = {
        atMs,
        // The first poll also opens a connection.
        ...(this.answer && { tookMs: 2 * (atMs - sentMs) }),
        serverStatus,
        own,
        hello: parseHelloReply(hello),
        setStatus,
        version,
        machine,
        certificateMs,
        clockAheadMs: clockAheadMs(Number((serverStatus ?? hello)['localTime']), machineMs, Date.now()) || 0,
      };
      this.#checkSetName(answer.hello);
      if (serverStatus === null) return answer;
      // One after the other: a member at its connection limit has no further connection to give.
      const refusals = await this.#refusals.read(serverStatus, atMs);
      const isBlocked =
        ['PRIMARY', 'SECONDARY'].includes(answer.hello.state) && parseUserWriteBlock(serverStatus) !== null;
      const hasMoveFence = isBlocked && (await this.#hasMarkOfMove());
      return { ...answer, refusals, hasMoveFence, ...(await this.#work.read(serverStatus, atMs)) };
    } catch (error) {
      throw toMongoError(error, this.host);
    }
  }

  /** False also for a user who may not read it. */
  async #hasMarkOfMove(): Promise<boolean> {
    if (this.#isMarkRefused) return false;
    try {
      const { collection, document } = MOVE_FENCE_MARK;
      const fences = this.client.db(collection.database).collection<typeof document>(collection.name);
      return (await fences.findOne(document, { maxTimeMS: SERVER_DOWN_AFTER_MS })) !== null;
    } catch (error) {
      if (!isRefused(error)) throw error;
      this.#isMarkRefused = true;
      return false;
    }
  }

  /** The address of a dead member may go to a server of another set, and a direct connection does not check that. */
  #checkSetName({ setName: found }: MongoHelloReply): void {
    const wanted = this.#setName;
    if (wanted !== undefined && found !== null && found !== wanted)
      throw appError('bad_request', 'mongo.in-other-set', { host: this.host, found, wanted });
  }

  #certificateMs(atMs: number): number | null {
    const leftMs = certificateRemainingMs(this.#certificate, atMs);
    if (leftMs === null) return null;
    if (isCooldownOver(this.#certificateSeenMs + CERT_RECHECK_INTERVAL_MS, CERT_RECHECK_INTERVAL_MS, atMs)) {
      this.#certificateSeenMs = atMs;
      this.#isLookingAnew = true;
      const another = this.#open();
      const end = (): Promise<void> => {
        this.#isLookingAnew = false;
        return closeMongoClient(another);
      };
      void another.connect().then(end, end); // the next tick says what is wrong
    }
    // The one it knows may have been replaced days ago: that must not call anybody.
    return this.#isLookingAnew ? (this.answer?.certificateMs ?? null) : leftMs;
  }

  /** Null where the user may not run it. */
  async #serverStatus(): Promise<Document | null> {
    if (this.#refused.has('serverStatus')) return null;
    try {
      const nowMs = this.clock.now();
      // The counters of commands are large, and matter only where clients write.
      const takesWrites = !['SECONDARY', 'ARBITER'].includes(this.answer?.hello.state ?? '');
      const command = { ...SERVER_STATUS_COMMAND, metrics: takesWrites ? 1 : 0 };
      const engine = this.answer?.serverStatus?.['wiredTiger'] as Document | undefined;
      if (engine !== undefined && !isCooldownOver(this.#engineReadMs + ENGINE_EVERY_MS, ENGINE_EVERY_MS, nowMs)) {
        const failed = writeCommandCount(this.answer!.serverStatus!, 'failed');
        const status = await this.#runLarge({ ...command, wiredTiger: 0 });
        // Only WiredTiger counts the conflicts that fail a transaction, so the next poll reads it after a failed write.
        if (takesWrites && writeCommandCount(status, 'failed') !== failed) this.#engineReadMs = nowMs - ENGINE_EVERY_MS;
        return { ...status, wiredTiger: engine };
      }
      const status = await this.#runLarge(command);
      this.#engineReadMs = nowMs;
      return status;
    } catch (error) {
      return this.#noteRefusal('serverStatus', error);
    }
  }

  /** Null where the user may not run it, or the member belongs to no set. */
  async #setStatus(): Promise<ReplicaSetStatus | null> {
    if (this.#refused.has('replSetGetStatus')) return null;
    try {
      return parseReplicaSetStatus(await this.#run({ replSetGetStatus: 1 }));
    } catch (error) {
      if (isNoReplicaSetError(error) || isMongosError(error)) return null;
      return this.#noteRefusal('replSetGetStatus', error);
    }
  }

  /** A refused command costs a part of the page. A missing login is an error, except on an arbiter, which has no users. */
  #noteRefusal(command: string, error: unknown): null {
    if (!isRefused(error) || (isAuthRequiredError(error) && !this.#isArbiter)) throw error;
    this.#refused.set(command, isWithheld(error));
    return null;
  }

  /** What the member says of the set, now: for a tick in which the member that was to be asked did not answer. */
  async readSetStatus(timeoutMs: number): Promise<ReplicaSetStatus | null> {
    const asked = withTimeout(this.#setStatus(), { clock: this.clock, timeoutMs });
    return asked.catch(discardAs('probe', null)); // the next tick says why
  }

  /** Null where it does not tell. */
  async readSetId(timeoutMs: number): Promise<string | null> {
    const reply = await withTimeout(this.#run({ replSetGetConfig: 1 }), { clock: this.clock, timeoutMs }).catch(
      discardAs('unknown', null),
    );
    return reply?.['config']?.settings?.replicaSetId?.toString() ?? null;
  }

  async #version(): Promise<string> {
    if (this.answer !== null && this.answer.version !== '') return this.answer.version;
    const { version } = await this.#run({ buildInfo: 1 }).catch((error: unknown): Document => {
      if (isWithheld(error)) return {};
      throw error;
    });
    return String(version ?? '');
  }

  /** A closed client would silently connect again. */
  async #connected(): Promise<MongoClient> {
    if (this.#closed) throw appError('cancelled', 'mongo.connection-mongodb-closed');
    return this.client.connect();
  }

  async #runLarge(command: Document): Promise<Document> {
    return decodeLazily(await this.#run(command, true));
  }

  async #run(command: Document, raw = false): Promise<Document> {
    const client = await this.#connected();
    return client.db('admin').command(command, { maxTimeMS: SERVER_DOWN_AFTER_MS, raw });
  }

  async close(): Promise<void> {
    this.#closed = true;
    this.client.removeAllListeners();
    await closeMongoClient(this.client);
  }
}
