import { wordsOf } from '@qflow/systems';
import { mapPrograms, type Remarks } from './compose-forms.ts';
import type { Path } from './document.ts';
import { areCommandsAt, type Fields, isCommandAt, isFields } from './fields.ts';
import type { IsProgram } from './program-search.ts';

/** A line ends outside of quotes, and not after a backslash. A comment runs to the end of its line, whatever quotes it has. */
const line = /^[ \t]*#.*|(?:"[^"]*"|'[^']*'|\\\r?\n|[^\n])+/gm;

/** These start the program that follows them, which may stand on the next line. */
const wrapper = /^(env|sudo|nice|nohup|exec|time|timeout|npx|setsid|runuser|dotenv)( +(-\S*|\S+=\S*|\d\S*))* *$/;

/**
 * Makes a list of commands of a `before` or a `traffic` whose lines begin with programs. Every other command is a single one, and a second
 * program in it would only be an argument of the first.
 */
export function withCommandLines(file: Fields, isProgram: IsProgram, remarks: Remarks): Fields {
  function read(command: unknown, place: Path): unknown {
    const beginsWithProgram = (text: string): boolean => isProgram(text.split(/\s/)[0]!, place);
    const [first] = Array.isArray(command) ? command : [];
    if (typeof first === 'string' && /\s/.test(first) && !isProgram(first, place) && beginsWithProgram(first)) {
      const remedy = areCommandsAt(place)
        ? `; for several commands write "${place.at(-1)}: |", and one on each line`
        : '';
      remarks.refuse(place, `a list holds the words of one command, as in [node, server.js]${remedy}`);
    }
    if (typeof command !== 'string' || !command.trim().includes('\n')) return command;

    const commands: string[] = [];
    for (const text of (command.match(line) ?? []).filter((one) => !/^\s*(#|$)/.test(one))) {
      const last = commands.at(-1);
      const isArgument = last !== undefined && (/^[\s{'"$-]/.test(text) || wrapper.test(last));
      if (last === undefined || (!isArgument && areCommandsAt(place) && beginsWithProgram(text))) {
        commands.push(text);
        continue;
      }
      if (!isArgument) {
        const why = beginsWithProgram(text) ? 'this key takes one command' : 'it is no program that can be found';
        remarks.warn(place, `"${text.split(/\s/)[0]}" becomes an argument of the line above it, since ${why}`);
      }
      commands[commands.length - 1] = `${last} ${text}`;
    }
    try {
      return commands.length > 1 ? commands.map(wordsOf) : (commands[0] ?? command);
    } catch (thrown) {
      return remarks.refuse(place, (thrown as Error).message);
    }
  }

  const inFields = (fields: Fields, place: Path): Fields =>
    Object.fromEntries(
      Object.entries(fields).map(([key, value]) => {
        const here = [...place, key];
        if (key === 'services' && isFields(value)) return [key, inFields(value, here)];
        return [key, isCommandAt(here) ? read(value, here) : value];
      }),
    );
  return mapPrograms(file, inFields);
}
