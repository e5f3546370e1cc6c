import { mongodb } from './mongodb/service.ts';
import { mysql } from './mysql/service.ts';
import { postgres } from './postgres/service.ts';
import { rabbitmq } from './rabbitmq/service.ts';
import { redis } from './redis/service.ts';
import { smtp } from './smtp/service.ts';

export const presets = { postgres, mysql, mongodb, redis, rabbitmq, smtp };
