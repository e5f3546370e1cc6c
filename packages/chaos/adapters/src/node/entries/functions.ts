import { types } from 'node:util';
import type { Call } from '../../contract.ts';
import { isOfProject } from '../hooks/callers.ts';
import type { Internal } from '../hooks/wrap.ts';
import { projectPath, settings } from '../tool/settings.ts';
import { copyOf, isRow, jsonOf, namedArguments, ownCopyOf } from './arguments.ts';
import { type Called, callPlainly } from './call-site.ts';
import { reported } from './errors.ts';
import { type Offer, type Outcome, offer, standingFor } from './offer.ts';
import { projectFileOf } from './places.ts';
import { isProcessor } from './processors.ts';

const RETURNS: Outcome = { status: 200 };
const named = new Set(settings.tests.namedFunctions);

/** Offers a call of the project's own code as a task or a function. */
export function callFunction(called: Called): unknown {
  const { callee, self, method, args, site } = called;
  const shortName = method ?? callee.name;
  const isWanted = site.isOfBody || named.has(shortName) || named.has('*') || isJob(args[0]);
  const owner = isWanted && method !== undefined ? classWith(self, method) : undefined;
  // A decorator of a library may have wrapped a method of the project.
  const file = isWanted ? (projectFileOf(callee) ?? (owner && projectFileOf(owner))) : undefined;
  if (file === undefined) return callPlainly(called);

  const name = `${projectPath(file)}:${owner?.name ? `${owner.name}.` : ''}${shortName || 'default'}`;
  const isTask = isJob(args[0]) && isProcessor(callee, file, args[0]);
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
    status: call.kind === 'function' && isMeant(error) ? 409 : 500,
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

/** The class whose prototype has this method, or that has it as a static one. */
function classWith(self: Internal, method: string): Internal {
  if (Object(self) !== self || types.isProxy(self)) return undefined;
  let holder = self;
  while (holder && !Object.getOwnPropertyDescriptor(holder, method)) holder = Object.getPrototypeOf(holder);
  const owner = typeof holder === 'function' ? holder : holder?.constructor;
  return typeof owner === 'function' && owner.name !== 'Object' ? owner : undefined;
}

/** Whether a `throw` of the project has made it, as for a refusal. The engine throws these three classes for a bug. */
function isMeant(error: Internal): boolean {
  const [, place] = /^\s+at (?:.*\()?(.*)/m.exec(String(error?.stack)) ?? [];
  return place !== undefined && isOfProject(place) && !/^(Type|Reference|Syntax)Error$/.test(error.name);
}
