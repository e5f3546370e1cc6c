"""No thread survives a fork, so each executor has to start new ones."""

from typing import Any

from .. import hooks


def install(module: Any) -> None:
    executors = hooks.instances(module.ThreadPoolExecutor)

    @hooks.in_snapshot
    def forget_threads() -> None:
        for executor in executors():
            idle, work = module.threading.Semaphore(0), module.queue.SimpleQueue()
            hooks.replace(executor, _threads=set(), _idle_semaphore=idle, _work_queue=work)
