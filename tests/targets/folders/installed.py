"""Asks the program that the variable FAULTLINE names which targets have their programs."""
import json
import os
import subprocess

FAULTLINE = os.environ.get("FAULTLINE", "faultline")


def programs_of(name: str) -> str | None:
    """Returns the folder of the target's programs, or None if they are not installed."""
    said = subprocess.run([FAULTLINE, "doctor", "--json"], capture_output=True, text=True).stdout
    [target] = [each for each in json.loads(said)["targets"] if each["name"] == name]
    return target["detail"].removeprefix("its programs are in ") if target["works"] else None
