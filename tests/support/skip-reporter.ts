import type { Reporter, TestModule } from 'vitest/node';

/** Ends a run with the reasons of its skipped tests, which Vitest only counts. */
export class SkipReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    const counts = new Map<string, number>();
    for (const test of modules.flatMap(({ children }) => [...children.allTests()])) {
      const result = test.result();
      const reason = result.state === 'skipped' ? (result.note ?? test.meta().skipReason) : undefined;
      if (reason !== undefined) counts.set(reason, (counts.get(reason) ?? 0) + 1);
    }
    for (const [reason, count] of counts) console.log(`${count} skipped: ${reason}`);
  }
}
