import { sources, switches } from './resolve.ts';
import { type ChaosTestConfig, settingsSchema } from './settings.ts';

/** The command-line flags that give these settings where no file and no variable says otherwise. Defaults are left out. */
export function flagsOf(settings: ChaosTestConfig): readonly string[] {
  const { failureRate, duration, intensity, blastRadius } = settings;
  const usual = settingsSchema.parse({});
  return [
    ...(failureRate === usual.failureRate ? [] : ['--failure-rate', String(failureRate)]),
    ...(duration === undefined ? [] : ['--duration', `${duration}ms`]),
    ...(intensity === usual.intensity ? [] : ['--intensity', String(intensity)]),
    ...(blastRadius === undefined ? [] : ['--blast-radius', String(blastRadius)]),
    ...[...switches].flatMap((name) => (settings[name] ? [] : sources[name].flag.replace('--', '--no-'))),
  ];
}
