# The package of the release is upgraded and downgraded while its service runs.
cp /source/bin/released-0.10.0.deb ferrite_OLD.deb
cp /source/dist/ferrite_*.deb ferrite_NEW.deb
dpkg --install ferrite_OLD.deb
echo 'name: edited' >>/etc/ferrite/ferrite.yaml
systemctl enable --now ferrite
baremetal node create --driver fake-hardware --name n1 --driver-info fake_password=x -f value -c uuid
install -D -m 600 /var/lib/ferrite/cluster.key /srv/keys/cluster.key
@run UPGRADE.md /tmp/new
/tmp/new/usr/bin/ferrite version
@run UPGRADE.md restarts a running service
says "edited .* $(dpkg-deb --field ferrite_NEW.deb Version)" ferrite cluster members
@run UPGRADE.md diff /tmp/before
@skip journalctl => this host does not run systemd; systemd.sh runs the same query
ferrite node maintenance on n1
@run UPGRADE.md ferrite_OLD.deb
says 'edited .* 0\.10\.0' ferrite cluster members
says true field n1 maintenance

apt install ./ferrite_NEW.deb
says 'you can go back to 0\.10\.0' ferrite cluster members
@run UPGRADE.md raise-version
says 'version is 9, the newest' ferrite cluster members
