"""Qflow Chaos as a Python package. It holds the command `qflow-chaos`, and nothing to import."""
