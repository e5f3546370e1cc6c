import type { Protocol } from '../protocol.ts';
import { Http, whileStarting } from './decoder.ts';

export const http: Protocol = {
  title: 'HTTP/1',
  traits: { hasTransactions: false, effect: 'sends', usuallyCaches: false },
  schemes: { http: {} },
  port: 80,
  speaksFirst: 'caller',
  detects: (first) => /^[A-Z-]+ \S+ HTTP\/1\./.test(first.toString('latin1')),
  decoder: (session) => new Http(session),
  whileStarting,
};
