// Tests often repeat their set-up, such as a command that migrates.
import { createHash } from 'node:crypto';
import { hasServed, isAfterCases } from '../pause/memory.ts';
import { isInApplication, serving } from '../pause/state.ts';
import { isUnderTests } from '../tool/settings.ts';

const MOST_ACTIONS = 10_000;

const digests = new Set<string>();

/**
 * Learns the actions that precede the first request, and tells whether one of them comes again after cases.
 * No request had queued anything at that time, so the same content carries no work of a case.
 */
export function repeatsSetUp(target: string, content: string | Buffer): boolean {
  const digestOf = () => createHash('sha256').update(`${target}\n`).update(content).digest('base64');
  if (isUnderTests && !hasServed() && digests.size < MOST_ACTIONS) digests.add(digestOf());
  const isOfRequest = isInApplication() || serving.getStore()?.isOfCase;
  return isAfterCases() && !isOfRequest && digests.has(digestOf());
}
