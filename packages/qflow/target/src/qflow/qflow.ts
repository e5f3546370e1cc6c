import { STRANGERS, type Target } from '@qflow/core';
import { qflowExtension, withQflowsAdditions } from '@qflow/plugin';
import { ownLabels } from '@qflow/systems';
import { knobs } from './knobs.ts';
import { messages } from './messages.ts';
import { nodeProgram, programDigest } from './node-program.ts';
import type { QflowOptions } from './options.ts';
import { reports } from './reports.ts';

/** Qflow's own engine: as processes over HTTP, or in process over simulated ports. */
export function qflow(options: QflowOptions = {}): Target {
  const digest = programDigest(options.entry);
  return {
    name: 'qflow',
    version: '0.8.0',
    ...(digest === undefined ? {} : { digest }),
    workloads: [
      'register',
      'flows',
      'mixed',
      'documents',
      'transactions',
      'spending',
      'locks',
      'broadcast',
      'blocks',
      'everything',
    ],
    tolerance: (validators) => Math.floor((validators - 1) / 3),
    toleratesByzantine: true,
    refuses: ({ needs }) =>
      needs.includes(STRANGERS) ? 'a node of Qflow runs only as a member; use the fault "strangers"' : null,
    extension: qflowExtension,
    extend: withQflowsAdditions,
    reports,
    messages,
    knobs,
    corpus: async () => (await import('./corpus.json', { with: { type: 'json' } })).default,
    labels: async () => ({ origin: 'run', ...ownLabels() }),
    commandLine: (index) =>
      [process.execPath, options.entry ?? nodeProgram().arguments[0], 'node', '--config', `<node ${index + 1}>`].join(
        ' ',
      ),
    // Either brings much code along, which whoever only lists experiments does not need.
    prepare: async (request) =>
      request.directory === undefined
        ? (await import('./in-process.ts')).prepareInProcess(request, options)
        : (await import('./processes.ts')).prepareProcesses(request, options),
  };
}
