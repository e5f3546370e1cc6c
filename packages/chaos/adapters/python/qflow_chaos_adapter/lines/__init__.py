"""Finds the source line of a failed call. When the tool fails an UPDATE, the driver constructs an error, and a hook
there appends the stack to a file. So a finding names `cards.py:42`, even if the application catches the error.
"""
