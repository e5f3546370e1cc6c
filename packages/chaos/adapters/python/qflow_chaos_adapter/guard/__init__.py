"""Keeps the cases, which repeat a request many times, from touching anything but the run's own stores."""
