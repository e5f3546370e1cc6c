import type { WorldSettings } from '@qflow/simulation';

type Settings = Pick<WorldSettings, 'sandbox' | 'separatesOwners' | 'transport'>;
type Switches = Omit<Settings, 'transport'> & { readonly sharesOneQueue?: boolean; readonly asksForLife?: boolean };

/** A target written for an earlier release has these fields in place of `PreparedTarget.world`. */
export function releasedWorldOf(prepared: object): Settings {
  const { sandbox, sharesOneQueue = false, asksForLife = true, separatesOwners = true }: Switches = prepared;
  return {
    ...(sandbox === undefined ? {} : { sandbox }),
    separatesOwners,
    transport: { sharesOneQueue, ...(asksForLife ? {} : { silenceDetectedMs: Number.POSITIVE_INFINITY }) },
  };
}
