import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { stateOfLetter } from '../processes/identity.ts';
import type { KernelView, ProcessTable } from '../processes/process-table.ts';

/** What is asked of whoever tells of the processes of this machine, tried on real ones. */
export function processTableCompliance(name: string, open: () => ProcessTable): void {
  describe(`${name} as a process table`, () => {
    const value = encodeURIComponent(`of ${process.pid}: a value\nwith what has to be coded`);
    let processes: ProcessTable;
    let parent: ChildProcess;

    beforeEach(async () => {
      processes = open();
      // A shell that waits for a child, and has another whose end it takes no note of, in a group of their own.
      const script = 'sleep 601 & exec sleep 602';
      parent = spawn('/bin/sh', ['-c', `sleep 0 & ${script}`, 'DECOY=argument'], {
        detached: true,
        stdio: 'ignore',
        env: { PATH: process.env.PATH, OPTIONS: '--one --other=2', MARKED: value },
      });
      await once(parent, 'spawn');
      await expect
        .poll(() => family().map(({ letter }) => stateOfLetter(letter)))
        .toEqual(['running', 'gone', 'running']);
    });
    afterEach(() => process.kill(-parent.pid!, 'SIGKILL'));

    const view = (pid = parent.pid!): KernelView | null => processes.view(pid);
    const family = (): readonly KernelView[] =>
      processes
        .all()
        .filter(({ group }) => group === parent.pid)
        .sort((one, other) => one.pid - other.pid);

    test('tells whose child a process is, and of which group, the dead too as long as they are there', () => {
      expect(family().map((one) => one.parent)).toEqual([process.pid, parent.pid, parent.pid]);
      expect(view()).toMatchObject({ pid: parent.pid, parent: process.pid, group: parent.pid });
      expect(view(process.pid)).toMatchObject({ pid: process.pid, parent: process.ppid });
    });

    test('tells who is stopped, who goes on, and who is no more', async () => {
      const state = () => stateOfLetter(view()?.letter ?? 'X');
      process.kill(parent.pid!, 'SIGSTOP');
      await expect.poll(state).toBe('paused');
      process.kill(parent.pid!, 'SIGCONT');
      await expect.poll(state).toBe('running');
      parent.kill('SIGKILL');
      await once(parent, 'exit');
      await expect.poll(() => view()).toBeNull();
    });

    test('knows a process again by its start, and the machine by its own', () => {
      expect(open().view(parent.pid!)!.startTime).toBe(view()!.startTime);
      expect(view()!.startTime).toMatch(/^\d+$/);
      expect(Number(view()!.startTime)).toBeGreaterThan(Number(view(1)?.startTime ?? -1));
      expect(open().bootId()).toBe(processes.bootId());
      expect(processes.bootId()).toMatch(/^\S+$/);
    });

    test('names the program that a process runs', () => {
      expect(processes.namesOf(parent.pid!)).toContain('sleep');
      expect(processes.namesOf(4_194_304)).toEqual([]);
    });

    test('tells the arguments of a process', () => {
      expect(processes.commandLineOf(parent.pid!)).toBe('sleep 602');
      expect(processes.commandLineOf(4_194_304)).toBe('');
    });

    test('reads what a process was started with, and takes no argument for it', async () => {
      const living = family().filter(({ letter }) => stateOfLetter(letter) === 'running');
      expect(living.map(({ pid }) => processes.variableOf(pid, 'MARKED'))).toEqual([value, value]);
      expect(processes.variableOf(parent.pid!, 'OPTIONS')).toBe('--one --other=2');
      expect(processes.variableOf(parent.pid!, 'MARK')).toBeUndefined();
      expect(processes.variableOf(4_194_304, 'MARKED')).toBeUndefined();
      const found = processes.allWith('MARKED').filter((one) => one.value === value);
      expect(found.map(({ pid }) => pid).sort((one, other) => one - other)).toEqual(living.map(({ pid }) => pid));

      const decoy = spawn('/bin/sh', ['-c', 'sleep 603; :', `MARKED=${value}`], { stdio: 'ignore', env: {} });
      await once(decoy, 'spawn');
      expect(processes.variableOf(decoy.pid!, 'MARKED')).toBeUndefined();
      expect(processes.allWith('MARKED').map(({ pid }) => pid)).not.toContain(decoy.pid);
      decoy.kill('SIGKILL');
    });
  });
}
