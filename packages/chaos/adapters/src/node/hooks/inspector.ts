import type { Session } from 'node:inspector';
import type { Internal } from './wrap.ts';

interface Location {
  readonly scriptId: string;
  readonly lineNumber: number;
  readonly columnNumber: number;
}

const SLOT = Symbol.for('qflow-chaos.located');

/** Sends a command to V8's inspector, and returns its result. A session within its own thread replies at once. */
export function ask(session: Session, method: string, parameters: object = {}): Internal {
  let reply: unknown[] = [];
  session.post(method, parameters, (...given) => (reply = given));
  if (reply[0]) throw reply[0];
  return reply[1];
}

/** The place where a function is defined, or where a generator waits. Only the inspector tells it. */
export function locate(session: Session, kind: 'Function' | 'Generator', target: object): Location {
  Reflect.set(globalThis, SLOT, target);
  try {
    const expression = `globalThis[Symbol.for('${SLOT.description}')]`;
    const { objectId } = ask(session, 'Runtime.evaluate', { expression, objectGroup: 'located' }).result;
    const { internalProperties } = ask(session, 'Runtime.getProperties', { objectId, ownProperties: true });
    ask(session, 'Runtime.releaseObjectGroup', { objectGroup: 'located' });
    return internalProperties.find(({ name }: Internal) => name === `[[${kind}Location]]`).value.value;
  } finally {
    Reflect.deleteProperty(globalThis, SLOT);
  }
}
