import type { MeasuredMetric } from '@qflow/core';

/** Three significant digits at most, no exponent, no trailing zeros. */
function short(value: number): string {
  const digits = Math.abs(value) >= 100 ? 0 : Math.abs(value) >= 10 ? 1 : 2;
  return String(Number(value.toFixed(digits)));
}

/** `412 ms`, `4.1 s`, `2 min 5 s`. */
export function duration(milliseconds: number): string {
  const seconds = milliseconds / 1000;
  if (Math.abs(milliseconds) < 1000) return `${short(milliseconds)} ms`;
  if (Math.abs(seconds) < 120) return `${short(seconds)} s`;
  const whole = Math.round(seconds);
  return `${Math.trunc(whole / 60)} min ${whole % 60} s`;
}

/** `99.31 %`. Never rounds up to a perfect score. */
export function share(value: number): string {
  const percent = value * 100;
  const rounded = Number(percent.toFixed(2));
  return `${rounded === 100 && percent < 100 ? '99.99' : rounded} %`;
}

function quantity(value: number, unit: string): string {
  if (unit === 'ms') return duration(value);
  if (unit === 's') return duration(value * 1000);
  if (unit === 'share') return share(value);
  if (unit === 'ratio') return `${short(value)}×`;
  return unit === '' ? short(value) : `${short(value)} ${unit}`;
}

/** A metric as people read it: `> 3 s` where that is all that is known, `–` where there is nothing to say. */
export function measured(metric: Pick<MeasuredMetric, 'value' | 'unit' | 'atLeast'> | undefined): string {
  if (metric === undefined) return '–';
  const { value, unit, atLeast } = metric;
  if (value !== null) return quantity(value, unit);
  return atLeast === undefined ? '–' : `> ${quantity(atLeast, unit)}`;
}

/** The 95 % interval, or an empty string. */
export const interval = (metric: MeasuredMetric): string =>
  metric.interval === null
    ? ''
    : `${quantity(metric.interval[0], metric.unit)} … ${quantity(metric.interval[1], metric.unit)}`;

/** `2026-12-22 04:18 UTC`: the same for all readers, wherever they are. */
export const dateOf = (time: string): string => time.replace(/^(\d{4}-\d\d-\d\d)T(\d\d:\d\d).*Z$/, '$1 $2 UTC');
