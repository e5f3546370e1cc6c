import type { UnplannedBug } from './bug.ts';
import { type Body, changedBodies } from './changed-bodies.ts';

// Mutant schemata (Untch, Offutt and Harrold, 1993): one source holds all bugs, so one warm process can try them all.

type Change = Pick<UnplannedBug, 'name' | 'file' | 'change'>;

/** Its message is one line for the user. */
export class Unplantable extends Error {
  constructor({ name, file }: Change, why: string) {
    super(`"${name}" cannot be planted in ${file}: ${why}.`);
  }
}

export interface Switched {
  /** It asks `isBugOn(name)`, which the caller has to put in its scope. */
  readonly source: string;
  /** For each bug, those that cannot be on with it. A broken body has one bug, and hides the other switches. */
  readonly rivals: ReadonlyMap<string, readonly string[]>;
}

interface Switch {
  readonly bug: string;
  readonly sound: Body;
  readonly broken: string;
}

/**
 * Gives each function that a bug changes a second body, which runs while the bug is on.
 * @throws Unplantable
 */
export function switched(source: string, bugs: readonly Change[]): Switched {
  const switches = bugs.flatMap((bug) => switchesOf(source, bug));
  const lastFirst = switches.flatMap(insertionsOf).sort(([one], [other]) => other - one);
  let bytes = Buffer.from(source);
  for (const [at, text] of lastFirst) {
    bytes = Buffer.concat([bytes.subarray(0, at), Buffer.from(text), bytes.subarray(at)]);
  }
  return { source: bytes.toString(), rivals: new Map(bugs.map(({ name }) => [name, rivalsOf(name, switches)])) };
}

function switchesOf(source: string, bug: Change): readonly Switch[] {
  const [sound, broken] = bug.change;
  if (source.split(sound).length !== 2) throw new Unplantable(bug, 'give it a text that stands there once');
  const changed = source.replace(sound, () => broken);
  let bodies: ReturnType<typeof changedBodies>;
  try {
    bodies = changedBodies(source, changed);
  } catch {
    throw new Unplantable(bug, 'the file has bad syntax with it; mend its change');
  }
  if (bodies === null) throw new Unplantable(bug, 'its change lies in no function; move it into the body of one');
  if (bodies.length === 0) throw new Unplantable(bug, 'it changes no code; mend its change');
  return bodies.map(([body, { start, end }]) => ({
    bug: bug.name,
    sound: body,
    broken: Buffer.from(changed).toString('utf8', start, end),
  }));
}

function insertionsOf({ bug, sound, broken }: Switch): (readonly [at: number, text: string])[] {
  const isOn = `isBugOn(${JSON.stringify(bug)})`;
  if (!sound.isBlock) return [[sound.start, `${isOn} ? (${broken}) : `]];
  // Each body keeps a block of its own, so neither sees what the other declares.
  return [
    [sound.start, `{ if (${isOn}) ${broken} else `],
    [sound.end, '}'],
  ];
}

function rivalsOf(name: string, switches: readonly Switch[]): readonly string[] {
  const own = switches.filter(({ bug }) => bug === name);
  const overlaps = (body: Body): boolean => own.some(({ sound }) => sound.start < body.end && body.start < sound.end);
  return [...new Set(switches.filter(({ bug, sound }) => bug !== name && overlaps(sound)).map(({ bug }) => bug))];
}
