import type { Pair } from '../../cases/subject.ts';
import { firstWorkOf, type Gate, gatesOf } from '../../instruments/harness/deferral.ts';
import type { Profile } from '../../instruments/harness/profile.ts';
import type { Reference, Sample } from '../../instruments/harness/reference.ts';
import type { Sampling } from '../../instruments/harness/sampler.ts';
import { type Call, keyOf } from '../../instruments/trace/call.ts';

/** Runs in which both requests have ended before the job of the first begins. */
export interface JobsLast extends Reference {
  readonly gate: Gate;
  readonly poll: Profile['poll'];
  extend(): Promise<void>;
}

/** A gate that fails takes seconds, so the one that has worked for an entry is tried first. */
const proven = new WeakMap<Profile, Gate>();

/** Undefined: the job cannot be put off. */
export async function learnJobsLast(
  context: Sampling,
  pair: Pair,
  order: readonly number[],
): Promise<JobsLast | undefined> {
  const { requester, processes, sampler } = context;
  const entry = pair.entries[order[0]!]!;
  const profile = await requester.profileOf(entry);
  if (profile.jobs.length === 0 && profile.poll === undefined) return undefined;
  const isOfWorker = ({ from }: Call): boolean => processes.workers.some(({ name }) => name === from);
  const gates = [
    proven.get(profile) ?? [],
    profile.callsOfJobs.some(isOfWorker) ? ('workers' as const) : [],
    gatesOf(profile),
  ].flat();
  for (const gate of requester.gateBefore(pair.entries[0]) ? [] : gates) {
    const samples: Sample[] = [];
    const extend = async (): Promise<void> => {
      samples.push(...(await sampleOf(context, pair, order, gate)));
      // The first runs may lack their reads.
      if (samples[0]?.lacksReads && !samples.at(-1)!.lacksReads) samples.splice(0, samples.length - 1);
      sampler.masks.learn(samples.map(({ facts, responses }) => [...facts, ...responses]));
    };
    for (let time = 0; time < 2; time++) if (samples.length === 0 || order[0] === 0) await extend();
    if (samples.length === 0) continue;
    proven.set(profile, gate);
    return { scenario: pair, order, samples, gate, poll: profile.poll, extend };
  }
  context.log.miss(`requests before the job of ${entry.name}`, 'the job cannot be put off, so its races only warn');
  return undefined;
}

/** The second job waits for the first, or a race between them would become the norm. */
async function sampleOf(
  context: Sampling,
  pair: Pair,
  order: readonly number[],
  gate: Gate,
): Promise<readonly Sample[]> {
  const { recorder, requester, deferral, sampler } = context;
  const [first, second] = order as [number, number];
  const profileOf = (index: number) => requester.profileOf(pair.entries[index]!);
  const execution = await sampler.begin(pair);
  const profile = await profileOf(first);
  const work = firstWorkOf(profile);
  const nextWork = pair.entries[second]!.effect === 'read' ? undefined : firstWorkOf(await profileOf(second));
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
  const traces: (readonly Call[])[] = [];
  traces[second] = recorder.trace.filter(({ isOfJob }) => !isOfJob);
  await deferral.resume();
  await recorder.until(
    'job',
    () => requester.areJobsDone([reply]) || recorder.quietMs > profile.quietMs,
    requester.withinMs,
  );
  await recorder.tap.release('deliver');
  recorder.touch();
  await execution.rest(nextWork === undefined ? [second] : [first, second]);
  const sample = await sampler.sampleOf(execution, traces);
  return isIntact ? [sample] : [];
}
