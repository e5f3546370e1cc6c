import type { Protocol } from '../protocol.ts';
import { Smtp, whileStarting } from './decoder.ts';
import { IMPLICIT_TLS_PORT, relay } from './relay.ts';

export const smtp: Protocol = {
  title: 'SMTP',
  traits: { hasTransactions: false, effect: 'sends', usuallyCaches: false, carriesMail: true },
  schemes: { smtp: {} },
  port: 25,
  speaksFirst: 'dependency',
  // FTP greets alike. The decoder gives up on it at the first command.
  detects: (first) => /^220[ \r\n-]/.test(first.toString('latin1', 0, 4)),
  decoder: (session) => new Smtp(session),
  whileStarting,
  provider: { ports: [25, IMPLICIT_TLS_PORT, 587, 2_525], relay },
};
