# The delivered rack of the demo.
install_on c1
terminal demo 'Ctrl-C ends' ferrite demo
@run RACK.md
@edit /tmp/ferrite-demo-12345/delivery => $(echo /tmp/ferrite-demo-*/delivery)
says 127.1.0.209 field r12n04 driver_info.redfish_address
says available field r12n04 provision_state
