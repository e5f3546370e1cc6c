"""Leads each connection to a store to the run's own, or stops the run."""
