import { looksRandom } from '@qflow/host/secrets';

/** Whether the name of an endpoint, as results and baseline files hold it, is this one. `***` stands for a part of one segment. */
export function standsFor(written: string, endpoint: string): boolean {
  const [wanted, segments] = [written.split(/[/ ]/), endpoint.split(/[/ ]/)];
  const fits = (one: string, segment: string): boolean => {
    // An entry for `/reset/***` must not excuse `/reset/confirm`.
    if (one === '***') return segment === one || looksRandom(segment);
    const parts = one.split('***');
    return parts.length === 1 ? one === segment : segment.startsWith(parts[0]!) && segment.endsWith(parts.at(-1)!);
  };
  return wanted.length === segments.length && wanted.every((one, place) => fits(one, segments[place]!));
}
