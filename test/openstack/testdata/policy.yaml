# Nova, Neutron and the operator pass these rules, and those that inherit them.
"staff": "role:admin and system_scope:all or rule:service_role"
"baremetal:node:get": "rule:staff"
"baremetal:node:list_all": "rule:staff"
"baremetal:node:set_power_state": "rule:staff"
"baremetal:node:set_provision_state": "rule:staff"
"baremetal:node:get_console": "rule:staff"

# The tenant loses one right, and gets another.
"baremetal:node:list": "not project_name:demo"
"baremetal:conductor:get": "rule:staff or role:member and project_name:demo and user_domain_id:default"
