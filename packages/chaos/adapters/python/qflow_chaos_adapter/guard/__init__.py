"""Keeps cases, which repeat a request many times, from changing the machine. Audit hooks see each write in a fork:
before a case stores `uploads/a.png`, the journal notes that path, and the next reset removes the file. A change that
cannot be undone, such as the start of a program, is refused. `network` guards connections.
"""
