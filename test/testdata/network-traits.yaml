CUSTOM_BOND:
  actions:
    - action: group_and_attach_ports
      filter: port.vendor == 'acme'
      min_count: 2
