/**
 * Finds the transactions of an application that joins the one of its test.
 *
 *     transacting(work) { return this.isTransacting ? work(this) : this.db.transaction(…); }
 *
 * Inside a test, no statement shows where such a transaction begins or ends. But the test has begun its own through that same
 * function, so the stack names it. When a request of a case calls it, the adapter runs its callback in a real transaction.
 *
 * The function is loaded already, and may be private. So a breakpoint at its start wraps the callback, in a condition that is
 * never true. That works for each format of module, and under each runner.
 */

import type { Session } from 'node:inspector';
import { quietly } from '../../quietly.ts';
import { ask } from '../hooks/inspector.ts';
import { monotonicMs } from '../hooks/originals.ts';
import { withGlobal } from '../hooks/sources.ts';
import { type Internal, wrapped } from '../hooks/wrap.ts';
import { state } from '../pause/state.ts';
import { caseRequest } from './case-request.ts';
import { asVisibleTransaction, isAnyOffered } from './hidden.ts';
import { sharedTransactions } from './sharing.ts';

const HOOK = '__qflowChaosTransaction';
/** From the start of a function to the end of its parameters. */
const PARAMETERS = /^(?:async\s+)?([\w$]+)\s*=>|^[^(]*\(([^)]*)\)/;

const watched = new Set<string>();
const scriptIds = new Map<string, string>();
let session: Session | undefined;

export function watchCallbacksOf(site: Internal): void {
  const scriptHash = site.getScriptHash();
  const [line, column] = [site.getEnclosingLineNumber() - 1, site.getEnclosingColumnNumber() - 1];
  const key = `${scriptHash} ${line} ${column}`;
  if (watched.has(key)) return;
  watched.add(key);

  session ??= openSession();
  const { scriptSource = '' } = post('Debugger.getScriptSource', { scriptId: scriptIds.get(scriptHash) });
  const source = scriptSource.split('\n').slice(line).join('\n');
  const [head = '', single, list = ''] = PARAMETERS.exec(source.slice(column)) ?? [];
  const names = (single ?? list).split(',').flatMap((one) => /^\s*([\w$]+)\s*(?:[=:?]|$)/.exec(one)?.[1] ?? []);
  if (names.length === 0) return;
  const lines = source.slice(0, column + head.length).split('\n');
  post('Debugger.setBreakpointByUrl', {
    scriptHash,
    lineNumber: line + lines.length - 1,
    columnNumber: lines.at(-1)!.length,
    // In a context of Jest, a condition finds a global only as a property.
    condition: `(${names.map((name) => `${name} = globalThis.${HOOK}(${name}), `).join('')}false)`,
  });
}

function openSession(): Session {
  const fromMs = monotonicMs();
  const opened: Session = new (require('node:inspector').Session)();
  opened.connect();
  opened.on('Debugger.scriptParsed', ({ params }) => params.url && scriptIds.set(params.hash, params.scriptId));
  // The application may have a `debugger` statement.
  opened.on('Debugger.paused', () => opened.post('Debugger.resume'));
  opened.post('Debugger.enable');
  // That lists each loaded script, which must not count against the timeout of the test.
  state.overheadMs += monotonicMs() - fromMs;
  return opened;
}

const post = (method: string, parameters: object): Internal => quietly(() => ask(session!, method, parameters)) ?? {};

function inTransaction(callback: unknown): unknown {
  if (typeof callback !== 'function') return callback;
  const request = caseRequest();
  if (request !== undefined)
    return wrapped(callback, (call, args) => request.inTransaction(sharedTransactions(), () => call(...args)));
  return isAnyOffered() ? wrapped(callback, (call, args) => asVisibleTransaction(() => call(...args))) : callback;
}

export function hookJoining(): void {
  withGlobal(HOOK, inTransaction);
}
