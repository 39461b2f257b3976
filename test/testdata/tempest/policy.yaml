# Tempest's admins pass these rules, and those that inherit them. A system reader no longer does.
"staff": "role:admin and system_scope:all"
"baremetal:node:get": "rule:staff"
"baremetal:node:list_all": "rule:staff"
"baremetal:node:update": "rule:staff"
"baremetal:node:set_power_state": "rule:staff and not role:trainee"
"baremetal:portgroup:get": "rule:staff"
"baremetal:volume:get": "rule:staff"
