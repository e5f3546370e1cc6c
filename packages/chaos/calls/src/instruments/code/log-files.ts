import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { text } from 'node:stream/consumers';

const MOST_FILES = 200;
const MOST_BYTES = 2 ** 20;

/** Notes the ends of the files, and gives the function that reads the lines which they have gained since. */
export async function watchFiles(all: readonly string[]): Promise<() => Promise<readonly string[]>> {
  const files = all.slice(0, MOST_FILES);
  const sizes = await Promise.all(
    files.map((file) =>
      stat(file).then(
        ({ size }) => size,
        () => 0,
      ),
    ),
  );
  return async () => {
    const gains = sizes.map((start, place) =>
      text(createReadStream(files[place]!, { start, end: start + MOST_BYTES })).catch(() => ''),
    );
    return (await Promise.all(gains)).flatMap((gain) => gain.split('\n'));
  };
}
