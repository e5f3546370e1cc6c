import { closeSync, copyFileSync, existsSync, fstatSync, mkdirSync, openSync, readSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { historyFrom } from '@qflow/checkers';
import { type Cluster, type ClusterNode, logsOf, withLogs } from '@qflow/core';
import { namesIn } from '../results/read.ts';

/** In the directory of a run. */
export const TRIAL_LOGS = 'trial/logs';
const TAIL_BYTES = 256 * 1_024;
const MOST_LINES = 10;

/** Writes the logs to files where the environment keeps none, as on Kubernetes. Called before the cluster is stopped. */
export async function saveLogs(cluster: Cluster, folder: string): Promise<void> {
  if (existsSync(folder)) return;
  mkdirSync(folder, { mode: 0o700 });
  for (const [node, lines] of await logsOf(cluster))
    writeFileSync(join(folder, `${node}.out`), lines.map(({ text }) => `${text}\n`).join(''), { mode: 0o600 });
}

export interface KeptLogs {
  readonly folder: string;
  readonly quoted: readonly string[];
}

/**
 * Copies the masked logs of a trial to the run's results. Undefined where there are none, or they cannot be written.
 * @param said the message of the failure, whose lines are not quoted again
 */
export function keptLogs(
  source: string,
  makeFolder: () => string,
  servers: readonly ClusterNode[],
  said: string,
): KeptLogs | undefined {
  const names = namesIn(source, 'files');
  if (names.length === 0) return undefined;
  try {
    const folder = makeFolder();
    for (const name of names) copyFileSync(join(source, name), join(folder, name));
    const lines = tellingLines(
      folder,
      servers.map(({ name }) => name),
    );
    return {
      folder,
      quoted: lines.flatMap(({ node, text }) => (said.includes(text) ? [] : `${node} | ${text}`)).slice(0, MOST_LINES),
    };
  } catch {
    return undefined;
  }
}

/** The most telling lines of the files in a folder: the latest errors, or else the last lines of a server. */
function tellingLines(folder: string, servers: readonly string[]) {
  const files = namesIn(folder, 'files').map((name) => ({ name, node: name.replace(/\.[^.]*$/, '') }));
  const nodes = new Set([...servers, ...files.map(({ node }) => node)]);
  return [...nodes].flatMap((node) => {
    const texts = files.flatMap((file) => (file.node === node ? tailOf(join(folder, file.name)) : []));
    // Files hold no times, so a line's place stands for its time, and the failure comes after the last line.
    const lines = texts.map((text, timeNs) => ({ text, timeNs }));
    const failure = { time: lines.length, ...(servers.includes(node) ? { node } : {}) };
    const check = { name: 'trial', verdict: 'fail' as const, evidence: [failure] };
    const { evidence } = withLogs(check, historyFrom([]), new Map([[node, lines]]));
    return evidence.slice(1).map((line) => ({ node, text: String(Object(line).text) }));
  });
}

function tailOf(path: string): readonly string[] {
  const file = openSync(path, 'r');
  try {
    const from = Math.max(0, fstatSync(file).size - TAIL_BYTES);
    const bytes = Buffer.alloc(TAIL_BYTES);
    const lines = bytes.toString('utf8', 0, readSync(file, bytes, 0, TAIL_BYTES, from)).split('\n');
    return from === 0 ? lines : lines.slice(1);
  } finally {
    closeSync(file);
  }
}
