const olderPath: string = 'vitest/runners';
const Runner = (await import('vitest')).TestRunner ?? (await import(/* @vite-ignore */ olderPath)).VitestTestRunner;

export default class extends Runner {
  onBeforeRunTask = (task) => {
    task.meta.isOfOwnRunner = true;
    return super.onBeforeRunTask(task);
  };
}
