import { type ChaosTestResults, type Reporter, safetyRulesSchema } from '@qflow/core';
import { guarded, resolveRequest, runExperiments, runResolved } from '@qflow/runner';
import type { ChaosOptions } from './options.ts';
import { quietIo } from './quiet-io.ts';
import { resolved } from './resolve.ts';

/**
 * Runs as `qflow-chaos run` does: with the trial, the undo journal, the kill switch, masking and the files of results.
 * @throws Error when no experiment could start
 */
export async function runLikeCommand(options: ChaosOptions): Promise<ChaosTestResults> {
  const { complete, catalogues, targetName } = resolved(options);
  const { target, environment, experiments, reporters = [], metrics = [], baseline, onProgress, ...others } = options;
  let results: ChaosTestResults | undefined;
  const collector: Reporter = {
    name: 'caller',
    onProgress: (progress) => onProgress?.(progress),
    onRunEnd(ended) {
      results = ended;
    },
  };
  const registry = catalogues.registry.with(guarded({ name: 'caller', metrics, reporters: [collector, ...reporters] }));
  const errors: string[] = [];
  const io = quietIo(errors, options.signal);
  const flags = {
    target: targetName,
    env: complete.environment.name,
    seed: String(complete.seed),
    ...(baseline !== undefined && { baseline }),
  };
  const request = await resolveRequest(complete.names, flags, io, { ...catalogues, registry });
  const given = Object.fromEntries(Object.entries(others).filter(([, value]) => value !== undefined));

  await runResolved(
    runExperiments,
    { ...request, ...given, settings: complete.settings, rules: safetyRulesSchema.parse(complete.rules ?? {}) },
    flags,
    io,
  );
  if (results === undefined)
    throw new Error(errors.join('').trim() || 'the run was aborted before its first experiment');
  return results;
}
