import type { Spending } from '../../budget/budget.ts';
import type { Model } from '../models/model.ts';
import { OBSERVES, OVERWRITES, type Problem } from './problem.ts';
import { REFUSED, transitionsOf } from './transitions.ts';

/** With more open operations, a wrong guess takes too long to undo. */
const MOST_SLOTS = 16;
/** It gives up beyond so many steps, and so many more for each event that it has explained. */
const STEPS = { least: 5_000, perEvent: 3, betweenLooks: 1_024 };
const SEEN_BITS = 16;

/**
 * Looks for one order that explains the history, depth first and with little effort. Most histories of few clients have an easy one.
 * False proves nothing, so the visited configurations are remembered by their hashes alone.
 */
export function findsOrder(problem: Problem, model: Model, spending: Spending): boolean {
  const { events, slots, slotOf, classOf, roleOf, crashedOf, crashedClasses } = problem;
  if (slots > MOST_SLOTS) return false;
  const transitions = transitionsOf(model, problem.classes);
  /** The class of the open operation in each slot, or −1. */
  const open = new Int32Array(slots).fill(-1);
  /** Operations without end that have begun and are not used yet, by their class. */
  const spare = new Int32Array(crashedClasses.length);
  const seen = new Int32Array(1 << SEEN_BITS);
  const trail: number[] = [];
  let event = 0;
  let state = transitions.initial;
  /** The slots of the open operations that have taken effect. */
  let done = 0;
  /** Those of overwriting ones that were open at another: they may have taken effect just before it, unseen. */
  let hidden = 0;
  /** A hash of the operations without end that are used. */
  let used = 0;

  /** Goes on to the next end of an operation that has not taken effect. */
  function advance(): void {
    for (; event < events.length; event += 1) {
      const code = events[event]!;
      const slot = slotOf[code < 0 ? ~code : code]!;
      if (slot < 0) spare[crashedOf[classOf[code]!]!]! += 1;
      else if (code >= 0) {
        open[slot] = classOf[code]!;
        serve(slot);
      } else if ((done & (1 << slot)) === 0) return;
      else {
        open[slot] = -1;
        done &= ~(1 << slot);
        hidden &= ~(1 << slot);
      }
    }
  }

  function serve(slot: number): void {
    if (roleOf[open[slot]!] === OBSERVES && transitions.target(state, open[slot]!) !== REFUSED) done |= 1 << slot;
  }

  /** Choice 0 is the operation that ends, and the other slots follow. Then it is hidden, and then come the classes without end. */
  function take(choice: number): boolean {
    const slot = (slotOf[~events[event]!]! + choice) % slots;
    const isOpen = choice <= slots;
    const callClass = isOpen ? open[slot]! : crashedClasses[choice - slots - 1]!;
    if (isOpen ? callClass < 0 || (done & (1 << slot)) !== 0 : spare[choice - slots - 1] === 0) return false;
    if (choice === slots && (hidden & (1 << slot)) === 0) return false;
    const target = choice === slots ? state : transitions.target(state, callClass);
    if (target === REFUSED || (!isOpen && target === state)) return false;
    trail.push(event, state, done, hidden, used, choice);
    state = target;
    if (isOpen) done |= 1 << slot;
    else {
      spare[choice - slots - 1]! -= 1;
      used = (used + mixed(0, choice)) | 0;
    }
    const hides = choice !== slots && roleOf[callClass] === OVERWRITES;
    for (let other = 0; other < slots; other += 1) {
      if (open[other]! < 0 || (done & (1 << other)) !== 0) continue;
      if (hides && roleOf[open[other]!] === OVERWRITES) hidden |= 1 << other;
      serve(other);
    }
    return true;
  }

  /** Undoes the last choice, and returns it. */
  function back(): number {
    const choice = trail.pop()!;
    used = trail.pop()!;
    hidden = trail.pop()!;
    done = trail.pop()!;
    state = trail.pop()!;
    if (choice > slots) spare[choice - slots - 1]! += 1;
    for (const first = trail.pop()!; event > first;) {
      const code = events[--event]!;
      const slot = slotOf[code < 0 ? ~code : code]!;
      if (slot < 0) spare[crashedOf[classOf[code]!]!]! -= 1;
      else open[slot] = code < 0 ? classOf[~code]! : -1;
    }
    return choice;
  }

  const choices = slots + 1 + crashedClasses.length;
  for (let steps = 0; steps < STEPS.least + STEPS.perEvent * event; steps += 1) {
    if (steps % STEPS.betweenLooks === 0 && spending(steps, transitions.bytes()) !== undefined) return false;
    advance();
    if (event === events.length) return true;
    const hash = mixed(mixed(mixed(mixed(used, event), state), done), hidden & ~done);
    let choice = seen[hash >>> (32 - SEEN_BITS)] === hash ? choices : 0;
    seen[hash >>> (32 - SEEN_BITS)] = hash;
    while (choice === choices || !take(choice)) {
      if (choice === choices && trail.length === 0) return false;
      choice = 1 + (choice === choices ? back() : choice);
    }
  }
  return false;
}

function mixed(hash: number, value: number): number {
  const product = Math.imul(hash ^ (value + 1), 0x9e37_79b1);
  return product ^ (product >>> 15);
}
