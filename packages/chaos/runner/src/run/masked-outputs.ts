import { createReadStream, createWriteStream } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { AlertChannel, Reporter, RunPlace } from '@qflow/core';
import type { Mask } from '@qflow/host/secrets';
import { namesIn } from '../results/read.ts';

interface Outputs {
  readonly reporters: readonly Reporter[];
  readonly alerts: readonly AlertChannel[];
}

/** Every way out of a running suite but its files, masked. */
export const maskedOutputs = ({ reporters, alerts }: Outputs, mask: Mask): Outputs => ({
  reporters: reporters.map((reporter) => maskedReporter(reporter, mask)),
  alerts: alerts.map((channel) => maskedChannel(channel, mask)),
});

const maskedReporter = (reporter: Reporter, mask: Mask): Reporter => ({
  name: reporter.name,
  onProgress: (progress) => reporter.onProgress?.(mask.data(progress)),
  onExperimentEnd: (result) => reporter.onExperimentEnd?.(mask.data(result)),
  onRunEnd: (result) => reporter.onRunEnd?.(mask.data(result)),
});

const maskedChannel = (channel: AlertChannel, mask: Mask): AlertChannel => ({
  ...channel,
  send: (alert) => channel.send(mask.data(alert)),
});

/** Masks the history as it is written. Logs are masked once more at the end, with the secrets that the run has learned meanwhile. */
export const maskedPlace = (place: RunPlace, mask: Mask, isForeign: boolean): RunPlace => ({
  ...place,
  async open(experiment) {
    const opened = await place.open(experiment);
    return {
      ...opened,
      historyLine(line) {
        // Qflow's histories are large, and hold foreign text only in the events of faults.
        const mayHoldSecrets = isForeign || line.includes('"nemesis"');
        opened.historyLine?.(mayHoldSecrets ? JSON.stringify(mask.data(JSON.parse(line))) : line);
      },
      close: () => opened.close().finally(() => opened.directory && maskLogs(opened.directory, mask)),
    };
  },
});

/** Masks the nodes' standard output and error. A log that cannot be rewritten, as on a full disk, is deleted. */
export async function maskLogs(deployment: string, mask: Mask): Promise<void> {
  const folder = join(deployment, 'logs');
  for (const log of namesIn(folder, 'files').map((name) => join(folder, name))) {
    const part = `${log}.part`;
    try {
      // Latin-1 keeps every byte that is no credential, also in a log that is no UTF-8.
      const output = createWriteStream(part, { encoding: 'latin1', mode: 0o600 });
      await pipeline(maskedLines(createReadStream(log, 'latin1'), mask), output);
      await rename(part, log);
    } catch {
      await Promise.all([log, part].map((path) => rm(path, { force: true })));
    }
  }
}

const MAX_LINE_BYTES = 16 * 2 ** 20;

/** Whole lines, so that no credential is split between two chunks. */
async function* maskedLines(chunks: AsyncIterable<string>, mask: Mask): AsyncGenerator<string> {
  let pending = '';
  for await (const chunk of chunks) {
    const end = pending.length > MAX_LINE_BYTES ? chunk.length : chunk.lastIndexOf('\n') + 1;
    if (end > 0) yield mask.log(pending + chunk.slice(0, end));
    pending = end > 0 ? chunk.slice(end) : pending + chunk;
  }
  yield mask.log(pending);
}
