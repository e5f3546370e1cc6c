import { duration, idle, logLine, type Markup, markup, next } from '@qflow/report';
import type { LiveEvent } from '../serve/events.ts';
import type { Setup } from '../serve/setup.ts';
import type { Run } from '../state/run.ts';

/** Requests per second. */
interface Sample {
  readonly succeeded: number;
  readonly failed: number;
  readonly hasFault: boolean;
}

const CHART_SAMPLES = 60;
/** A run reports its load twice a second, and its failures as a count. */
const SAMPLES_PER_SECOND = 2;
const LOG_LINES = 6;

/** Follows the progress of the current run, so that a page that opens late shows the same as any other. */
export class LiveView {
  #status = idle;
  #samples: readonly Sample[] = [];
  #lines: readonly string[] = [];

  note(event: LiveEvent): void {
    if (event.event === 'run-started') [this.#status, this.#samples, this.#lines] = [idle, [], []];
    if (event.event !== 'progress') return;
    const { progress } = event;
    const line = progress.kind === 'experiment-finished' ? `${progress.id}: ${progress.verdict}` : logLine(progress);
    if (line !== null && progress.kind !== 'phase') this.#lines = [...this.#lines, line].slice(-LOG_LINES);
    if (progress.kind !== 'experiment-finished') this.#status = next(this.#status, progress);
    if (progress.kind === 'experiment-started') this.#samples = [];
    if (progress.kind === 'load') {
      const hasFault = this.#status.faults.length > 0;
      const sample = {
        succeeded: progress.operationsPerSecond,
        failed: progress.failing * SAMPLES_PER_SECOND,
        hasFault,
      };
      this.#samples = [...this.#samples, sample].slice(-CHART_SAMPLES);
    }
  }

  draw(run: Run, { experiments }: Setup): Markup {
    const { id, position, phase, leftMs, faults, operationsPerSecond, failing } = this.#status;
    const name = id || (run.experiments[0] ?? '');
    const active = faults.map((fault) => markup`<p class="notice injected">Active fault: ${fault}</p>`);
    return markup`<section class="card live" aria-label="Running experiment">
<h2>${name} <small>${position || 1} of ${run.experiments.length} · started by ${run.startedBy}</small></h2>
<p class="quiet">${experiments.find((one) => one.name === name)?.question ?? ''}</p>
<div class="pair"><div><ul class="counts">
<li><b>${phase === 'harm' ? 'faults' : phase || 'starting'}</b> phase</li>
<li><b>${leftMs === null ? '–' : duration(Math.ceil(leftMs / 1_000) * 1_000)}</b> left</li>
<li><b>${operationsPerSecond === null ? '–' : Math.round(operationsPerSecond)}</b> succeeded/s</li>
<li class="${failing > 0 ? 'fail' : ''}"><b>${operationsPerSecond === null ? '–' : failing * SAMPLES_PER_SECOND}</b> failed/s</li>
</ul>${chart(this.#samples)}</div>
<div>${active.length > 0 ? active : markup`<p class="notice untested">No active fault</p>`}
<ol class="lines">${this.#lines.map((line) => markup`<li>${line.replace(`${name}: `, '')}</li>`)}</ol></div></div>
</section>`;
  }
}

function chart(samples: readonly Sample[]): Markup {
  const top = 1.2 * Math.max(1, ...samples.map(({ succeeded, failed }) => succeeded + failed));
  const bar = (style: string, x: number, width: number, height: number) =>
    markup`<rect class="${style}" x="${x}" y="${top - height}" width="${width}" height="${height}"/>`;
  const bars = samples.map(({ succeeded, failed, hasFault }, at) => [
    hasFault ? bar('window', at, 1, top) : '',
    failed > 0 ? bar('bar failed', at + 0.15, 0.7, succeeded + failed) : '',
    bar('bar ok', at + 0.15, 0.7, succeeded),
  ]);
  return markup`<svg viewBox="0 0 ${CHART_SAMPLES} ${top}" preserveAspectRatio="none" role="img" aria-label="Requests per second">${bars}</svg>
<small class="legend"><span>fault</span> <span>succeeded</span> <span>failed</span></small>`;
}
