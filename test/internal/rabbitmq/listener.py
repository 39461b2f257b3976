"""listener.py FILE TOPIC... prints a line for each notification that oslo.messaging delivers with the settings of FILE."""
import logging
import sys
import threading

import oslo_messaging
from oslo_config import cfg


class Endpoint:
    def info(self, context, publisher, event, payload, metadata):
        assert publisher and payload and metadata["timestamp"]
        print("heard", metadata["message_id"], event, *(context.get(key) for key in ("user", "project_id", "project")), flush=True)

    error = info


logging.basicConfig(level=logging.WARNING)
oslo_messaging.set_transport_defaults("ironic")
cfg.CONF(["--config-file", sys.argv[1]], default_config_dirs=[])
targets = [oslo_messaging.Target(topic=topic) for topic in sys.argv[2:]]
transport = oslo_messaging.get_notification_transport(cfg.CONF)
listener = oslo_messaging.get_notification_listener(transport, targets, [Endpoint()], executor="threading")
listener.start(override_pool_size=1)  # more threads would change the order
print("listening", flush=True)
threading.Event().wait()
