import type { Purpose } from '../wire/response-loss.ts';
import { READ_ONLY } from './read-only.ts';

const setOf = (names: string): ReadonlySet<string> => new Set(names.split(/\s+/));

const setup = setOf('ASKING AUTH CLIENT COMMAND HELLO INFO PING QUIT READONLY READWRITE RESET SELECT');

/** The server's own list, then the reads of modules that a plain build lacks, then others that change no data. */
const reads = setOf(`${READ_ONLY}

  BF.CARD BF.EXISTS BF.INFO BF.MEXISTS CF.COUNT CF.EXISTS CF.MEXISTS CMS.QUERY FT.AGGREGATE FT.INFO FT.SEARCH
  JSON.ARRINDEX JSON.ARRLEN JSON.GET JSON.MGET JSON.OBJKEYS JSON.OBJLEN JSON.STRLEN JSON.TYPE TOPK.LIST TOPK.QUERY
  TS.GET TS.INFO TS.MGET TS.MRANGE TS.MREVRANGE TS.RANGE TS.REVRANGE

  MEMORY OBJECT XINFO
  DISCARD ECHO LASTSAVE LATENCY MULTI PUBSUB ROLE SCRIPT SLOWLOG TIME UNWATCH WAIT WAITAOF WATCH
  ACL|WHOAMI CLUSTER|INFO CLUSTER|KEYSLOT CLUSTER|NODES CLUSTER|SHARDS CLUSTER|SLOTS CONFIG|GET FUNCTION|LIST MODULE|LIST`);

export const isSubscription = (name: string): boolean => /^[PS]?(UN)?SUBSCRIBE$/.test(name);

/** Any command that is not listed may write. Both words are in capitals. */
export function purposeOfCommand(name: string, argument: string): Purpose {
  if (setup.has(name) || isSubscription(name)) return 'setup';
  return reads.has(name) || reads.has(`${name}|${argument}`) ? 'read' : 'write';
}
