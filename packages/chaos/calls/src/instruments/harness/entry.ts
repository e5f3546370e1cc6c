import type { Json } from '@qflow/checkers';
import type { Status } from '../effects/status.ts';
import type { Words } from './words.ts';

/** One way into the application, such as a request. */
export interface Entry {
  /** It is part of the ids of findings. */
  readonly name: string;
  /** Of a recorded write. Its duplicate and its variants share this very object, and another request does not. */
  readonly path?: { readonly title: string; readonly id: string | undefined };
  /** The project's test that has sent it. */
  readonly test?: string | undefined;
  readonly effect: 'read' | 'write' | 'delete';
  /** The state in which it succeeds. */
  readonly origin: Origin;
  /**
   * A second invocation in one state is an exact repeat.
   * @param lane its place among the entries of its scenario
   * @param options without `retries`, a task gets only as many deliveries as an undisturbed run needs
   */
  invoke(state: State, lane: number, options?: { readonly retries: boolean }): Promise<Reply>;
  /** The entry whose jobs it shares, since it only varies or reads that one. */
  readonly original?: Entry | undefined;
  /** The last entry that its origin invokes. This one may work only while the job of that one waits. */
  readonly parent?: Entry | undefined;
  /** It takes fields of the first entry's reply. */
  readonly follows?: true;
  /** Its callers repeat it. */
  readonly isRetried?: boolean;
  /** It is an event, which its sender may deliver again at any time: the file says so, or it looks like a webhook. */
  readonly redelivery?: 'declared' | 'suspected' | undefined;
  /** It runs a command of `commands`, in a process of its own. */
  readonly isCommand?: true;
  /** A test calls it as a task, a command or a function, so it only returns or raises. */
  readonly lacksResponse?: boolean;
  /** It is a task with arguments, whose work no later run finds in a store. */
  readonly bringsWork?: boolean;
  /** The name that would declare this function, which the tool has only guessed to be an entry. */
  readonly guessedAs?: string | undefined;
  /** It is the copy of a test's request with another login, or with fresh values. */
  readonly isOfOtherActor?: boolean | undefined;
  /** Its work has ended only when `Reply.untilShown` has. */
  readonly isAwaited?: boolean;
  /** The fields of its read that tell the state of its job. */
  readonly stateFields?: readonly string[];
  readonly storesNothing?: boolean | undefined;
  /** Absent where its source has not watched it. */
  readonly hasJobs?: boolean;
  /** A test has waited for its job through a silence of this length. */
  readonly silentMs?: number;
  /** Its name means the same in every experiment of a run, so these share what they have learnt. */
  readonly isShared?: true;
  /** Reads that may show its effect, beside those of its state. */
  readonly reads?: readonly Read[];
  /** The data that it has changed in the recording. */
  readonly written?: readonly Written[];
  /** Its method says that it only reads. */
  readonly isQuery?: boolean;
  readonly input?: Input | undefined;
}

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
  /** The application has raised an error after it had sent this response. Only the adapter of a test can tell. */
  readonly hasFailedAfterwards?: boolean;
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
  readonly entries: readonly Entry[];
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
