import type { Message } from '@qflow/adapters';
import type { Json } from '@qflow/checkers';
import type { Status } from '../effects/status.ts';
import type { Call } from '../trace/call.ts';
import type { Words } from './words.ts';

/**
 * One way into the application, with all that is needed to invoke it again and again from the same state.
 *
 * `POST /cards/{id}/spend` is an entry, and so are a Celery task and a cron command. Its `kind` tells how the tool has come to know it.
 */
export type Entry = OperationEntry | RecordedRequest | RecordedCall | RecordedRead | CommandEntry;

export interface EntryBase {
  /** The name is part of the ids of findings. */
  readonly name: string;
  readonly effect: 'read' | 'write' | 'delete';
  /** Restores the state in which the entry succeeds. */
  readonly origin: Origin;
  /**
   * A second invocation in one state is an exact repeat.
   * @param lane its place among the entries of its scenario
   * @param options without `retries`, a task gets only as many deliveries as an undisturbed run needs
   */
  invoke(state: State, lane: number, options?: { readonly retries: boolean } & Timing): Promise<Reply>;
  /** The entry that this one only varies or reads. Both have the same jobs. */
  readonly original?: Entry | undefined;
  /** The entry takes fields from the reply to the first entry of its scenario. */
  readonly follows?: true;
  /** Absent where the input cannot be varied, as with an upload. */
  readonly input?: Input | undefined;
}

/** The ways in which a fork of a paused test can come closer to production. */
export interface Timing {
  readonly isInSecondProcess?: true;
  readonly hasLaggingReplicas?: true;
}

/** An event inside a paused test that no proxy can see. @property timeNs on the run's clock, as those of calls are */
export type TracedEvent = Message<'traced'> & { readonly timeNs: number };

/** An event's sender may deliver it again: the file says so, or the entry looks like a webhook. */
export type Redelivery = 'declared' | 'suspected';

/** Whether and why an entry may arrive a second time. */
interface Repetition {
  /** Callers retry the entry, as an idempotency key shows. */
  readonly isRetried: boolean;
  readonly redelivery: Redelivery | undefined;
}

/** An operation of `chaos.yaml`, or its read. Its name means the same in every experiment, so these share what they have learnt. */
export interface OperationEntry extends EntryBase, Repetition {
  readonly kind: 'operation';
  /** The last entry that the origin invokes. This entry may work only while the job of its parent waits. */
  readonly parent: Entry | undefined;
  /** The work has ended only when `Reply.untilShown` has. */
  readonly isAwaited: boolean;
  /** The fields of the operation's read that tell the state of its job. */
  readonly stateFields: readonly string[];
  readonly storesNothing: boolean | undefined;
}

/** The path for which an entry stands. Its duplicate and its variants share this very object, and another request does not. */
export interface PathName {
  readonly title: string;
  readonly id: string | undefined;
}

/** A write that traffic or a test has made, with what the recording has shown about it. */
interface Recorded extends EntryBase, Repetition {
  readonly path: PathName;
  /** The project's test that has made it. Undefined for traffic. */
  readonly test: string | undefined;
  /** The entry is the copy of a test's request with another login, or with fresh values. */
  readonly isOfOtherActor: boolean;
  readonly hasJobs: boolean;
  /** A test has waited for the job through a silence of this length. */
  readonly silentMs: number;
  /** The recorded reads that may show the effect. */
  readonly reads: readonly Read[];
  /** The data that the entry has changed in the recording. */
  readonly written: readonly Written[];
  /** The method says that the entry only reads. */
  readonly isQuery: boolean;
  /** Present where a replay from the same rows and the same memory has shown all its work. */
  readonly replay?: { readonly calls: readonly Call[]; readonly tookMs: number } | undefined;
}

export interface RecordedRequest extends Recorded {
  readonly kind: 'request';
}

/** A task, a command or a function that a test calls. It has no response, and only returns or raises. */
export interface RecordedCall extends Recorded {
  readonly kind: 'call';
  /** The call is a task with arguments, whose work no later run finds in a store. */
  readonly bringsWork: boolean;
  /** The name that would declare this function, where the tool has only guessed that it is an entry. */
  readonly guessedAs: string | undefined;
}

/** A read that traffic or a test has made, for the cases that hold or fail the read itself. */
export interface RecordedRead extends EntryBase {
  readonly kind: 'read';
}

/** A command of `commands`, which runs in a process of its own. */
export interface CommandEntry extends EntryBase {
  readonly kind: 'command';
  readonly path: PathName;
}

export const isRecordedWrite = (entry: Entry): entry is RecordedRequest | RecordedCall =>
  entry.kind === 'request' || entry.kind === 'call';

