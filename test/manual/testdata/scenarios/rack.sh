# The delivered rack of the demo.
install_on c1
terminal demo 'Ctrl-C ends' ferrite demo
@run ENROLL.md rack=/tmp
@edit /tmp/ferrite-demo-12345/delivery => $(echo /tmp/ferrite-demo-*/delivery)
@run ENROLL.md --update delivery.csv
@edit delivery.csv --leases /var/lib/misc => $rack/delivery.csv --leases $rack
@run ENROLL.md 2027a.key
ferrite node provision manage 'r12n[01-04]' --wait
ferrite node provision provide 'r12n[01-04]' --wait --yes
@run ENROLL.md 2027b.key
says 127.1.0.209 field r12n04 driver_info.redfish_address
says available field r12n04 provision_state
