"""Prints the rows of values.txt (standard input) that state something else than ansible-core gives."""
import json
import os
import sys

from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from ansible.plugins.loader import init_plugin_loader
from ansible.template import Templar, trust_as_template

init_plugin_loader()
with open(os.path.join(os.path.dirname(__file__), "variables.json")) as file:
    variables = json.load(file)
templar = Templar(DataLoader(), variables=variables)


def outcome_of(given):
    text = trust_as_template(json.loads(given.removeprefix("when ")))
    try:
        value = templar.evaluate_conditional(text) if given.startswith("when ") else templar.template(text)
    except AnsibleError:
        return "error"
    return json.dumps(value, default=str, separators=(",", ":"), ensure_ascii=False)


for line in sys.stdin:
    if line.startswith("#") or "  =>  " not in line:
        continue
    given, wanted = line.rstrip("\n").rsplit("  =>  ", 1)
    outcome = outcome_of(given)
    if outcome != wanted.split("  Ansible: ")[-1]:
        print(f"{given}  =>  {outcome}, not {wanted}")
