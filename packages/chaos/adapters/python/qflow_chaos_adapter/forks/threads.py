"""The threads of the system, taken before gevent can replace them."""

from _thread import RLock, allocate_lock, start_new_thread  # type: ignore[attr-defined,unused-ignore]

__all__ = ["RLock", "allocate_lock", "start_new_thread"]
