import { type ChaosTestConfig, settingsSchema } from './settings.ts';

const switches = {
  safetyChecks: 'safety-checks',
  autoRecovery: 'auto-recovery',
  metricsCollection: 'metrics-collection',
} as const;

/** The command-line flags that give these settings where no file and no variable says otherwise. Defaults are left out. */
export function flagsOf(settings: ChaosTestConfig): readonly string[] {
  const { failureRate, duration, intensity, blastRadius } = settings;
  const usual = settingsSchema.parse({});
  return [
    ...(failureRate === usual.failureRate ? [] : ['--failure-rate', String(failureRate)]),
    ...(duration === undefined ? [] : ['--duration', `${duration}ms`]),
    ...(intensity === usual.intensity ? [] : ['--intensity', String(intensity)]),
    ...(blastRadius === undefined ? [] : ['--blast-radius', String(blastRadius)]),
    ...Object.entries(switches).flatMap(([name, flag]) =>
      settings[name as keyof typeof switches] ? [] : [`--no-${flag}`],
    ),
  ];
}
