import * as z from 'zod';
import { type Labels, labelNames } from './labels.ts';

/** A part of the published `result.json`. The judge imports nothing of the tool that it judges. */
const resultSchema = z.object({
  run: z.object({ durationMs: z.number() }),
  summary: z.object({ aborted: z.number() }),
  exitCode: z.number(),
  endpoints: z.array(z.object({ name: z.string().optional(), outcome: z.string(), cases: z.number() })).default([]),
  findings: z
    .array(
      z.object({
        id: z.string(),
        status: z.string(),
        check: z.string(),
        level: z.string().optional(),
        title: z.string(),
        places: z.array(z.object({ line: z.number().optional() })),
      }),
    )
    .default([]),
});

/** Passed, failed and inconclusive. */
const exitCodesOfVerdicts = [0, 1, 3];

export const labelColumns = [...labelNames, 'unlabelled'] as const;

export interface Figures {
  /** Skipped endpoints count too. */
  readonly endpoints: number;
  readonly verdicts: number;
  readonly cases: number;
  readonly failures: readonly { readonly label: (typeof labelColumns)[number]; readonly namesLine: boolean }[];
  /** Their ids. */
  readonly warnings: readonly string[];
  readonly durationMs: number;
}

export interface Judgement {
  readonly figures?: Figures;
  /** Each problem fails the run, and no note does. */
  readonly problems: readonly string[];
  readonly notes: readonly string[];
}

const hasVerdict = ({ outcome }: { readonly outcome: string }): boolean =>
  ['passed', 'partial', 'failed'].includes(outcome);

export function judge(result: unknown, labels: Labels): Judgement {
  const { data } = resultSchema.safeParse(result);
  if (data === undefined) return { problems: ['the run ended without a readable result'], notes: [] };

  const { run, summary, exitCode, endpoints, findings } = data;
  const failures = findings.filter(({ status }) => status === 'new');
  const verdicts = endpoints.filter(hasVerdict).length;
  const problems: string[] = [];
  const notes: string[] = [];

  if (summary.aborted > 0 || !exitCodesOfVerdicts.includes(exitCode)) problems.push('the run did not end cleanly');
  if (verdicts === 0) problems.push('no endpoint has a verdict');
  if (findings.some(({ check }) => check === 'whole-traffic')) problems.push('the recording is incomplete');
  for (const { id, title } of failures) {
    if (labels[id] === undefined) problems.push(`${id} has no label: ${title}`);
  }
  for (const [id, { label, endpoint, fixedIn }] of Object.entries(labels)) {
    if (failures.some((failure) => failure.id === id)) continue;
    // A 500 in a race only warns, and maintainers fix it all the same.
    if (fixedIn && findings.some((one) => one.id === id && one.level === 'error')) continue;
    if (label === 'worth fixing') problems.push(`${id} of ${endpoint} is worth fixing, and was lost`);
    else notes.push(`${id} of ${endpoint} is ${label}, and did not fail`);
  }

  const figures: Figures = {
    endpoints: endpoints.length,
    verdicts,
    cases: endpoints.reduce((sum, { cases }) => sum + cases, 0),
    failures: failures.map(({ id, places }) => ({
      label: labels[id]?.label ?? 'unlabelled',
      namesLine: places.some(({ line }) => line !== undefined),
    })),
    warnings: findings.flatMap(({ id, status }) => (status === 'warning' ? id : [])),
    durationMs: run.durationMs,
  };
  return { figures, problems, notes };
}

/** The problems of a run on the release with this pin. Each bug that it fixes has to be gone from a tested endpoint. */
export function judgeFix(result: unknown, labels: Labels, pin: string): readonly string[] {
  const { data } = resultSchema.safeParse(result);
  if (data === undefined) return [`the run of ${pin} ended without a readable result`];
  return Object.entries(labels).flatMap(([id, { endpoint, fixedIn }]) => {
    if (fixedIn !== pin) return [];
    if (data.findings.some((one) => one.id === id)) return `${id} is still reported in ${pin}, which fixes it`;
    return data.endpoints.some((one) => one.name === endpoint && hasVerdict(one))
      ? []
      : `${endpoint} has no verdict in ${pin}`;
  });
}
