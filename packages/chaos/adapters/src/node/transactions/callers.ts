// Tells the transactions of the tests from those of the application's background work, by the stack that has begun them.
import { callSites, isOfProject } from '../hooks/callers.ts';
import { fileOf, isTestCode } from '../hooks/sources.ts';
import { serving } from '../pause/state.ts';
import { isAnyOffered } from './hidden.ts';

/** The functions of the application between a test and a library. Undefined: no test has called. */
export type Callers = readonly NodeJS.CallSite[] | undefined;

let noted: Callers;

const projectSites = () => callSites(40).filter((site) => isOfProject(fileOf(site)));
const placeOfTest = (sites: readonly NodeJS.CallSite[]) => sites.findIndex((site) => isTestCode(fileOf(site)));

/** At the request for a connection or a transaction. A library sends its BEGIN later, from a stack that may lack the test. */
export function noteCallers(): void {
  if (serving.getStore()?.isOfCase || isAnyOffered()) return;
  const sites = projectSites();
  const test = placeOfTest(sites);
  if (sites.length > 0) noted = test < 0 ? undefined : sites.slice(0, test);
}

export function forgetCallers(): void {
  noted = undefined;
}

/** At a BEGIN outside of any invocation. */
export function takeCallers(): Callers {
  const earlier = noted;
  forgetCallers();
  const sites = projectSites();
  const test = placeOfTest(sites);
  if (test < 0) return earlier;
  // The stack after an `await` lacks each function that has only returned the promise.
  return [...(sites[test]!.isAsync() ? (earlier ?? []) : []), ...sites.slice(0, test)];
}
