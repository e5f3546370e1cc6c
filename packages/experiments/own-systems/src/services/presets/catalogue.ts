import { postgres } from './postgres.ts';
import { redis } from './redis.ts';

export const presets = { postgres, redis };
