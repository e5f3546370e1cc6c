import { existsSync, readFileSync } from 'node:fs';
import {
  stateDirectory,
  tryClockJump,
  whyIdentitiesAreUnknown,
  whyMemoryIsUnknown,
  whyNoCpuExhaustion,
  whyNothingIsLimited,
  whyOthersAreUnknown,
  whyStateIsUnwritable,
} from '@qflow/host';
import { tried } from '@qflow/host/child';
import { tryEgressNamespace } from '../../deployment/egress/try-namespace.ts';
import { type Attempt, attempts } from './attempts.ts';
import { type Finding, install } from './finding.ts';
import { openThrowAway, type ThrowAway } from './throw-away.ts';
import { whyNoNamespaces } from './why-no-namespaces.ts';

/**
 * What this machine can do, each by really trying: in a throw-away namespace, so that nothing of it is left. Takes some
 * hundred milliseconds.
 */
export async function examineHost(state = stateDirectory()): Promise<readonly Finding[]> {
  return [...(await examineForFaults(state)), await outsideCalls()];
}

async function outsideCalls(): Promise<Finding> {
  const support = await tryEgressNamespace();
  const what = 'a network namespace for workers and servers, which refuses unnamed calls in all languages';
  if (support.why !== null) {
    const remedy = 'adapters guard only Node.js and Python, and other programs need "allowOutsideCalls: true"';
    return { what, neededFor: [], why: support.why, remedy };
  }
  const limit =
    support.whyNoInterception === null
      ? ''
      : ` (servers get it only with "outside", since ${support.whyNoInterception})`;
  return { what: what + limit, neededFor: [], why: null };
}

export async function examineForFaults(state = stateDirectory()): Promise<readonly Finding[]> {
  const basics: readonly Finding[] = [
    {
      what: `processes told apart (${existsSync('/proc/self/stat') ? '/proc' : 'ps'})`,
      neededFor: ['processes', 'namespaces'],
      why: whyIdentitiesAreUnknown(),
      remedy: 'use Linux',
    },
    { what: 'records of runs', neededFor: ['processes', 'namespaces'], why: whyStateIsUnwritable(state) },
    {
      what: 'limits of running processes, for faults of descriptors and memory',
      neededFor: [],
      why: whyNothingIsLimited(),
    },
    { what: 'CPU exhaustion', neededFor: [], why: whyNoCpuExhaustion() },
    { what: 'clock jumps in single processes', neededFor: [], why: await tryClockJump() },
    { what: 'memory that is left, for the reserve at which runs stop', neededFor: [], why: whyMemoryIsUnknown() },
    { what: 'load of other programs, which may spoil measured times', neededFor: [], why: whyOthersAreUnknown() },
  ];
  const why = whyNoNamespaces();
  if (why !== null) {
    return [...basics, { what: userNamespaces, neededFor: ['namespaces'], why, remedy: 'use Linux' }];
  }
  const throwAway = await openThrowAway();
  if (!('whyNot' in throwAway)) {
    const missing = throwAway.complaint === undefined;
    return [
      ...basics,
      {
        what: userNamespaces,
        neededFor: ['namespaces'],
        why: missing ? 'there is no program "unshare"' : throwAway.complaint!,
        remedy: missing ? install('util-linux') : allowing(),
      },
    ];
  }
  try {
    const found: Finding[] = [{ what: userNamespaces, neededFor: ['namespaces'], why: null }];
    // One after the other: some need what others have made.
    for (const attempt of attempts) {
      found.push(await findingOf(attempt, throwAway));
    }
    return [...basics, ...found];
  } finally {
    await throwAway.close();
  }
}

const userNamespaces = 'user and network namespaces';

async function findingOf(attempt: Attempt, throwAway: ThrowAway): Promise<Finding> {
  const { what, neededFor, commands, kernel } = attempt;
  for (const command of commands) {
    const failure = await throwAway.whyNot(command);
    if (failure !== null) {
      const [program] = command.words;
      const { complaint } = failure;
      if (complaint === undefined) {
        return { what, neededFor, why: `there is no program "${program}"`, remedy: install(attempt.package) };
      }
      const why = `${program} says "${complaint}"`;
      return kernel === undefined ? { what, neededFor, why } : { what, neededFor, why, remedy: kernel };
    }
  }
  return { what, neededFor, why: null };
}

/** The settings that keep a user from making namespaces, where they do. */
function allowing(): string {
  const locks: readonly (readonly [name: string, locked: string, open: string])[] = [
    ['kernel.apparmor_restrict_unprivileged_userns', '1', '0'],
    ['kernel.unprivileged_userns_clone', '0', '1'],
    ['user.max_user_namespaces', '0', '10000'],
    ['user.max_net_namespaces', '0', '10000'],
  ];
  const closed = locks.filter(([name, locked]) => settingOf(name) === locked);
  return closed.length === 0
    ? 'let this user make namespaces (in a container: its seccomp and AppArmor profiles forbid it)'
    : `sysctl -w ${closed.map(([name, , open]) => `${name}=${open}`).join(' ')}`;
}

const settingOf = (name: string): string | undefined =>
  tried(() => readFileSync(`/proc/sys/${name.replaceAll('.', '/')}`, 'utf8').trim());
