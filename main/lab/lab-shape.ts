// What a lab consists of, as data: the demo's shape, or that of another fleet for rehearsals. Never names a server.

import { z } from 'zod';

const RedisShape = z.discriminatedUnion('mode', [
  z.strictObject({
    mode: z.literal('cluster'),
    /** Replicas per shard. */
    replicas: z.array(z.number().int().min(0)).min(1),
  }),
  z.strictObject({ mode: z.literal('standalone') }),
  z.strictObject({
    mode: z.literal('sentinel'),
    /** What the Sentinels call the primary. */
    name: z.string(),
    replicas: z.number().int().min(1),
    sentinels: z.number().int().min(1),
  }),
]);
export type RedisShape = z.infer<typeof RedisShape>;

const MemberShape = z.strictObject({
  priority: z.number().min(0).max(1000).optional(),
  votes: z.union([z.literal(0), z.literal(1)]).optional(),
  hidden: z.boolean().optional(),
  arbiterOnly: z.boolean().optional(),
});
export type MemberShape = z.infer<typeof MemberShape>;

const MongoShape = z.discriminatedUnion('mode', [
  z.strictObject({ mode: z.literal('set'), name: z.string().min(1).max(100), members: z.array(MemberShape).min(1) }),
  z.strictObject({ mode: z.literal('standalone') }),
]);
export type MongoShape = z.infer<typeof MongoShape>;

/** Null: the lab has none of that kind. */
export const LabShape = z.strictObject({ redis: RedisShape.nullable(), mongo: MongoShape.nullable() });
export type LabShape = z.infer<typeof LabShape>;

/** Sentinels hold no data, and do not count. */
export function redisNodeCount(shape: RedisShape): number {
  if (shape.mode === 'sentinel') return 1 + shape.replicas;
  return shape.mode === 'standalone' ? 1 : shape.replicas.reduce((sum, count) => sum + 1 + count, 0);
}

export function memberCount(shape: MongoShape): number {
  return shape.mode === 'standalone' ? 1 : shape.members.length;
}

/** For each replica, in the order of the nodes, the shard it belongs to: first replicas first. */
export function shardsOfReplicas(replicas: readonly number[]): number[] {
  const rounds = Array.from({ length: Math.max(0, ...replicas) }, (_, round) => round);
  return rounds.flatMap((round) => replicas.flatMap((count, shard) => (count > round ? [shard] : [])));
}

/** What the first console asks a supervisor to start. */
export const SupervisorOptions = z.strictObject({
  redisPorts: z.array(z.number().int()),
  mongoPorts: z.array(z.number().int()),
  /** Null: the demo's, as many servers as ports. With a shape, free ports are taken. */
  shape: LabShape.nullable(),
  size: z.strictObject({ documents: z.number().int().positive(), keys: z.number().int().positive() }),
  /** Null: filled with sample data. Else empty, and so that nothing but a restore decides what is in it. */
  scratch: z
    .strictObject({
      redisMemoryBytes: z.number().int().positive(),
      enablesDebug: z.boolean().optional(),
      redisProgram: z.string().optional(),
    })
    .nullable(),
});
export type SupervisorOptions = z.infer<typeof SupervisorOptions>;
