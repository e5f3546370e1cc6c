"""Serves the cases of a pause from forks of the test process."""
