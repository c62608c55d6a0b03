"""A RabbitMQ client in a process of its own, so that it can be killed.

It declares a quorum queue, publishes numbered messages with confirms, and then consumes. As it
begins each message it prints the time, the number, and whether the broker marked it redelivered.
"""

import argparse
import time

import pika  # type: ignore

IDLE = 2  # seconds without a message after which it exits


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("port", type=int)
    parser.add_argument("queue")
    parser.add_argument("--delivery-limit", type=int, default=20)
    parser.add_argument("--publish", type=int, default=0)
    parser.add_argument("--prefetch", type=int, help="without it, nothing is consumed")
    parser.add_argument("--work", type=float, default=0)
    parser.add_argument("--fail", action="store_true", help="nack every message")
    options = parser.parse_args()
    with pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", options.port)) as broker:
        channel = broker.channel()
        channel.queue_declare(options.queue, durable=True, arguments={
            "x-queue-type": "quorum", "x-delivery-limit": options.delivery_limit})
        channel.confirm_delivery()
        for number in range(options.publish):
            channel.basic_publish("", options.queue, f"{number:<1000}")
        if options.prefetch is None:
            return
        channel.basic_qos(prefetch_count=options.prefetch)
        for method, _, body in channel.consume(options.queue, inactivity_timeout=IDLE):
            if method is None:
                return
            print(time.monotonic(), int(body), int(method.redelivered), flush=True)
            time.sleep(options.work)
            answer = channel.basic_nack if options.fail else channel.basic_ack
            answer(method.delivery_tag)


if __name__ == "__main__":
    main()
