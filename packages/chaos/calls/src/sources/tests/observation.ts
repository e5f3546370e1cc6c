import type { Route } from '@qflow/adapters';
import type { Statement } from '../../instruments/trace/statement.ts';
import type { Exchange } from '../../plan/model/exchange.ts';
import type { Invocation } from '../../plan/model/invocation.ts';
import type { UntestedReason } from '../../plan/model/untested.ts';
import type { Login } from '../../plan/model/values.ts';

/** The calls of an invocation, without their arguments. Invocations with the same calls share one such object. */
export interface Statements {
  readonly all: readonly Statement[];
  /** Stands for the shapes of all its calls. */
  readonly digest: string;
  /** The same for those that write. */
  readonly digestOfWrites: string;
  /** Such as `adds lines; changes carts`. Empty where it writes nothing. */
  readonly summary: string;
  /** It adds rows, or changes some in a table from which it removes none. So it may use up a quota. */
  readonly mayUseUp: boolean;
}

export interface Outcome {
  readonly status: number;
  /** As with the `errors` of GraphQL. Undefined where the body was not read. */
  readonly reportsError?: boolean | undefined;
}

/** An invocation that a test has made in a run without any pause. It holds no body, and no value of a row. */
export interface Observation extends Pick<Invocation, 'kind' | 'isGuessed' | 'isDeclared' | 'mayBeStandIn' | 'code'> {
  /** Finds it again in another run: its test or shared set-up, and its place there. */
  readonly key: string;
  /** Its place in the whole run. */
  readonly order: number;
  /** The name of its test, or of the group whose set-up has made it. */
  readonly test: string;
  /** The test to run so that it comes again. Undefined where the command has no tests. */
  readonly carrier: string | undefined;
  /** A set-up has made it that several tests share. */
  readonly isShared: boolean;
  readonly endpoint: string;
  readonly hasRoute: boolean;
  /** By its method. It may write all the same. */
  readonly isRead: boolean;
  /** It looks like a webhook, which its sender may deliver again. */
  readonly isEvent: boolean;
  /** The application may go on writing after the response. */
  readonly mayWriteLate: boolean;
  /** Undefined where no response came. */
  readonly outcome: Outcome | undefined;
  readonly statements: Statements;
  /** Its durable calls. A test that keeps its transaction open hides them. */
  readonly commits: number;
  readonly isSignIn: boolean;
  /** Digests of the names of its fields, and of its masked input. */
  readonly fields: string;
  readonly input: string;
  readonly login?: Login;
  /** The endpoints of the last reads before it in its test. Its cases would send these. */
  readonly reads: readonly string[];
  /** The adapter can replay this request. `untestedReason` may still forbid that. */
  readonly isRepeatable: boolean;
  readonly untestedReason?: UntestedReason | undefined;
}

/** An invocation, as one replay in the pause of its test has shown it. */
export interface Replay extends Exchange {
  readonly key: string;
  readonly test: string;
  readonly route: Route | undefined;
  /** The number of rows that the databases had before it. */
  readonly rowsBefore?: number;
  /** A fresh fork has served it, and has had no work left at its response. */
  readonly hasEndedIdle?: boolean;
  /** Of a write. It follows from this request alone, so the order of the tests does not change it. */
  readonly effect?: string;
  readonly untestedReason?: UntestedReason;
}

/** The knowledge about observed invocations that their replays have added, by their keys. */
export interface ReplayLog {
  readonly replays: ReadonlyMap<string, Replay>;
  /** The reason for each invocation that has no replay, and will get none. */
  readonly untestedReasons: ReadonlyMap<string, UntestedReason>;
}

export const hasSucceeded = ({ outcome }: Observation): boolean => outcome !== undefined && outcome.status < 400;
