"""Writes down the stack of each call that a store answers with an error."""
