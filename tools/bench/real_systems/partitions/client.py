"""The program that runs on a client's host.

    client SYSTEM load ADDRESS,... ORIGIN TRACE [TIMEOUT]  replays a trace from the Unix time ORIGIN
    client SYSTEM assemble ADDRESS,...             forms the cluster
    client SYSTEM ready|leader ADDRESS,...         prints the leader; `ready` waits for all nodes
    client SYSTEM keys|version ADDRESS,...         prints all keys, or the library's version
"""

import csv
import json
import os
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

from .cases import DEADLINE
from .drivers import DRIVERS, Driver

NOT_SENT = "no free thread"
ADMIN_TIMEOUT, ADMIN_LIMIT = 5, 90  # seconds for one attempt, and for all


def replay(driver: Driver, origin: float, trace: str) -> None:
    """An open loop. Prints a JSON object for each request that ends, as etcd_client.go does."""
    def perform(row: int, due: float, kind: str, key: str) -> None:
        found, error = False, ""
        try:
            if time.time() > due + DEADLINE / 2:
                error = NOT_SENT
            elif kind == "put":
                driver.put(key)
            else:
                found = driver.has(key)
        except Exception as failure:
            error = type(failure).__name__
        outcome = {"row": row, "end": time.time() - origin, "error": error, "found": found}
        os.write(sys.stdout.fileno(), f"{json.dumps(outcome)}\n".encode())

    driver.connect()
    with suppress(Exception):
        driver.has("warm-up")
    threads = int(driver.threads * driver.timeout / DEADLINE)
    pools = {kind: ThreadPoolExecutor(threads) for kind in ("put", "get")}
    with open(trace) as file:
        for row, request in enumerate(csv.DictReader(file)):
            due = origin + float(request["time"])
            time.sleep(max(0, due - time.time()))
            pools[request["kind"]].submit(perform, row, due, request["kind"], request["key"])
    time.sleep(2 * DEADLINE)


def answer(driver: Driver, question: str) -> str:
    if question == "version":
        return driver.version()
    if question == "assemble":
        driver.assemble()
        return ""
    driver.connect()
    if question == "ready":
        driver.require_ready()
    return " ".join(driver.keys()) if question == "keys" else driver.leader()


def answer_patiently(driver: Driver, question: str) -> str:
    deadline = time.monotonic() + ADMIN_LIMIT
    while time.monotonic() < deadline:
        try:
            return answer(driver, question)
        except ImportError as error:
            sys.exit(f"{error} (run tools/setup real)")
        except Exception:
            time.sleep(1)
    return answer(driver, question)


def main(system: str, command: str, addresses: str, *arguments: str) -> None:
    if command == "load":
        timeout = int(arguments[2]) if arguments[2:] else DEADLINE
        replay(DRIVERS[system](addresses.split(","), timeout), float(arguments[0]), arguments[1])
    else:
        driver = DRIVERS[system](addresses.split(","), ADMIN_TIMEOUT)
        print(answer_patiently(driver, command), flush=True)
    os._exit(0)  # without waiting for threads that are stuck in a library


if __name__ == "__main__":
    main(*sys.argv[1:])
