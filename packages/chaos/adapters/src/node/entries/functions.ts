import { types } from 'node:util';
import type { Call } from '../../contract.ts';
import { isOfProject } from '../hooks/callers.ts';
import type { Internal } from '../hooks/wrap.ts';
import { projectPath, settings } from '../tool/settings.ts';
import { copyOf, isRow, jsonOf, namedArguments, ownCopyOf } from './arguments.ts';
import { type Called, callPlainly, type Place } from './call-site.ts';
import { reported } from './errors.ts';
import { type Offer, type Outcome, offer, standingFor } from './offer.ts';
import { isProcessor } from './processors.ts';

const RETURNS: Outcome = { status: 200 };
const named = new Set(settings.tests.namedFunctions);

/** Offers a call of the project's own code as a task or a function. */
export function callFunction(called: Called, { file, name: ownName }: Place): unknown {
  const { callee, args, site } = called;
  const name = `${projectPath(file)}:${ownName}`;
  const isTask = isJob(args[0]) && isProcessor(callee, file, args[0]);
  const isNamed = named.has(ownName.split('.').at(-1)!) || named.has('*');
  if (!(isTask || isNamed || site.isOfBody)) return callPlainly(called);
  const call: Call = isTask
    ? { kind: 'task', name, isRedelivered: true }
    : { kind: 'function', name, isOfBody: site.isOfBody };
  const shown = isTask ? args[0].data : namedArguments(callee, args);
  const mayWait = site.isAwaited || types.isAsyncFunction(callee);
  return offer({ ...offerWithoutResponse(call, shown, called), mayWait, proceed: () => callPlainly(called) });
}

/** For a task or a function. @param repeated the call that cases make */
export function offerWithoutResponse(
  call: Call,
  shown: unknown,
  repeated: Pick<Called, 'callee' | 'self' | 'args'>,
): Omit<Offer, 'proceed'> {
  const outcomeOfError = (error: Internal): Outcome => ({
    status: isMeant(error) ? 409 : 500,
    body: String(error?.constructor?.name),
  });
  return {
    ...standingFor(call, jsonOf(shown)),
    outcomeOf: () => RETURNS,
    outcomeOfError,
    prepare() {
      const args = copyOf(repeated.args);
      return async () => {
        try {
          // A module or a service keeps its identity.
          const self = isRow(repeated.self) ? await ownCopyOf(repeated.self) : repeated.self;
          await callPlainly({ callee: repeated.callee, self, args: await ownCopyOf(args) });
          return RETURNS;
        } catch (error) {
          return reported(error, outcomeOfError(error));
        }
      };
    },
  };
}

const isJob = (value: Internal): boolean => typeof value === 'object' && value !== null && 'data' in value;

/** Whether a `throw` of the project has made it, as for a refusal. The engine throws these three classes for a bug. */
function isMeant(error: Internal): boolean {
  const [, place] = /^\s+at (?:.*\()?(.*)/m.exec(String(error?.stack)) ?? [];
  return place !== undefined && isOfProject(place) && !/^(Type|Reference|Syntax)Error$/.test(error.name);
}
