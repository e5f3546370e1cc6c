import type { Protocol } from '../protocol.ts';
import { decoder } from './decoder.ts';
import { HEADER } from './frames.ts';
import { whileStarting } from './starting.ts';

export const amqp: Protocol = {
  title: 'AMQP 0-9-1',
  traits: { hasTransactions: false, effect: 'sends', usuallyCaches: false, isBroker: true },
  schemes: { amqp: {}, pyamqp: {} },
  port: 5_672,
  speaksFirst: 'caller',
  detects: (first) => first.toString('latin1').startsWith(HEADER),
  decoder,
  whileStarting,
  images: { named: /^(rabbitmq(?![-_]exporter)|lavinmq|(py)?amqp:)/, logins: () => [] },
};
