import { Misuse } from '@qflow/core';
import { platforms } from '../platforms/built-in.ts';
import type { ChosenTarget } from './chosen-target.ts';

/** @throws Misuse */
export function checkSidecarImage(image: string | undefined): void {
  if (image === undefined || /^\w[\w./:@-]{0,400}$/.test(image)) return;
  throw new Misuse('--sidecar-image', `--sidecar-image is "${image}"; it must name an image, such as team/sidecar:1`);
}

/** @throws Misuse */
export function withSidecarImage(chosen: ChosenTarget, sidecarImage: string | undefined): ChosenTarget {
  if (sidecarImage === undefined) return chosen;
  checkSidecarImage(sidecarImage);
  if (chosen.target.environment === undefined) {
    const keys = platforms.map((platform) => `"${platform.hosting().key}"`).join(' or ');
    throw new Misuse('--sidecar-image', `--sidecar-image needs a target with ${keys}; leave it out`);
  }
  const replayFlags = [...chosen.replayFlags, '--sidecar-image', sidecarImage];
  return { ...chosen, target: { ...chosen.target, sidecarImage }, replayFlags };
}
