#!/usr/bin/python
from ansible.module_utils.basic import AnsibleModule

DOCUMENTATION = """
module: mirror
short_description: Returns its parameters
options:
  data: { description: Any, type: raw }
  number: { description: Any, type: int }
"""

module = AnsibleModule({"data": {"type": "raw"}, "number": {"type": "int"}})
module.exit_json(ansible_facts={"mirrored": module.params["data"]}, **module.params)
