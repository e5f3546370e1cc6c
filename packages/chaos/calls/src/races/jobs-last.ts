import { firstWorkOf, type Gate, gatesOf } from '../harness/deferral.ts';
import type { Harness, Reference, Sample } from '../harness/harness.ts';
import type { Profile } from '../harness/profile.ts';
import { keyOf, type Point } from '../trace/point.ts';
import type { Pair } from './pairs.ts';

/** Runs in which both requests have ended before the job of the first begins. */
export interface JobsLast extends Reference {
  readonly gate: Gate;
  readonly poll: Profile['poll'];
  extend(): Promise<void>;
}

/** A gate that fails takes seconds, so the one that has worked for an operation is tried first. */
const proven = new WeakMap<Profile, Gate>();

/** Undefined: the job cannot be put off. */
export async function learnJobsLast(
  harness: Harness,
  pair: Pair,
  order: readonly number[],
): Promise<JobsLast | undefined> {
  const { requester, processes } = harness;
  const { operation } = pair.requests[order[0]!]!;
  const profile = await requester.profileOf(operation);
  if (profile.jobs.length === 0 && profile.poll === undefined) return undefined;
  const isOfWorker = ({ from }: Point): boolean => processes.workers.some(({ name }) => name === from);
  const gates = [
    proven.get(profile) ?? [],
    profile.callsOfJobs.some(isOfWorker) ? ('workers' as const) : [],
    gatesOf(profile),
  ].flat();
  for (const gate of requester.precedesJob(pair.requests[0]!.operation) ? [] : gates) {
    const samples: Sample[] = [];
    const extend = async (): Promise<void> => {
      samples.push(...(await sampleOf(harness, pair, order, gate)));
      // The first runs of a recorded request may lack their reads.
      if (samples[0]?.lacksReads && !samples.at(-1)!.lacksReads) samples.splice(0, samples.length - 1);
      harness.masks.learn(samples.map(({ facts, responses }) => [...facts, ...responses]));
    };
    for (let time = 0; time < 2; time++) if (samples.length === 0 || order[0] === 0) await extend();
    if (samples.length === 0) continue;
    proven.set(profile, gate);
    return { scenario: pair, order, samples, gate, poll: profile.poll, extend };
  }
  harness.leaveOut(`requests before the job of ${operation.name}`, 'the job cannot be put off, so its races only warn');
  return undefined;
}

/** The second job waits for the first, or a race between them would become the norm. */
async function sampleOf(
  harness: Harness,
  pair: Pair,
  order: readonly number[],
  gate: Gate,
): Promise<readonly Sample[]> {
  const { recorder, requester, deferral } = harness;
  const [first, second] = order as [number, number];
  const profileOf = (index: number) => requester.profileOf(pair.requests[index]!.operation);
  const execution = await harness.begin(pair);
  const profile = await profileOf(first);
  const [work, nextWork] = [
    firstWorkOf(profile),
    pair.requests[second]!.isRead ? undefined : firstWorkOf(await profileOf(second)),
  ];
  const isPastTrap = gate !== 'workers' && gate.point === work;
  const reply = await deferral.send(gate, profile, () => execution.send(first));
  await recorder.rest(0);
  let isIntact = deferral.isIntact;
  const sharesWork = !isPastTrap && work !== undefined && nextWork !== undefined && keyOf(work) === keyOf(nextWork);
  await recorder.begin(
    nextWork?.isPoll === false ? { ...nextWork, occurrence: nextWork.occurrence + Number(sharesWork) } : undefined,
    'hold-request',
  );
  await execution.send(second);
  await recorder.rest(0);
  isIntact &&= deferral.isIntact;
  const traces: (readonly Point[])[] = [];
  traces[second] = recorder.trace.filter(({ isOfJob }) => !isOfJob);
  await deferral.resume();
  await recorder.until(() => requester.areJobsDone([reply]) || recorder.quietMs > profile.quietMs, requester.withinMs);
  await recorder.tap.release('deliver');
  recorder.touch();
  await execution.rest(nextWork === undefined ? [second] : [first, second]);
  const facts = await execution.observe();
  const { replies } = execution;
  return isIntact
    ? [{ facts, traces, replies, responses: execution.responses(), lacksReads: harness.sparesReads }]
    : [];
}
