import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Halt, Halted } from '@qflow/core';
import { type Kubectl, nullOn } from './kubectl.ts';
import { type ApiObject, PART_LABEL } from './objects.ts';
import { Watch } from './watch.ts';

export const LEASE_NAME = 'qflow-chaos';
const PATH = `leases/${LEASE_NAME}`;
const HALT_REASON = 'qflow-chaos/halt';
const HALT_TIME = 'qflow-chaos/halted-at';
const RENEW_MS = 4_000;
/** A run that cannot renew for this long stops, well before another one may take over. */
const GIVE_UP_MS = 15_000;
const DURATION_MS = 20_000;

interface Lease extends ApiObject {
  readonly spec: { readonly holderIdentity?: string; readonly renewTime?: string };
}

export interface HeldLease {
  /** The owner of objects that Kubernetes is to delete with the Lease. */
  readonly reference: object;
  /** Aborts with `Halted` on a halt, or when the Lease is lost. */
  readonly halted: AbortSignal;
  release(): Promise<void>;
}

const type = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease' };
const microTime = (): string => new Date().toISOString().replace('Z', '000Z');

export const readLease = (kubectl: Kubectl) => kubectl.get<Lease>(PATH).catch(nullOn('NotFound'));

const createLease = (kubectl: Kubectl, spec: object, annotations = {}) =>
  kubectl
    .create<Lease>('leases', {
      ...type,
      metadata: { name: LEASE_NAME, labels: { [PART_LABEL]: 'lease' }, annotations },
      spec,
    })
    .catch(nullOn('AlreadyExists'));

export function haltIn(lease: Lease | null): Halt | null {
  const { [HALT_REASON]: reason, [HALT_TIME]: at = 'an unknown time' } = lease?.metadata.annotations ?? {};
  return reason === undefined ? null : { at, reason };
}

/** Watches for a renewal, because the clocks of two machines cannot be compared. Takes the Lease's duration to say no. */
export async function isRenewed(kubectl: Kubectl, { spec }: Lease, signal?: AbortSignal): Promise<boolean> {
  if (!spec.holderIdentity) return false;
  for (const endMs = performance.now() + DURATION_MS; performance.now() < endMs;) {
    await sleep(1_000, undefined, { signal });
    const now = (await readLease(kubectl))?.spec;
    if (!now?.holderIdentity) return false;
    if (now.renewTime !== spec.renewTime) return true;
  }
  return false;
}

/** Removes the Lease of this holder. A halt stays in force. */
export async function releaseLease(kubectl: Kubectl, holder: string | undefined): Promise<void> {
  const lease = await readLease(kubectl);
  if (lease === null || lease.spec.holderIdentity !== holder) return;
  const { uid, resourceVersion } = lease.metadata;
  const releasing =
    haltIn(lease) === null
      ? kubectl.delete(PATH, { uid, resourceVersion })
      : kubectl.patch(PATH, { metadata: { resourceVersion }, spec: { holderIdentity: null } });
  if ((await releasing.catch(nullOn('Conflict', 'NotFound'))) === null) await releaseLease(kubectl, holder);
}

/** @throws Halted, or an Error that names the run which holds it */
export async function acquireLease(kubectl: Kubectl, runId: string, signal?: AbortSignal): Promise<HeldLease> {
  const holder = `${runId} on ${hostname()} (${randomUUID().slice(0, 8)})`;
  for (;;) {
    const spec = { holderIdentity: holder, leaseDurationSeconds: DURATION_MS / 1_000, renewTime: microTime() };
    const created = await createLease(kubectl, spec);
    if (created !== null) return hold(kubectl, created, holder);
    const other = await readLease(kubectl);
    const halt = haltIn(other);
    if (halt !== null) throw new Halted(halt);
    if (other !== null && (await isRenewed(kubectl, other, signal))) {
      throw new Error(
        `run ${other.spec.holderIdentity} holds the Lease of namespace ${kubectl.namespace}; wait for it, or halt it`,
      );
    }
    await releaseLease(kubectl, other?.spec.holderIdentity);
  }
}

async function hold(kubectl: Kubectl, { metadata: { uid } }: Lease, holder: string): Promise<HeldLease> {
  const halted = new AbortController();
  const lose = (how: string): void =>
    halted.abort(
      new Halted({ at: new Date().toISOString(), reason: `the Lease of namespace ${kubectl.namespace} ${how}` }),
    );
  const watch = new Watch<Lease>(kubectl, 'leases', { fieldSelector: `metadata.name=${LEASE_NAME}` });
  watch.on('change', (lease) => {
    const halt = haltIn(lease);
    if (halt !== null) halted.abort(new Halted(halt));
    else if (watch.items.get(uid)?.spec.holderIdentity !== holder) lose('was taken away');
  });
  await watch.open();

  const expiry = setTimeout(() => lose('could not be renewed'), GIVE_UP_MS).unref();
  const renewal = setInterval(() => {
    const patch = [
      { op: 'test', path: '/spec/holderIdentity', value: holder },
      { op: 'replace', path: '/spec/renewTime', value: microTime() },
    ];
    kubectl.patch(PATH, patch).then(
      () => expiry.refresh(),
      () => undefined,
    );
  }, RENEW_MS);

  return {
    reference: { ...type, name: LEASE_NAME, uid },
    halted: halted.signal,
    async release() {
      clearInterval(renewal);
      clearTimeout(expiry);
      await watch.close();
      await releaseLease(kubectl, holder);
    },
  };
}

/** Stops the run in a namespace, and blocks new ones. An earlier halt keeps its reason. */
export async function haltNamespace(kubectl: Kubectl, reason: string): Promise<Halt> {
  const lease = await readLease(kubectl);
  const earlier = haltIn(lease);
  if (earlier !== null) return earlier;
  const at = new Date().toISOString();
  const annotations = { [HALT_REASON]: reason, [HALT_TIME]: at };
  const written =
    lease === null
      ? await createLease(kubectl, {}, annotations)
      : await kubectl.patch(PATH, { metadata: { annotations } }).catch(nullOn('NotFound'));
  return written === null ? haltNamespace(kubectl, reason) : { at, reason };
}

/** Resolves with the halt that it has removed, or null. */
export async function resumeNamespace(kubectl: Kubectl): Promise<Halt | null> {
  const halt = haltIn(await readLease(kubectl));
  if (halt === null) return null;
  await kubectl.patch(PATH, { metadata: { annotations: { [HALT_REASON]: null, [HALT_TIME]: null } } });
  await releaseLease(kubectl, undefined);
  return halt;
}
