import { Session } from 'node:inspector';
import { isAbsolute } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isOfProject } from '../hooks/callers.ts';
import { isTestCode } from '../hooks/sources.ts';
import type { Internal } from '../hooks/wrap.ts';

const SLOT = Symbol.for('qflow-chaos.located');

const { post } = Session.prototype;
const { toString: sourceOf } = Function.prototype;
const files = new WeakMap<object, string | undefined>();
/** By the id of each script of the project. */
const scripts = new Map<string, string>();
let session: Session | undefined;

/** The file that defines a function, unless that belongs to a library or to the tests. */
export function projectFileOf(callee: object): string | undefined {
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
