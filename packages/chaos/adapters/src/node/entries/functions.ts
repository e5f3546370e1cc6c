import { types } from 'node:util';
import type { Call } from '../../messages.ts';
import { isOfProject } from '../hooks/callers.ts';
import type { Internal } from '../hooks/wrap.ts';
import { projectPath, settings } from '../tool/settings.ts';
import { copyOf, isRow, jsonOf, namedArguments, ownCopyOf } from './arguments.ts';
import { type Called, callPlainly, type Place } from './call-site.ts';
import { comingAgain, meaningOf } from './deliveries.ts';
import { reported } from './errors.ts';
import { type Offer, type Outcome, offer, RETURNS, standingFor } from './offer.ts';
import { isProcessor } from './processors.ts';
import { hasServerActions } from './server-actions.ts';

const named = new Set(settings.tests.namedFunctions);

/** Offers a call of the project's own code as a task or a function. */
export function callFunction(called: Called, { file, name: ownName }: Place): unknown {
  const { callee, args, site } = called;
  const name = `${projectPath(file)}:${ownName}`;
  const isTask = isJob(args[0]) && isProcessor(callee, file, args[0]);
  const isNamed = named.has(ownName.split('.').at(-1)!) || named.has('*');
  const isDeclared = hasServerActions(file);
  if (!(isTask || isNamed || isDeclared || site.isOfBody)) return callPlainly(called);
  const call: Call = isTask
    ? { kind: 'task', name, isRedelivered: true }
    : { kind: 'function', name, isOfBody: site.isOfBody, isDeclared };
  const shown = isTask ? args[0].data : namedArguments(callee, args);
  const mayWait = site.isAwaited || types.isAsyncFunction(callee);
  function prepare(): ReturnType<Offer['prepare']> {
    const copies = copyOf(args);
    return async () => {
      try {
        // A module or a service keeps its identity.
        const self = isRow(called.self) ? await ownCopyOf(called.self) : called.self;
        await callPlainly({ callee, self, args: await ownCopyOf(copies) });
        return RETURNS;
      } catch (error) {
        return isTask && meaningOf(error) === 'later' ? comingAgain(error) : failureOf(error);
      }
    };
  }
  return offer({ ...withoutResponse(call, shown), prepare, mayWait, proceed: () => callPlainly(called) });
}

/** Describes the call of a task or a function, which has no HTTP response. */
export const withoutResponse = (call: Call, shown: unknown): Omit<Offer, 'proceed' | 'prepare'> => ({
  ...standingFor(call, jsonOf(shown)),
  outcomeOf: () => RETURNS,
  outcomeOfError,
});

/** Reports an error that the call of a case has thrown, and turns it into a response. */
export const failureOf = (error: unknown): Outcome => reported(error, outcomeOfError(error));

const outcomeOfError = (error: Internal): Outcome => ({
  status: isMeant(error) || meaningOf(error) ? 409 : 500,
  body: String(error?.constructor?.name),
});

const isJob = (value: Internal): boolean => typeof value === 'object' && value !== null && 'data' in value;

/** Whether a `throw` of the project has made it, as for a refusal. The engine and `assert` throw these four classes for a bug. */
function isMeant(error: Internal): boolean {
  const [, place] = /^\s+at (?:.*\()?(.*)/m.exec(String(error?.stack)) ?? [];
  return place !== undefined && isOfProject(place) && !/^(Type|Reference|Syntax|Assertion)Error$/.test(error.name);
}
