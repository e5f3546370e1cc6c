import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import type { StartCommand } from '@qflow/core';
import type { ProcessContext, Recipe } from '@qflow/host';
import { findProgram, inherited } from '@qflow/host';

/** Programs that choose the user or the namespaces themselves, and need the privileges of the caller for that. */
const switchers = /^(su|sudo|doas|runuser|setpriv|gosu|su-exec|chpst|start-stop-daemon|chroot|nsenter|unshare)$/;
/** Programs that ask a supervisor, whose children cannot be followed. */
const supervisors = /^(systemctl|launchctl|supervisorctl|docker|podman|kubectl)$/;
/** Variables that name descriptors of the old process. */
const stale = /^(NODE_CHANNEL_|NODE_UNIQUE_ID$|LISTEN_(FDS|PID|FDNAMES)$|QFLOW_CHAOS_TAG$)/;
/** Variables that a login or a shell sets anew. */
const ofSession = /^(_|HOME|USER|LOGNAME|SHELL|SHLVL|PWD|OLDPWD|MAIL|PATH|TERM|(SUDO|SSH|XDG|QFLOW_CHAOS)_.*)$/;

/** Combines the user's `start` with the circumstances of the running service. @throws Error that says why they do not fit */
export function restartCommand(
  start: StartCommand,
  service: ProcessContext,
  own: ProcessContext,
): Pick<Recipe, 'command' | 'user'> {
  const program = basename(start.executable);
  if (supervisors.test(program)) {
    throw new Error(`a process that ${program} starts cannot be followed; give "start" the service's own command`);
  }
  const isOtherUser = service.user.uid !== own.user.uid;
  const switchesItself = switchers.test(program) || program === 'ip';
  if (!switchesItself) checkSwitch(start, service, own);

  const variables = switchesItself && isOtherUser ? trustedVariables(start, service) : service.variables;
  const defaults = Object.entries(inherited()).filter(([name]) => !isOtherUser || name === 'PATH' || name === 'LANG');
  const kept = variables === null ? defaults : Object.entries(variables).filter(([name]) => !stale.test(name));
  const environment = { ...Object.fromEntries(kept), ...start.environment };
  const directory = variables !== null && wasStartedIn(service, start) ? service.directory : start.directory;
  const isOnItsPath = findProgram(start.executable, environment.PATH, directory) !== undefined;
  const executable = isOnItsPath ? start.executable : findProgram(start.executable, process.env.PATH, directory);
  if (executable === undefined) throw new Error(`"start" names ${start.executable}, which is not found`);

  const switches = !switchesItself && own.user.uid === 0 && JSON.stringify(service.user) !== JSON.stringify(own.user);
  return {
    command: { executable, arguments: start.arguments, environment, directory },
    user: switches ? service.user : undefined,
  };
}

/** A switcher runs with our privileges, so it gets no variable whose value only another user's process vouches for. */
function trustedVariables(start: StartCommand, { variables }: ProcessContext): ProcessContext['variables'] {
  if (variables === null) return null;
  const shared = Object.entries(variables).filter(([name, value]) => process.env[name] === value);
  const trusted = { ...inherited(), ...Object.fromEntries(shared), ...start.environment };
  const isInCommand = (name: string): boolean => start.arguments.some((word) => word.includes(`${name}=`));
  const lost = Object.keys(variables).filter((name) => !(name in trusted || ofSession.test(name) || isInCommand(name)));
  if (lost.length === 0) return trusted;
  throw new Error(
    `it would lose ${lost.join(', ')}; set them under "env", or leave ${start.executable} out of "start"`,
  );
}

function checkSwitch(start: StartCommand, service: ProcessContext, own: ProcessContext): void {
  const { uid, gid } = service.user;
  const advice = 'begin "start" with "runuser -u USER --" to name the user who starts it';
  if (service.namespaces !== own.namespaces) {
    throw new Error('it runs in a container or in other namespaces, and "start" would run outside');
  }
  if (own.user.uid !== 0 && (uid !== own.user.uid || gid !== own.user.gid)) {
    throw new Error(`it runs as ${uid}:${gid}; run the test as that user and group`);
  }
  if (uid === own.user.uid) return;
  if (service.hadPrivileges) throw new Error(`it runs as user ${uid}, but was started with more privileges; ${advice}`);
  const switcher = wordsOf(start).find((word) => switchers.test(basename(word)));
  if (switcher !== undefined) throw new Error(`it runs as user ${uid}, who cannot use ${switcher}; ${advice}`);
}

/** The words of a command, and of the shell scripts that it names. */
function wordsOf({ executable, arguments: words, directory }: StartCommand): readonly string[] {
  const files = [findProgram(executable, process.env.PATH, directory) ?? '', ...words].map((word) =>
    resolve(directory, word),
  );
  const scripts = files.flatMap((file) => {
    const isSmall = existsSync(file) && statSync(file).isFile() && statSync(file).size < 100_000;
    const text = isSmall ? readFileSync(file, 'utf8') : '';
    return file.endsWith('.sh') || /^#!.*sh\b/.test(text) ? [text.replace(/^\s*#.*/gm, '')] : [];
  });
  return [...words, ...scripts].flatMap((text) => text.split(/[\s;&|()]+/));
}

/** Daemons change their directory after the start. `PWD` tells that this one did not, and `start` has to work from there too. */
function wasStartedIn({ variables, directory }: ProcessContext, start: StartCommand): boolean {
  const first = variables?.PWD ?? '';
  const files = [start.executable, ...start.arguments].filter((word) => existsSync(resolve(start.directory, word)));
  return (
    existsSync(first) &&
    realpathSync(first) === directory &&
    files.every((word) => existsSync(resolve(directory, word)))
  );
}
