"""Makes one connection that the run has to stop."""

import os
import sys

PORT = int(os.environ["DECOY_PORT"])

match sys.argv[1]:
    case "pg8000":
        import pg8000

        pg8000.connect("owner", host="127.0.0.1", port=PORT)
    case "pymongo":
        import pymongo

        pymongo.MongoClient("127.0.0.1", PORT).shop.cards.find_one()
    case "redis":
        import redis

        redis.Redis("127.0.0.1", PORT).ping()
