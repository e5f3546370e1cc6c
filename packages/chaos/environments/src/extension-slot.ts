import type { ExtensionHost, Harm, StartedExtension, Target } from '@qflow/core';

type Listener = Required<Pick<StartedExtension, 'onEvent' | 'isHonest' | 'onExit' | 'close'>>;

export interface ExtensionParts extends Required<Pick<StartedExtension, 'controls' | 'means'>> {
  readonly capabilities: readonly Harm[];
}

/** Stands in for a target's extension: nodes are wired to it before the controls exist that the extension needs. */
export interface ExtensionSlot extends Listener {
  start(host: ExtensionHost): ExtensionParts;
}

export function extensionSlot({ extension = {} }: Pick<Target, 'extension'>): ExtensionSlot {
  let started: StartedExtension = {};
  return {
    start(host) {
      started = extension.start?.(host) ?? {};
      return {
        capabilities: extension.capabilities ?? [],
        controls: started.controls ?? {},
        means: started.means ?? {},
      };
    },
    onEvent: (event) => started.onEvent?.(event),
    isHonest: (node, atNs) => started.isHonest?.(node, atNs) ?? true,
    onExit: (node) => started.onExit?.(node),
    close: async () => started.close?.(),
  };
}
