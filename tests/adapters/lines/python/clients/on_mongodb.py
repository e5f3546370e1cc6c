import os

import pymongo

counters = pymongo.MongoClient(os.environ["STORE_URL"]).get_database().counters


def create(key):
    counters.insert_one({"_id": key, "total": 0})


def read(key):
    return counters.find_one(key)["total"]


def add(key):
    counters.update_one({"_id": key}, {"$set": {"total": read(key) + 1}})  # the line
