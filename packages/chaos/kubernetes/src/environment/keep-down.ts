import { patchWords } from './kubectl.ts';
import type { Pod } from './objects.ts';

/** A label by which `recover` finds the pod, and an annotation with its image. */
export const KEPT_DOWN = 'qflow-chaos/kept-down';
/** Capitals make the name invalid, so the kubelet asks no registry for it. */
const NO_IMAGE = 'qflow-chaos/KEPT-DOWN';

/** The UID cannot change, so the patch fails on a later pod of the same name. */
const withImage = ({ metadata }: Pod, name: string, image: string, former: string | null) =>
  patchWords(`pods/${metadata.name}`, {
    metadata: { uid: metadata.uid, labels: { [KEPT_DOWN]: former && name }, annotations: { [KEPT_DOWN]: former } },
    spec: { containers: [{ name, image }] },
  });

/** The calls of kubectl that keep a container from running, and restore it. One patch writes both the fault and its undo. */
export function keepDownCalls(pod: Pod, container: string) {
  const image =
    pod.metadata.annotations?.[KEPT_DOWN] ?? pod.spec.containers.find(({ name }) => name === container)!.image;
  return { inject: withImage(pod, container, NO_IMAGE, image), undo: withImage(pod, container, image, null) };
}
