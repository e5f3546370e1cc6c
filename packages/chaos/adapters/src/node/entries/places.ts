import { Session } from 'node:inspector';
import { isAbsolute } from 'node:path';
import { fileURLToPath } from 'node:url';
import { types } from 'node:util';
import { isOfProject } from '../hooks/callers.ts';
import { isTestCode } from '../hooks/sources.ts';
import type { Internal } from '../hooks/wrap.ts';
import type { Place } from './call-site.ts';

const SLOT = Symbol.for('qflow-chaos.located');

const { post } = Session.prototype;
const { toString: sourceOf } = Function.prototype;
const files = new WeakMap<object, string | undefined>();
/** By the id of each script of the project. */
const scripts = new Map<string, string>();
let session: Session | undefined;

/** Undefined for a function of a library or of the tests. @param method the name under which `self` has it */
export function placeOf(callee: Internal, self: unknown, method: string | undefined): Place | undefined {
  const owner = method === undefined ? undefined : classWith(self, method);
  // A decorator of a library may have wrapped a method of the project.
  const file = projectFileOf(callee) ?? (owner && projectFileOf(owner));
  return file && { file, name: [owner?.name, method ?? (callee.name || 'default')].filter(Boolean).join('.') };
}

/** The class whose prototype has this method, or that has it as a static one. */
function classWith(self: Internal, method: string): Internal {
  if (Object(self) !== self || types.isProxy(self)) return undefined;
  let holder = self;
  while (holder && !Object.getOwnPropertyDescriptor(holder, method)) holder = Object.getPrototypeOf(holder);
  const owner = typeof holder === 'function' ? holder : holder?.constructor;
  return typeof owner === 'function' && owner.name !== 'Object' ? owner : undefined;
}

function projectFileOf(callee: object): string | undefined {
  if (!files.has(callee))
    files.set(callee, sourceOf.call(callee).endsWith('[native code] }') ? undefined : located(callee));
  return files.get(callee);
}

/** Only the inspector tells the script of a function. */
function located(callee: object): string | undefined {
  try {
    Reflect.set(globalThis, SLOT, callee);
    const expression = `globalThis[Symbol.for('${SLOT.description}')]`;
    const { objectId } = ask('Runtime.evaluate', { expression, objectGroup: 'located' }).result;
    const { internalProperties } = ask('Runtime.getProperties', { objectId, ownProperties: true });
    ask('Runtime.releaseObjectGroup', { objectGroup: 'located' });
    const { value } = internalProperties.find(({ name }: Internal) => name === '[[FunctionLocation]]').value;
    return scripts.get(value.scriptId);
  } catch {
    // A build of Node.js may lack the inspector. Its tests then have no functions as entries.
    return undefined;
  } finally {
    Reflect.deleteProperty(globalThis, SLOT);
  }
}

function ask(method: string, parameters: object): Internal {
  if (session === undefined) {
    session = new Session();
    session.connect();
    session.on('Debugger.scriptParsed', ({ params }) => noteScript(params.scriptId, params.url));
    ask('Debugger.enable', { maxScriptsCacheSize: 0 });
    ask('Debugger.setSkipAllPauses', { skip: true });
  }
  let reply: unknown[] = [];
  // A session with its own thread replies at once.
  Reflect.apply(post, session, [method, parameters, (...given: unknown[]) => (reply = given)]);
  if (reply[0]) throw reply[0];
  return reply[1];
}

function noteScript(id: string, url: string): void {
  if (!isOfProject(url)) return;
  const file = (url.startsWith('file:') ? fileURLToPath(url) : url).replace(/\?[^/]*$/, '');
  if (isAbsolute(file) && file !== __filename && !isTestCode(file)) scripts.set(id, file);
}
