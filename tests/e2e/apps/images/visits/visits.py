# SPDX-License-Identifier: GPL-3.0-or-later
"""Counts POST requests in MongoDB, and its own starts in a file."""

import http.server
import json
import os
import pathlib

import pymongo

visits = pymongo.MongoClient(os.environ["MONGODB_URL"]).get_default_database()["visits"]
starts = pathlib.Path("/data/starts")


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = json.dumps({"version": os.environ["VERSION"], "visits": visits.count_documents({}), "starts": starts.read_text().split()}).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_POST(self):
        visits.insert_one({})
        self.do_GET()


with starts.open("a") as stream:
    print(os.environ["VERSION"], file=stream)
http.server.ThreadingHTTPServer(("0.0.0.0", 8000), Handler).serve_forever()
