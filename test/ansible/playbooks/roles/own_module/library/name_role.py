#!/usr/bin/python
from ansible.module_utils.basic import AnsibleModule

DOCUMENTATION = """
module: name_role
short_description: Accepts more than it documents
options:
  style: { description: Any, type: str, choices: [classic] }
"""

AnsibleModule({"style": {"choices": ["classic", "modern"]}}).exit_json(role="own_module")
