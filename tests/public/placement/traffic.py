"""Runs Placement's gabbi tests over HTTP, and does the work of their in-process APIFixture."""

import os
import subprocess
import sys
import uuid
from importlib.resources import files

import psycopg2

TESTS = ["aggregate", "allocations-1-12", "allocations-post", "resource-class-in-use", "traits", "unicode"]
VARIABLES = "RP_NAME RP_UUID CONSUMER_UUID INSTANCE_UUID MIGRATION_UUID PROJECT_ID PROJECT_ID_ALT USER_ID USER_ID_ALT"
# The standard traits and classes stay, since only a start creates them.
RESET = """
TRUNCATE allocations, consumers, inventories, placement_aggregates, projects, users,
  resource_provider_aggregates, resource_provider_traits, resource_providers;
DELETE FROM traits WHERE name LIKE 'CUSTOM%';
DELETE FROM resource_classes WHERE name LIKE 'CUSTOM%';
"""

url, database_url = sys.argv[1:]
os.environ.update({name: str(uuid.uuid5(uuid.NAMESPACE_OID, name)) for name in VARIABLES.split()})
database = psycopg2.connect(database_url)
for test in TESTS:
    with database, database.cursor() as cursor:
        cursor.execute(RESET)
    path = files("placement") / f"tests/functional/gabbits/{test}.yaml"
    subprocess.run([".venv/bin/gabbi-run", url, "--", path], check=True)
