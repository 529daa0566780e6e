#!/usr/bin/python
from ansible.module_utils.basic import AnsibleModule

AnsibleModule({"style": {}}).exit_json(role="not_used")
