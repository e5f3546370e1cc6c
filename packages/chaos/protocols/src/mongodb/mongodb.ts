import type { Protocol } from '../protocol.ts';
import { decoder } from './decoder.ts';
import { whileStarting } from './hello.ts';
import { isRequest } from './messages.ts';

export const mongodb: Protocol = {
  title: 'MongoDB',
  traits: { hasTransactions: true, effect: 'stores', usuallyCaches: false, storesDocuments: true },
  schemes: { mongodb: {} },
  port: 27_017,
  speaksFirst: 'caller',
  detects: isRequest,
  decoder,
  whileStarting,
  images: {
    named: /^(percona-server-)?mongo(db(-(community-server|enterprise-server|atlas-local))?)?($|[:@])/,
    logins({ variable }, ofCaller) {
      const either = (name: string) => variable(`MONGO_INITDB_ROOT_${name}`, `MONGODB_INITDB_ROOT_${name}`);
      const password = variable('MONGODB_ROOT_PASSWORD');
      const ofBitnami = password ? [{ user: variable('MONGODB_ROOT_USER') ?? 'root', password }] : [];
      return [{ user: either('USERNAME'), password: either('PASSWORD') }, ...ofBitnami, ofCaller];
    },
  },
};
