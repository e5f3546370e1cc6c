import type { AttachedCommand, ClusterNode, ProcessIdentity } from '@qflow/core';
import { identityOf, isAnyStopped, markVariable, processTable, stateOf, variableOf } from '@qflow/host';

/** A process that is not taken for a node, and why. */
export class AttachRefused extends Error {
  override readonly name = 'AttachRefused';

  constructor({ name }: Pick<ClusterNode, 'name'>, pid: number, why: string) {
    super(`Process ${pid} is not taken for ${name}: ${why}`);
  }
}

/** Who the process is that somebody meant, from now on and for ever. @throws AttachRefused */
export function identified(node: Pick<ClusterNode, 'name'>, meant: AttachedCommand): ProcessIdentity {
  const { pid, program, startTime } = meant;
  const refuse = (why: string): never => {
    throw new AttachRefused(node, pid, why);
  };
  if (!Number.isSafeInteger(pid) || pid <= 1) {
    return refuse('it is no process of a user');
  }
  const identity = identityOf(pid);
  if (identity === null) {
    return refuse('there is none');
  }
  const found = processTable.namesOf(pid);
  if (program !== undefined && !found.includes(program.slice(0, 15)) && !found.includes(program)) {
    return refuse(`its program is "${found.at(-1) ?? null}", not "${program}"`);
  }
  if (startTime !== undefined && startTime !== identity.startTime) {
    return refuse(`it was started at ${identity.startTime}, not ${startTime}: the one that was meant has ended`);
  }
  if (ancestors().includes(pid)) {
    return refuse('this run lives in it');
  }
  if (variableOf(pid, markVariable) !== undefined) {
    return refuse('it belongs to a cluster that another run has started');
  }
  try {
    process.kill(pid, 0);
  } catch {
    return refuse('this user may not signal it');
  }
  const state = stateOf(identity);
  if (state !== 'running') {
    return refuse(`it is ${state} already, and would be so afterwards`);
  }
  return isAnyStopped({ ...identity, reach: 'descendants' })
    ? refuse('one that it has started is stopped already, and would run afterwards')
    : identity;
}

/** This process, its parent, and so on: to stop one of them would stop whoever has to go on. */
function ancestors(): readonly number[] {
  const found: number[] = [];
  for (let pid = process.pid; pid > 1 && !found.includes(pid);) {
    found.push(pid);
    pid = processTable.view(pid)?.parent ?? 0;
  }
  return found;
}
