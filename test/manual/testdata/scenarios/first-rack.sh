# One host from the package to its first backup, then a restore and the removal.
cp /source/dist/ferrite_*.deb .
@run FIRST-RACK.md cluster init
says '^750 root ferrite$' stat -c '%a %U %G' /etc/ferrite
says '^700 ferrite$' stat -c '%a %U' /var/lib/ferrite
systemd-analyze verify --man=no /usr/lib/systemd/system/ferrite*
@run FIRST-RACK.md htpasswd
ferrite sim --bmcs 40 --listen 0.0.0.0:623
printf 'name,bmc,mac\nr07n01,127.1.0.1,52:54:00:07:00:01\n' | tee rack.csv >rack7.csv
@run FIRST-RACK.md rack.csv
@run FIRST-RACK.md node sensors
# Address and authority come from /etc/ferrite.
says r07n01 env -i FERRITE_API_USER=ann FERRITE_API_PASSWORD=PASSWORD ferrite node list
printf 'name,mac,ip,gateway,bond,bond_mode,vlan\nr07n11,%s,10.0.8.11/24,10.0.8.254,all,802.3ad,108\nr07n12,%s,dhcp,,all,,\n' \
  '52:54:00:07:00:0b 52:54:00:07:01:0b' '52:54:00:07:00:0c 52:54:00:07:01:0c' >bonds.csv
@run ENROLL.md 10.1.7.
@edit 10.1.7. => 127.1.0.
@run ENROLL.md rack7.csv
@run ENROLL.md bonds.csv
@run ENROLL.md fleet.csv
@edit ferrite node enroll => ferrite node enroll --update fleet.csv --dry-run; ferrite node enroll
ferrite node list -o csv >nodes.csv
ferrite node enroll --file nodes.csv --dry-run
ferrite node list -o ansible >hosts.yaml
@run ENROLL.md node delete
says ',10.0.9.21/24,.*,802.3ad,.*,109,' ferrite node list r07n11 -o csv
says '^64$' field r07n09 properties.cpus
@run REFUSALS.md
says '410 more' ferrite teardown-limit show
@run FIRST-RACK.md backup.env
@run BACKUP.md ferrite-backup.timer
says '39 nodes' ferrite verify "$(ls /var/lib/ferrite-backups/* | tail -n 1)"
@run TROUBLESHOOTING.md as root
@run TROUBLESHOOTING.md support-bundle
says doctor tar tf FILE.tar.gz

echo "$FERRITE_API_PASSWORD" >admin.pw
ferrite node power off r07n03 --wait
@run BACKUP.md date +%F
@run BACKUP.md admin.pw
@edit //conductor: => //c1:
cp /srv/backups/ferrite.backup /etc/ferrite/cluster.key .
cp ferrite.backup /srv/backups/ferrite-2026-11-20.backup
ferrite node delete r07n02 --yes
ferrite node power on r07n03 --wait
@run BACKUP.md systemctl stop
@run BACKUP.md ferrite verify
ferrite verify ferrite.backup
@run BACKUP.md ferrite.kept
says '^next: ferrite serve .*--data-dir trial' ferrite restore ferrite.backup --data-dir trial --cluster-key-file cluster.key
@run BACKUP.md ferrite restore
@run BACKUP.md && rm
ferrite cluster wait
ferrite node power on r07n02 --wait
# The machine that was powered on after the backup stays on.
eventually says 'power on' field r07n03 power_state
fails grep 'the power sync switches a machine' /shared/c1.log
@run BACKUP.md ferrite node free
@edit ferrite node free => eventually ferrite node free --no-clean --yes

systemctl stop ferrite
@run BACKUP.md last-run
systemctl start ferrite
ferrite cluster wait
says '^  copied: ' ferrite doubt show
@run BACKUP.md ferrite doubt
says '^There is no doubt' ferrite doubt show
@run POWER-CUT.md
@edit ferrite node power on => says 'no node matches' fails ferrite node power on

dpkg --purge ferrite
fails curl --insecure https://10.0.0.1:6385/healthz
ls /var/lib/ferrite/wal /etc/ferrite/cluster.key
