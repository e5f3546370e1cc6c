/**
 * Holds each fault on a dependency against the application's own calls.
 *
 * A probe shows that a link is slow, but not that the application uses that link. A server may ask its vault for an address once, and
 * then call that address directly: it survives every fault on the link. So a fault is verified only if a call to the dependency began
 * or ended while it lasted. The rounds of one fault count together, since a circuit breaker may stay open after the first.
 *
 * A closed port sees no calls. For such a fault, the calls since the baseline show that the load needs the dependency. Where a link
 * has no log of calls, its bytes stand for them.
 */
import { type History, isOperation, isPhase } from '@qflow/checkers';
import type { Call, CallTraffic } from '../../cluster/calls.ts';
import type { DirectedLink } from '../../cluster/controls.ts';
import type { Service } from '../../cluster/services.ts';
import { type RecordedLink, recordedLinks } from '../../history/link-traffic.ts';
import type { FaultRecord } from '../../result/result.ts';
import { isServed } from '../../workloads/driver.ts';
import type { CallMeter, Period } from '../injection/call-meter.ts';

interface Evidence {
  readonly history: History;
  /** The zero of the records' times. */
  readonly startNs: number;
  readonly services: readonly Service[];
  readonly meter: Pick<CallMeter, 'samples' | 'healthChecks'>;
}

/** Adds `calls` to the faults that only calls can meet, and takes the proof from those that none has met. */
export function metByCalls(faults: readonly FaultRecord[], evidence: Evidence): readonly FaultRecord[] {
  const links = recordedLinks(evidence.history);
  const counted = faults.map((fault) =>
    needsCalls(fault, evidence.services) ? { ...fault, calls: callsUnder(fault, links, evidence) } : fault,
  );
  return counted.map((fault) => {
    const rounds = counted.filter(({ description, calls }) => description === fault.description && calls !== undefined);
    if (fault.calls === undefined || rounds.some(({ calls }) => calls !== 0)) return fault;
    return { ...fault, proof: { proved: false, reason: whyUnmet(fault, evidence.services) } };
  });
}

/** Replicas meet the faults of their peers, and requests those of a server. */
export function needsCalls(
  { nodes, links, proof, isAuxiliary }: FaultRecord,
  services: readonly Service[] = [],
): boolean {
  const roleOf = (node: string) => roleIn(services, node);
  const hit = services.filter((service) => service.nodes.some((node) => nodes.includes(node)));
  const sparesReplica = hit.some((service) => service.nodes.some((node) => !nodes.includes(node)));
  if (!proof.proved || isAuxiliary || hit.length === 0 || sparesReplica) return false;
  if (links === undefined) return nodes.every((node) => roleOf(node) === 'dependency');

  const joinsPeers = ({ from, to }: DirectedLink) => roleOf(from) === roleOf(to) && roleOf(to) !== 'dependency';
  const isInside = ({ from, to }: DirectedLink) =>
    hit.some((one) => one.nodes.includes(from) && one.nodes.includes(to));
  return services.some(({ role }) => role === 'dependency') && !links.some(joinsPeers) && !links.every(isInside);
}

/** Null: the application has met the fault, by an unknown number of calls. */
function callsUnder(fault: FaultRecord, all: readonly RecordedLink[], evidence: Evidence): number | null {
  const { history, startNs, services, meter } = evidence;
  const { injectedAtMs, healedAtMs, removalAtMs = healedAtMs, lapse, hidesCalls } = fault;
  const toNs = (atMs: number | null): number => startNs + (atMs ?? Infinity) * 1e6;
  const loadNs = history.events.filter(isPhase).find(({ phase }) => phase === 'baseline')?.time ?? startNs;
  const lasted = { fromNs: toNs(injectedAtMs), toNs: toNs(lapse?.atMs ?? removalAtMs) };
  const period = hidesCalls ? { fromNs: loadNs, toNs: toNs(healedAtMs) } : lasted;

  const links = linksUnder(fault, all);
  const isLogged = ({ fullAtNs }: RecordedLink): boolean => fullAtNs === null || fullAtNs > period.toNs;
  const calls = links
    .flatMap((link) => withoutHealthChecks(link.calls, meter.healthChecks, loadNs))
    .filter((call) => isWithin(call.startNs, period) || isWithin(call.endNs, period));
  if (calls.length > 0) return hidesCalls || !links.every(isLogged) ? null : calls.length;

  // A store that copies another gets a stream, which has no calls.
  const unlogged = links.filter((link) => !isLogged(link) || roleIn(services, link.from) === 'dependency');
  if (unlogged.some((link) => bytesAt(period.toNs, link, meter) > bytesAt(period.fromNs, link, meter))) return null;

  // A fault on a process also meets calls that go around the links. Only failed requests show those.
  const failures = history.events.filter(isOperation).filter((event) => event.type !== 'invoke' && !isServed(event));
  return fault.links === undefined && failures.some(({ time }) => isWithin(time, lasted)) ? null : 0;
}

/** The links from callers to the victims, or else all others that the fault is on. */
function linksUnder({ nodes, links }: FaultRecord, all: readonly RecordedLink[]): readonly RecordedLink[] {
  const isToVictim = ({ to }: DirectedLink): boolean => nodes.includes(to);
  if (links === undefined) return all.filter(isToVictim);
  const faulty = all.filter(({ from, to }) =>
    links.some((link) => (link.from === from && link.to === to) || (link.from === to && link.to === from)),
  );
  return faulty.some(isToVictim) ? faulty.filter(isToVictim) : faulty;
}

/** A health check of the run may make a server ping its dependency. Under load, such a kind of call begins at no other time. */
function withoutHealthChecks(calls: readonly Call[], checks: readonly Period[], loadNs: number): readonly Call[] {
  const isDuringCheck = ({ startNs }: Call): boolean => checks.some((check) => isWithin(startNs, check));
  const ofLoad = new Set(
    calls.filter((call) => call.startNs >= loadNs && !isDuringCheck(call)).map(({ kind }) => kind),
  );
  return calls.filter((call) => ofLoad.has(call.kind) || !isDuringCheck(call));
}

/** By the first sample from that moment on, or else by the total at the end of the run. */
function bytesAt(atNs: number, link: CallTraffic, { samples }: Evidence['meter']): number {
  const sample = samples.find((one) => one.atNs >= atNs);
  const { sentBytes, receivedBytes } =
    sample?.links.find(({ from, to }) => from === link.from && to === link.to) ?? link;
  return sentBytes + receivedBytes;
}

function whyUnmet({ nodes }: FaultRecord, services: readonly Service[]): string {
  const dependencies = nodes.filter((node) => roleIn(services, node) === 'dependency');
  const subject = dependencies.length === 0 ? 'its links' : dependencies.join(', ');
  return `${subject} got no call under this fault: the requests need none, or the application takes the address from elsewhere`;
}

const isWithin = (atNs: number | null, { fromNs, toNs }: Period): boolean =>
  atNs !== null && atNs >= fromNs && atNs <= toNs;

const roleIn = (services: readonly Service[], node: string): Service['role'] =>
  services.find(({ nodes }) => nodes.includes(node))?.role ?? 'server';
