# A simulated Redfish machine.
install_on c1
ferrite serve
@run BMCS.md ferrite sim
@edit :8443 & => :8443
eventually says 'power on' field rf0 power_state
@run BMCS.md apply_configuration
says Disabled baremetal node bios setting show rf0 LogicalProc
@run BMCS.md create_subscription
ferrite node set rf0 name=web1
@run BOOT.md boot_interface
says virtual-media field web1 boot_interface
ferrite node set web1 name=r07n09
@run FIRMWARE.md
@edit model=C100 => model=Simulated*
says TAG0000 ferrite node inventory r07n09 # the serial number of a Dell is its service tag
