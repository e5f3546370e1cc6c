import { readFile } from 'node:fs/promises';

/** Set where a process is started: `QFLOW_CHAOS_LABELS=stage=staging,team=shop`. */
const variable = 'QFLOW_CHAOS_LABELS';

/**
 * What a process is labelled by whoever started it, from its own environment: not from the file that says whom to harm,
 * which may name the wrong one. Null when it shows none.
 */
export async function labelsOf(pid: number | undefined): Promise<Readonly<Record<string, string>> | null> {
  if (pid === undefined) {
    return null;
  }
  const variables = (await readFile(`/proc/${pid}/environ`, 'utf8')).split('\0');
  const said = variables.find((one) => one.startsWith(`${variable}=`))?.slice(variable.length + 1);
  if (said === undefined) {
    return null;
  }
  return parsed(said);
}

/** The labels of this machine, where the framework was told any: what it starts here by itself carries them. */
export const ownLabels = (): Readonly<Record<string, string>> => parsed(process.env[variable] ?? '');

const parsed = (said: string): Readonly<Record<string, string>> =>
  Object.fromEntries(
    said
      .split(',')
      .filter((label) => label !== '')
      .map((label) => {
        const end = label.indexOf('=');
        return end < 1 ? [label, ''] : [label.slice(0, end), label.slice(end + 1)];
      }),
  );
