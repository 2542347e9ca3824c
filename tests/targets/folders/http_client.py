"""A client as a target.json describes it without a program: {"http": {"read": {"url": ...}}}."""
import http.client
import json
import re
from urllib.parse import urlsplit

PATIENCE = 2  # seconds
PLACEHOLDER = re.compile(r'"\{(key|value|old|new|process)\}"|\{(key|value|old|new|process)\}')


def statuses(said, default):
    return default if said is None else said if isinstance(said, list) else [said]


class HttpClient:
    def __init__(self, calls, fill):
        self.calls = calls
        self.fill = fill  # placeholders of the node

    def ask(self, f, argument=None, key=0):
        call = self.calls[f]
        given = {"key": key, "value": argument, "process": 7}
        if isinstance(argument, list):
            given["old"], given["new"] = argument

        def text(template):
            return PLACEHOLDER.sub(lambda name: json.dumps(given[name[1] or name[2]]), template)

        body = call.get("body", "")
        body = text(body if isinstance(body, str) else json.dumps(body))
        method = call.get("method", "POST" if body else "GET")
        try:
            status, answer = self.request(method, self.fill(text(call["url"])), body)
        except ConnectionRefusedError:
            return {"type": "fail", "error": "refused"}
        except (OSError, http.client.HTTPException):
            return {"type": "fail" if f == "read" else "info", "error": "unanswered"}
        return self.outcome(f, call, status, answer)

    def request(self, method, url, body):
        while True:
            parts = urlsplit(url)
            connection = http.client.HTTPConnection(parts.hostname, parts.port, timeout=PATIENCE)
            try:
                connection.request(method, parts.path, body)
                response = connection.getresponse()
                answer = response.read()
            finally:
                connection.close()
            if response.status not in (307, 308):
                return response.status, answer
            url = response.headers["Location"]

    def outcome(self, f, call, status, answer):
        if str(status) in call.get("fail", {}):
            return {"type": "fail", "error": call["fail"][str(status)]}
        if status in statuses(call.get("nothing"), []):
            return {"type": "ok"}
        if status not in statuses(call.get("ok"), range(200, 300)):
            return {"type": "fail" if f == "read" else "info", "error": f"http-{status}"}
        if f not in ("read", "dequeue", "generate", "acquire"):
            return {"type": "ok"}
        value = json.loads(answer)
        for name in call.get("json", "").split("/")[1:]:
            value = value[name]
        return {"type": "ok"} if value is None else {"type": "ok", "value": value}

    def __enter__(self):
        return self

    def __exit__(self, *_):
        pass