export const pathOf = (entry: Entry): PathName | undefined => ('path' in entry ? entry.path : undefined);

export const redeliveryOf = (entry: Entry): Redelivery | undefined =>
  'redelivery' in entry ? entry.redelivery : undefined;

export const isRetried = (entry: Entry): boolean => 'isRetried' in entry && entry.isRetried;

export const isAwaited = (entry: Entry): boolean => entry.kind === 'operation' && entry.isAwaited;

/** A column, or without one the rows of a table. */
export interface Written {
  readonly table: string;
  readonly column?: string;
}

export interface Reply extends Status {
  /** `refused` promises that nothing has happened. After `unknown`, the caller cannot tell. */
  readonly outcome: 'accepted' | 'refused' | 'unknown';
  readonly entry: Entry;
  readonly body: Json;
  /** Masked excerpts. */
  readonly request: string;
  readonly response: string;
  /** The class of the exception of a task, a command or a function. */
  readonly raised?: string | undefined;
  /** Of a task: its queue will deliver it again. The next invocation is that retry. */
  readonly comesAgain?: boolean;
  /** Of a task: it has failed, and its queue is known to give it up. */
  readonly isDropped?: boolean;
  /** The response hands out a token or a cookie. */
  readonly hasToken?: boolean | undefined;
  /** The beginning of a successful response that is no JSON. It is not masked, so results never hold it. */
  readonly page?: string | undefined;
  /** The application has raised an error after it had sent this response. Only the adapter of a test can tell. */
  readonly hasFailedAfterwards?: boolean;
  /** Of a paused test: those since its last rewind. */
  readonly events?: readonly TracedEvent[] | undefined;
  /** Reads until the write shows as promised. Resolves with whether the first look was too early. */
  untilShown?(): Promise<boolean>;
  /** The read by which its caller follows its job. `isPromised` is false for an end that the file rules out. */
  progress?(): Promise<Status & { readonly body: Json; readonly isPromised?: boolean }>;
}

export interface Read {
  readonly name: string;
  /** Equal for the same recorded request. */
  readonly address?: string;
  /** It shows one number, so its queries excuse no row. */
  readonly isCount?: true;
  /** The tables that it has queried in the recording. */
  readonly touches?: readonly string[];
  /** The data that it has changed there. */
  readonly written?: readonly Written[];
  /** Other reads change the same. */
  readonly isHabit?: boolean;
  /** Whether it has failed a control. */
  isDropped?(): boolean;
  invoke(): Promise<Status & Pick<Reply, 'body'>>;
}

/** The input of an entry as text: its address, a line break, and its body. */
export interface Input {
  readonly text: string;
  /** The texts in which two ids of one kind have changed places, where the entry knows its ids. */
  readonly swapped?: readonly string[];
  entryWith(text: string): Entry;
}

/** Gives the state before an entry, as often as cases need it. */
export interface Origin {
  /** @throws NotServed */
  restore(entries: readonly Entry[]): Promise<State>;
  /** Each state has the very same rows, and replaces the one before. Otherwise each has new rows beside the earlier ones. */
  readonly isRewound?: boolean;
  /** Each state has new processes, and so costs a start. */
  readonly isFresh?: boolean;
  /** It makes an item, which later entries change. */
  readonly makesItem?: boolean;
  /** The item is read before any entry, so that caches hold it. */
  readonly isCached?: boolean;
  /** The same with new processes. Only a source with the ability `deployments` is asked for it. */
  fresh?(): Origin;
  /** Removes damage that `restore` would leave in place. */
  readonly renew?: (() => Promise<void>) | undefined;
}

export interface State {
  readonly words: Words;
  /** The reads that can be sent by now. */
  reads?(): readonly Read[];
  removedFiles(): Promise<readonly string[]>;
  /** The state as it was given, once the stores have been rewound to that moment. */
  again?(): State;
}

/** One or two entries that start from one state. */
export interface Scenario {
  readonly origin: Origin;
  readonly entries: readonly [Entry] | readonly [Entry, Entry];
  /** Its second entry writes nothing when it runs first. */
  readonly isOfReader?: boolean | undefined;
}

export const alone = (entry: Entry, origin = entry.origin): Scenario => ({ origin, entries: [entry] });

export const exchangeOf = ({ request, response }: Reply): string => `${request} → ${response}`;

/** An entry was not accepted, although it had no fault. */
export class NotServed extends Error {
  override readonly name = 'NotServed';
  readonly reply: Reply;

  constructor(reply: Reply) {
    super(`without a fault, ${reply.entry.name} was not acknowledged: ${exchangeOf(reply)}`);
    this.reply = reply;
  }
}
