import random
import sys
import unittest

sys.path.append("kinto-26.5.0/tests")
import functional

# The tests have port 8888 built in, which may be taken.
functional.SERVER_URL = f"{sys.argv[1]}/v1"
# The tests choose the status of a task at random.
random.seed(1)
# Only the two tutorials write more than accounts.
unittest.main(functional, argv=["functional", "-k", "tutorial"])
