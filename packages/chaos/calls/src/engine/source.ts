import type { Application } from '@qflow/systems';
import type { Subject } from '../cases/subject.ts';
import type { Offer } from '../plan/planner.ts';
import type { Coverage } from './coverage.ts';
import type { Deadline } from './deadline.ts';
import type { Ledger } from './ledger.ts';

// A source finds entries, and gives them to the engine as subjects. Each folder of `sources/` is one: `tests/` pauses the project's own tests,
// `traffic/` records the requests to a server, `operations/` reads them from `chaos.yaml`, and `commands/` runs the project's commands.
// They share the ways to invoke an entry (`entries/`), to restore its state (`origins/`), and to turn a recorded request into a subject (`replay/`).

/** Gives the entries of one experiment. */
export interface Source extends Offer {
  /** The engine has run the cases of one subject when it asks for the next. */
  subjects(): AsyncIterable<Subject> | Iterable<Subject>;
  /** Subjects that need new processes. They follow all other cases, since a restart may end the other entries. */
  subjectsAfterRestart?(): AsyncIterable<Subject>;
  /**
   * `turn`: an entry works only until the next is asked for, as in a paused test. `restart`: a restart or an open circuit breaker may
   * end all entries, as with recorded logins, so such cases wait for the last one. `run`: an entry works whatever has happened.
   */
  readonly entriesLastFor: 'turn' | 'restart' | 'run';
  /** With it each entry has a verdict of its own, and an obstacle ends only that entry. */
  readonly coverage?: Coverage;
  readonly deadline?: Deadline | undefined;
  /** Present where several engines share the cases of one experiment. */
  readonly ledger?: Ledger;
}

/** Of an application that the run has started. @param whyNoDeployments beyond `restarts: false`, where kills only cut connections */
export const abilitiesOfServer = ({ requests }: Application, whyNoDeployments?: string): Offer['abilities'] => ({
  concurrency: true,
  kills: true,
  connections: true,
  background: true,
  deployments: whyNoDeployments ?? (requests.restarts !== false || 'the file says "restarts: false"'),
});
