import type { EndpointResult, KnownTraffic, PathResult } from '@qflow/core';
import type { ForeignKey } from '../instruments/state/stores.ts';
import type { Traffic } from './endpoints.ts';
import type { Exchange } from './model/exchange.ts';
import type { UntestedReason } from './model/untested.ts';
import type { Usage } from './noise.ts';
import type { Path, Paths } from './paths.ts';

/** The parts of a result that no case changes. */
export interface Planned {
  readonly endpoint: Pick<EndpointResult, 'name' | 'requests'>;
  /** The tool has only guessed that this function is an entry. */
  readonly isGuessed?: boolean;
  readonly path?: Pick<PathResult, 'id' | 'effect' | 'request' | 'requests' | 'statements' | 'code'>;
}

/** An endpoint, or a part of one, for which no request can stand. */
export interface Untestable {
  readonly title: string;
  readonly planned: Planned;
  readonly isSkipped: boolean;
  /** Absent where it may still get a path. */
  readonly untestedReason: UntestedReason | undefined;
}

/** All that a source has shown. */
export interface Observed {
  readonly traffic: Traffic;
  readonly paths: Paths;
  /** In each of these, every request has met the state that the earlier ones have left: the whole recording, or one test. */
  readonly sequences: readonly Traffic[];
  /** After each of these writes, its endpoint has refused the next request of its test. The best of a path comes first. */
  readonly limits?: readonly Exchange[];
  readonly untestable: readonly Untestable[];
  /** The endpoints that only query, although their method is POST. */
  readonly queries: readonly string[];
  readonly foreignKeys: readonly ForeignKey[];
  readonly usage: Usage;
  readonly known: KnownTraffic | undefined;
  /** With its counts of requests. */
  plannedOf(path: Path): Planned;
}

/** The fields of a path that go into the result. */
export const plannedPath = ({ id, effect, request }: Path, requests: number): NonNullable<Planned['path']> => ({
  id,
  effect,
  request,
  requests,
});
