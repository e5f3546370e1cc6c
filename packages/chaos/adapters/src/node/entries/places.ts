import { Session } from 'node:inspector';
import { isAbsolute } from 'node:path';
import { types } from 'node:util';
import { quietly } from '../../quietly.ts';
import { isOfProject, pathOf } from '../hooks/callers.ts';
import { ask, locate } from '../hooks/inspector.ts';
import { isTestCode } from '../hooks/sources.ts';
import type { Internal } from '../hooks/wrap.ts';
import type { Place } from './call-site.ts';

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

/** A build of Node.js may lack the inspector. Its tests then have no functions as entries. */
const located = (callee: object): string | undefined =>
  quietly(() => {
    session ??= openSession();
    return scripts.get(locate(session, 'Function', callee).scriptId);
  });

function openSession(): Session {
  const opened = new Session();
  opened.connect();
  opened.on('Debugger.scriptParsed', ({ params }) => noteScript(params.scriptId, params.url));
  ask(opened, 'Debugger.enable', { maxScriptsCacheSize: 0 });
  ask(opened, 'Debugger.setSkipAllPauses', { skip: true });
  return opened;
}

function noteScript(id: string, url: string): void {
  if (!isOfProject(url)) return;
  const file = pathOf(url).replace(/\?[^/]*$/, '');
  if (isAbsolute(file) && file !== __filename && !isTestCode(file)) scripts.set(id, file);
}
