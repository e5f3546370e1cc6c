"""Offers the tasks, commands, views and functions that a test calls, as the clients offer its requests."""
