"""Celery with its defaults: a producer that speaks as node-application.mjs does, and its worker."""

import base64
import json
import os
import subprocess
import sys
import time

from celery import Celery

settings = json.loads(os.environ["SETTINGS"])
redis = settings["redis"]
app = Celery("shop", broker=";".join(f"sentinel://:{redis['password']}@{s['host']}:{s['port']}" for s in redis["seeds"]))
app.conf.broker_transport_options = {"master_name": redis["master"]}


def note(event, id):
    with open(settings["ledger"], "a") as ledger:
        ledger.write(json.dumps({"event": event, "id": id, "atMs": int(time.time() * 1000)}) + "\n")


@app.task(name="charge")
def charge(id):
    note("done", id)


def stored():
    with app.connection() as connection:
        client = connection.default_channel.client
        messages = [json.loads(each) for queue in ("celery", "month-end") for each in client.lrange(queue, 0, -1)]
        messages += [json.loads(each)[0] for each in client.hvals("unacked")]
    return [json.loads(base64.b64decode(message["body"]))[0][0] for message in messages]


if __name__ == "__main__":
    command = [sys.executable, "-m", "celery", "--app", "celery_application", "worker", "--concurrency", "1"]
    worker = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=sys.stderr)
    print("[]", flush=True)
    for line in sys.stdin:
        request = json.loads(line)
        try:
            if "id" in request:
                # Celery's manual advises against a countdown of more than minutes. Those tasks wait in a queue of their own.
                seconds = request["delayMs"] / 1000
                options = {"queue": "month-end"} if seconds > 60 else {"countdown": seconds or None}
                charge.apply_async([request["id"]], **options)
                note("acknowledged", request["id"])
            else:
                print(json.dumps(stored()), flush=True)
        except Exception as error:
            print(repr(error), file=sys.stderr)
            if "id" not in request:
                print("0", flush=True)
    worker.terminate()
    worker.wait()
