# Simulated machines are inspected, cleaned and installed, with the settings that BOOT.md shows.
install_on c1
for file in ipa.kernel ipa.initramfs debian.raw ubuntu.raw; do head -c 1M /dev/urandom >/srv/$file; done
for file in debian.raw ubuntu.raw; do printf '\125\252' | dd of=/srv/$file bs=1 seek=510 conv=notrunc status=none; done # the signature of a partition table
(cd /srv; sha256sum debian.raw ubuntu.raw >SHA256SUMS)
terminal images Serving python3 -um http.server 80 --bind 127.0.0.1 --directory /srv
# Simulated machines follow only loopback addresses.
sed -n '/^```yaml/,/^```$/{/^```$/q; /^```/!p}' /source/docs/guides/BOOT.md | sed -E 's,https?://[a-z]+\.example,http://127.0.0.1,' >ferrite.yaml
echo '#cloud-config' >user-data.yaml
@run BOOT.md boot dnsmasq
dnsmasq --test --conf-file=/etc/dnsmasq.d/ferrite.conf
ferrite serve --config ferrite.yaml

@run DEMO.md --agents
ferrite node delete --select '*' --yes
ferrite sim --bmcs 21 --listen 0.0.0.0:623 --agents --agent-speed 100 --boot-url http://127.0.0.1:6386
ferrite node enroll web1 --bmc 127.1.0.21 --set mac=52:54:7f:01:00:15 --bmc-user admin --bmc-password-file pw --wait
@run INSPECTION.md
@edit ferrite node inventory => says /dev/ ferrite node inventory
@run STEPS.md raid_interface
eventually says raid_level field web1 raid_config

echo name,bmc,mac >rack.csv
for n in {1..20}; do printf 'r07n%02d,127.1.0.%d,52:54:7f:01:00:%02x\n' $n $n $n; done >>rack.csv
ferrite node enroll --file rack.csv --bmc-user admin --bmc-password-file pw --wait
@run DEPLOY.md image create debian-13
@edit images.example => 127.0.0.1
@run DEPLOY.md provision provide
@run DEPLOY.md ferrite node deploy
says active field r07n20 provision_state
@run DEPLOY.md ferrite node rebuild
@edit images.example => 127.0.0.1
says ubuntu.raw field r07n03 instance_info.image_source
@run DEPLOY.md undeploy 'r07n[17-20]'
says available field r07n20 provision_state
@run STEPS.md skip_block_devices
@edit ZC1A203 => SIM000002
says active field r07n03 provision_state
@run DEPLOY.md ferrite allocation
says 'train-1 +r07n(1[7-9]|20) ' ferrite allocation list

ferrite node provision provide web1 --wait
mkdir /srv/rocky; cp /srv/ipa.kernel /srv/rocky/vmlinuz; cp /srv/ipa.initramfs /srv/rocky/initrd.img
sed -n '/^```kickstart/,/^```$/{/^```/!p}' /source/docs/guides/INSTALLERS.md >ks.cfg
@run INSTALLERS.md
@edit images.example => 127.0.0.1
says active field web1 provision_state
