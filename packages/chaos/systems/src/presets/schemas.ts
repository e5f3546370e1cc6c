import { etcdSchema } from './etcd/etcd.ts';
import { natsSchema } from './nats/nats.ts';
import { postgresSchema } from './postgres/postgres.ts';
import { redisSchema } from './redis/redis.ts';

/** The options of the built-in targets, by the name that `preset` takes. */
export const presetSchemas = { postgres: postgresSchema, nats: natsSchema, etcd: etcdSchema, redis: redisSchema };
