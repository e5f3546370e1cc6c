import type { CheckResult } from '@qflow/core';

/** The requests and log lines that lead from a failure to its cause. */
export interface Trail {
  /** Each with its response. */
  readonly requests: readonly string[];
  /** Each with its node. */
  readonly logs: readonly string[];
}

interface Line {
  readonly type?: unknown;
  readonly node?: unknown;
  readonly text?: unknown;
  readonly exchange?: { readonly request?: unknown; readonly response?: unknown } | null;
}

const MOST_REQUESTS = 4;

export function trailOf({ evidence }: Pick<CheckResult, 'evidence'>): Trail {
  const lines = evidence.map((line): Line => Object(line));
  return {
    requests: lines
      .flatMap(({ exchange }) => (exchange?.request === undefined ? [] : `${exchange.request} → ${exchange.response}`))
      .slice(0, MOST_REQUESTS),
    logs: lines.flatMap(({ type, node, text }) => (type === 'log' ? `${node} | ${text}` : [])),
  };
}
