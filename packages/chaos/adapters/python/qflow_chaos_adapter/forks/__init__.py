"""Serves the cases of a pause from forks of the test process, so that no case leaves anything in memory. If a case
fills a cache, the next one finds it as the test had it. `snapshot` has the mechanism. The other modules renew the
threads, event loops and connections that do not survive a fork.
"""
