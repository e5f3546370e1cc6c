import { type CaseSpec, priorityOf } from '../cases/case.ts';
import { callsOf, entryIn } from '../instruments/harness/reference.ts';
import { isOneOf } from '../instruments/trace/call.ts';
import { judge } from '../judge/judge.ts';
import { callFaults } from './call-faults.ts';
import { kills } from './kills.ts';
import { type Candidate, casesOf, type Kind, outlineOf } from './kind.ts';
import { readFaults } from './read-faults.ts';
import { caseOfFirstUse, type FirstUse, firstUsesOf, readsCatalogue, specOfFirstUse } from './start/first-use.ts';

/** A usual fault, on a fresh deployment. */
type Part = Candidate & { readonly use: FirstUse };

/** Faults at the calls that only a first request makes, and at the next commit, which may roll them back. */
export const firstUseFaults: Kind<CaseSpec & { readonly part: number }, { parts: readonly Part[] }> = {
  name: 'first-use-faults',
  noun: 'faults in first uses',
  description:
    'Fails the calls that only a first request makes, which finds a failed set-up that the process remembers.',
  suites: ['calls'],
  needs: ['kills', 'deployments'],
  breaks: 'deployment',
  async learn(context) {
    const parts: Part[] = [];
    for (const use of (await firstUsesOf(context, 'calls')).filter(({ setUp }) => setUp.length > 0)) {
      const { application, sampler, plain } = use.context;
      for (const fact of use.ofEachProcess) sampler.masks.hideRows(fact);
      await sampler.extend(plain, 1);
      const outline = outlineOf(application, entryIn(plain).name, callsOf(plain));
      for (const kind of use.fresh === plain ? [callFaults, kills] : [readFaults])
        for (const one of await casesOf(kind, use.context, outline)) parts.push({ use, ...one });
    }
    return { parts };
  },
  plan: ({ parts = [] }) =>
    parts.flatMap(({ spec, use }, part) => {
      const { setUp, trace } = use;
      const point = spec.point!;
      const last = setUp.at(-1);
      const rest = last?.isInTransaction ? trace.slice(trace.indexOf(last)) : [];
      if (!isOneOf(point, setUp.concat(rest.find(({ isDurable }) => isDurable) ?? []))) return [];
      // An error of the first call shows a failure that the process remembers.
      const isFirst = spec.fault === 'error' && isOneOf(point, setUp.slice(0, 1));
      const priority = isFirst ? priorityOf(-1) : readsCatalogue(point) && { isEquivalent: true };
      return specOfFirstUse(use, { part, ...spec, ...priority });
    }),
  caseOf({ part }, _, { parts }) {
    const { open, use } = parts[part]!;
    return caseOfFirstUse(open(), (violation) => judge({ of: 'first-use', violation, setUp: use.setUp }));
  },
};
