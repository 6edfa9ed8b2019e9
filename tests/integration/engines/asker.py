"""A node of `lock` that asks the store what a file says, each request when the one before has its
answer. A lease of -1 stands for the one that was granted last."""

import json
import sys
from pathlib import Path

requests = json.loads(Path(sys.argv[1]).read_text())
call = lease = 0
for line in sys.stdin:
    event = json.loads(line)
    if event["event"] == "init" and event["self"] != "n1":
        requests = []
    message = event.get("message", {})
    if message.get("type") == "LeaseGrantResponse":
        lease = message["id"]
    effects = []
    if requests and (event["event"] == "start" or "call" in message or message.get("created")):
        call += 1
        request = json.loads(json.dumps(requests.pop(0)).replace(": -1", f": {lease}"))
        request["watch_id" if request["type"] == "WatchCreateRequest" else "call"] = call
        effects = [{"send": {"to": "s1", "message": request}}]
    print(json.dumps({"effects": effects}), flush=True)
