import { bounded, unique, utf8, withoutIds } from '../wire/shape.ts';
import { type Description, housekeeping } from '../wire/tapped-connection.ts';
import { purposeOfCommand } from './commands.ts';

const administration =
  /^(ACL|CLUSTER|CONFIG|DEBUG|ECHO|FUNCTION|LASTSAVE|LATENCY|MODULE|PUBSUB|ROLE|SCRIPT|SENTINEL|SLOWLOG|TIME|UNWATCH)$/;
const controls = new Map<string, Description['kind']>([
  ['MULTI', 'begin'],
  ['EXEC', 'commit'],
  ['DISCARD', 'rollback'],
]);

const counted = (words: readonly string[], at: number) => words.slice(at + 1, at + 1 + Number(words[at]));

/** The keys of the commands whose first argument is not their only key. */
const keyFinders: readonly (readonly [RegExp, (words: readonly string[]) => readonly string[]])[] = [
  [/^(EVAL|FCALL|B[LZ]MPOP)/, (words) => counted(words, 2)],
  [/^([LZ]MPOP|Z(DIFF|INTER|UNION)|[SZ]INTERCARD)$/, (words) => counted(words, 1)],
  [/^(DEL|UNLINK|EXISTS|TOUCH|MGET|WATCH|PFCOUNT|PFMERGE|S(DIFF|INTER|UNION)(STORE)?)$/, (words) => words.slice(1)],
  // Workers shuffle their queues for fairness.
  [/^B([LR]POP|ZPOPM..)$/, (words) => words.slice(1, -1).sort()],
  [/^(B?RPOPLPUSH|B?LMOVE|SMOVE|RENAME(NX)?|COPY)$/, (words) => words.slice(1, 3)],
  [/^MSET(NX)?$/, (words) => words.filter((_, index) => index % 2 === 1)],
  [/^MSETEX$/, (words) => words.slice(2, 2 + 2 * Number(words[1])).filter((_, index) => index % 2 === 0)],
  [/^(XGROUP|XINFO|OBJECT|MEMORY|BITOP)$/, (words) => words.slice(2, 3)],
  [/^((CLUSTER)?SCAN|FLUSH.*|WAIT.*|MIGRATE|SWAPDB|REPLICAOF|SLAVEOF|FAILOVER|SHUTDOWN|BGSAVE)$/, () => []],
  [
    /^XREAD/,
    (words) => {
      const rest = words.slice(words.findIndex((word) => /^streams$/i.test(word)) + 1 || words.length);
      return rest.slice(0, rest.length / 2);
    },
  ],
];

export function describeCommand(words: readonly string[]): Description {
  const name = /^[\w.]{1,40}$/.test(words[0] ?? '') ? words[0]!.toUpperCase() : 'UNKNOWN';
  const purpose = purposeOfCommand(name, words[1]?.toUpperCase() ?? '');
  if (purpose === 'setup' || administration.test(name)) return housekeeping('redis', name);
  const keys = keyFinders.find(([names]) => names.test(name))?.[1](words) ?? words.slice(1, 2);
  const touches = unique(keys.map((key) => withoutIds(utf8(key))));
  return {
    protocol: 'redis',
    // A client sends a script whole once, and by its digest later.
    shape: bounded([name.replace('EVALSHA', 'EVAL'), ...touches].join(' ')),
    kind: controls.get(name) ?? (purpose === 'write' ? 'write' : 'read'),
    touches,
    writes: purpose === 'write' ? touches : [],
    isBlocking: /^B[LRZ]/.test(name) || (name.startsWith('XREAD') && words.some((word) => /^block$/i.test(word))),
  };
}

/** Whether nil, 0 or an empty list proves that this write changed nothing. For HSET, DECR or a script it does not. */
export const reportsChanges = ([name = '', , , ...options]: readonly string[]): boolean =>
  /POP|MOVE$|REM|DEL$|NX$|EXPIRE|^(UNLINK|SADD|PERSIST|COPY|H?GETEX|[HM]SETEX|DELEX|DELIFEQ|[LR]PUSHX|X(ACK|TRIM|READGROUP|(AUTO)?CLAIM))$/i.test(
    name,
  ) ||
  (/^SET$/i.test(name) && !options.some((word) => /^GET$/i.test(word)));
