# SPDX-License-Identifier: GPL-3.0-or-later
"""An application that writes each numbered item to six stores, one after another. SIGTERM ends it between two items.

    item_writer.py SETTINGS

It prints each number that all stores have acknowledged.
"""

import base64
import http.client
import io
import itertools
import json
import pathlib
import signal
import ssl
import sys
import threading
import time

import minio
import psycopg2
import pymongo
import redis
import urllib3

RATE = 23


def writers(given):
    ca_file, password = given["ca_file"], given["password"]
    sql = psycopg2.connect(given["postgresql"])
    sql.autocommit = True
    login = {"username": "admin", "password": password}
    documents = pymongo.MongoClient(given["mongodb"], directConnection=True, tls=True, tlsCAFile=ca_file, **login)
    graph = http.client.HTTPSConnection(given["neo4j"], context=ssl.create_default_context(cafile=ca_file))
    headers = {"Authorization": "Basic " + base64.b64encode(f"neo4j:{password}".encode()).decode()}
    keys = redis.Redis("127.0.0.1", given["redis"], 3, ssl=True, ssl_ca_certs=ca_file, **login)
    objects = minio.Minio(given["minio"], "platform-root", password, http_client=urllib3.PoolManager(ca_certs=ca_file))

    def node(number):
        statement = {"statement": "CREATE (:Item {number: $number})", "parameters": {"number": number}}
        body = json.dumps({"statements": [statement]})
        graph.request("POST", "/db/neo4j/tx/commit", body, {**headers, "Content-Type": "application/json"})
        assert not json.load(graph.getresponse())["errors"]

    return [
        lambda number: sql.cursor().execute("INSERT INTO items VALUES (%s)", [number]),
        lambda number: documents.shop.items.insert_one({"_id": number}),
        node,
        lambda number: keys.set(str(number), ""),
        lambda number: objects.put_object("shop", str(number), io.BytesIO(b"item"), 4),
        lambda number: pathlib.Path(given["volume"], str(number)).touch(),
    ]


def main():
    given, ended = json.loads(pathlib.Path(sys.argv[1]).read_text()), threading.Event()
    signal.signal(signal.SIGTERM, lambda *_given: ended.set())
    stores, began = writers(given), time.monotonic()
    with open(given["log"], "a", buffering=1) as log:
        for count in itertools.count():
            for write in stores:
                write(given["first"] + count)
            print(given["first"] + count, file=log)
            # It makes up for a pause, and so writes fastest right after one.
            if ended.wait(began + (count + 1) / RATE - time.monotonic()):
                return


if __name__ == "__main__":
    main()
