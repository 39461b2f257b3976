# Two machines of a rack move from a real Ironic to a cluster that has its settings, and back. Two active ones follow, after a verification and a wrong password.
install_on c1 c2 c3
ferrite sim --bmcs 4 --control 127.0.0.1:6231
. /source/test/manual/testdata/ironic.sh
new_ironic sqlite:////root/ironic.db
for n in 1 2; do
  uuid=$(ironic nodes --json '{"name": "r07n0'$n'", "driver": "ipmi",
    "driver_info": {"ipmi_address": "127.1.0.'$n'", "ipmi_port": 6230, "ipmi_username": "admin", "ipmi_password": "password",
    "deploy_kernel": "file:///srv/kernel", "deploy_ramdisk": "file:///srv/ramdisk"}}' | jq .uuid)
  ironic ports -o /dev/null --json '{"address": "52:54:00:07:00:0'$n'", "node_uuid": '$uuid'}'
  ironic nodes/r07n0$n/states/provision -X PUT --json '{"target": "manage"}'
  eventually says '"provision_state": "manageable' ironic nodes/r07n0$n/states
done
eventually ironic nodes/r07n02/states/provision -X PUT --json '{"target": "provide"}'
eventually says '"provision_state": "available' ironic nodes/r07n02/states

mkdir copy
cd copy
printf '[deploy]\nhttp_url = http://127.0.0.2:8080\n' >ironic.conf
@run MIGRATING.md --drop-in
says 'boot_url +http://127.0.0.2:6386' ferrite config show --config ironic.conf
cd ..

# Ironic keeps its port. Only c1 reaches the simulated BMCs, so the others get a group without nodes.
mkdir ironic
sed '/^host_ip/d; s/^my_ip.*/my_ip = 10.0.0.1/; s/^port.*/port = 6388/; s,^http_url.*,http_url = http://10.0.0.1:8080,' ironic.conf >ironic/ironic.conf
{
@run MIGRATING.md cluster init
} >printed
for host in c2 c3; do echo 'conductor_group: far' >>ferrite-cluster/$host/ferrite.yaml; done
eval "$(grep '^  ' printed)"
eventually says 'any 1' ferrite cluster members
says 'boot_url +http://10.0.0.3:6386' ssh c3 ferrite config show
says 'automated_clean +false' ssh c3 ferrite config show

sqlite3 -csv -header ironic.db 'SELECT uuid, driver_info FROM nodes' >passwords.txt # exports.sh runs the page's block
@run MIGRATING.md --dry-run
@run MIGRATING.md moved to Ferrite
@edit 40 => 02
ferrite node set r07n02 deploy_interface=fake
ferrite node provision provide r07n02 --wait
ferrite node provision deploy r07n02 --wait
ferrite node power on 'r07n[01-02]' --wait

@run MIGRATING.md back in Ironic
@edit 40 => 02
stop_ironic
sed -i '/^\[conductor\]/a force_power_state_during_sync = false' ironic.conf
start_ironic
@run MIGRATING.md node adopt
@run MIGRATING.md in r07n{01..40}; do baremetal node maintenance unset
@edit 40 => 02
says '"provision_state": "active' ironic nodes/r07n02/states
for n in 1 2; do
  eventually says '"power_state": "power on' ironic nodes/r07n0$n/states
  says '"power": ?"on"' curl http://127.0.0.1:6231/bmcs/$((n - 1))
done

for n in 3 4; do
  uuid=$(ironic nodes --json '{"name": "r08n0'$n'", "driver": "ipmi", "lessee": "blue", "instance_uuid": "00000000-0000-4000-8000-00000000000'$n'",
    "instance_info": {"image_source": "file:///srv/image", "image_type": "whole-disk"},
    "driver_info": {"ipmi_address": "127.1.0.'$n'", "ipmi_port": 6230, "ipmi_username": "admin", "ipmi_password": "password",
    "deploy_kernel": "file:///srv/kernel", "deploy_ramdisk": "file:///srv/ramdisk"}}' | jq .uuid)
  ironic ports -o /dev/null --json '{"address": "52:54:00:08:00:0'$n'", "node_uuid": '$uuid'}'
  ironic nodes/r08n0$n/states/provision -X PUT --json '{"target": "manage"}'
  eventually says '"provision_state": "manageable' ironic nodes/r08n0$n/states
  eventually ironic nodes/r08n0$n/states/provision -X PUT --json '{"target": "adopt"}'
  eventually says '"provision_state": "active' ironic nodes/r08n0$n/states
  eventually ironic nodes/r08n0$n -o /dev/null -X PATCH --json '[{"op": "add", "path": "/protected", "value": true}]'
  eventually ironic nodes/r08n0$n/maintenance -X PUT --json '{"reason": "moved to Ferrite"}'
done
move() { ferrite node enroll 'r08n0[3-4]' --from-ironic "$OS_ENDPOINT" --bmc-passwords logins.csv "$@"; }
has() { ferrite node show "$1" -o json | jq -e "$2"; }
printf 'name,bmc_password\nr08n03,password\nr08n04,typo\n' >logins.csv
move
ferrite node provision manage r08n03 --wait
fails move --wait
has r08n04 '.provision_state == "enroll" and .driver_internal_info.enrolled_in_use'
sed -i s/typo/password/ logins.csv
move --wait
for n in 3 4; do
  has r08n0$n '.provision_state == "active" and .protected and .instance_uuid and .lessee == "blue" and (.retired | not)'
done
