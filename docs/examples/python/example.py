"""Writes a key, reads it, and receives the write from a watch."""

import etcd3gw

client = etcd3gw.client(host="127.0.0.1", port=2379, timeout=30)

client.put("/greeting", "hello from Python")
[(value, metadata)] = client.get("/greeting", metadata=True)
print("get:", value.decode())

events, cancel = client.watch("/greeting", start_revision=metadata["mod_revision"])
print("watch:", next(events)["kv"]["value"].decode())
cancel()
