# The units under a real systemd on c2: sandbox, journal, reload, restart, watchdog, timer, boot and removal.
c2() { nsenter --target "$(cat /shared/systemd)" --mount --net --uts --ipc --pid env -u FERRITE_API -u FERRITE_API_CA "$@"; }
property() { c2 systemctl show --value --property "$@"; }
journalctl() { c2 journalctl --no-pager --output cat "$@"; }
boot() {
  ssh c2 boot-systemd &
  booted=$!
  eventually c2 systemctl is-active multi-user.target
}
power_cut() {
  kill -9 "$(cat /shared/systemd)"
  wait $booted || true
  rm /shared/systemd
}
trap 'journalctl --lines 20 || true; power_cut' EXIT
boot

install_on c1
c2 dpkg --install /source/dist/ferrite_*.deb
fails c2 systemctl is-active ferrite
ferrite cluster init --hosts 10.0.0.1,10.0.0.2
. ferrite-cluster/admin.env
cp -r ferrite-cluster/c2 /shared/files
c2 install -m 640 -g ferrite /shared/files/* /etc/ferrite/
c2 systemctl enable --now ferrite
says 'waits for' property StatusText ferrite
install -m 640 -g ferrite ferrite-cluster/c1/* /etc/ferrite/
systemctl enable --now ferrite
ferrite cluster wait c1 c2
eventually says 'API at' property StatusText ferrite
says 'Seccomp:.2' c2 cat "/proc/$(property MainPID ferrite)/status"

# The BMCs are on the loopback of c2, so it must own their nodes.
ssh c2 ferrite sim --bmcs 2 &
ferrite cluster drain c1
enroll 'n[1-2]' '127.1.0.[1-2]'
ferrite node power on n1 --wait
c2 ferrite doctor

# Boot services need a restart, which the reload logs as a warning.
printf 'boot_listen: 10.0.0.2:6386\ntftp_listen: 0.0.0.0:69\nproxy_dhcp_interfaces: [eth0]\n' | c2 tee -a /etc/ferrite/ferrite.yaml
c2 systemctl reload ferrite
eventually says '^\{.*WARN.*tftp_listen' journalctl -u ferrite -p warning --since -10min
c2 ferrite support-bundle /shared/bundle.tar.gz
says '"msg":"ready"' tar xOf /shared/bundle.tar.gz
fails c2 systemctl restart ferrite
eventually says 'permission denied' journalctl -u ferrite -p err
dropin() { c2 install -D -m 644 /dev/stdin "/etc/systemd/system/$1"; c2 systemctl daemon-reload; }
sed -n '/^\[Service\]/,/^```/{/```/!p}' /source/docs/guides/INSTALL.md | dropin ferrite.service.d/ports.conf
printf '[Service]\nWatchdogSec=10\n' | dropin ferrite.service.d/watchdog.conf
{ echo '[Service]'; grep -E '^#(LoadCredential=cluster|Environment=FERRITE_CLUSTER)' /usr/lib/systemd/system/ferrite.service | cut -c2-; } | dropin ferrite.service.d/key.conf
c2 systemctl restart ferrite
ferrite cluster wait c2
says ':67 ' c2 ss -lun

# systemd replaces a killed conductor, but not one that only lacks a quorum.
pid=$(property MainPID ferrite)
c2 kill -9 "$pid"
eventually says '^1$' property NRestarts ferrite
eventually says 'API at' property StatusText ferrite
ferrite cluster wait c2
kill -9 "$(cat /run/ferrite.service.pid)"
sleep 30
fails ferrite cluster members
says '^1$' property NRestarts ferrite
systemctl start ferrite
ferrite cluster wait
c2 kill -STOP "$(property MainPID ferrite)"
eventually says 'Watchdog timeout' journalctl -u ferrite
eventually says '^2$' property NRestarts ferrite
ferrite cluster wait

# A backup that was missed during a power cut is made at the next boot.
printf 'FERRITE_API_USER=admin\nFERRITE_API_PASSWORD=%s\n' "$FERRITE_API_PASSWORD" | c2 install -m 600 /dev/stdin /etc/ferrite/backup.env
printf '[Timer]\nRandomizedDelaySec=0\n' | dropin ferrite-backup.timer.d/now.conf
c2 systemctl enable --now ferrite-backup.timer
says ' 03:00' property NextElapseUSecRealtime ferrite-backup.timer
power_cut
ssh c2 'touch -d "2 days ago" /var/lib/systemd/timers/stamp-ferrite-backup.timer'
boot
eventually says '2 nodes' c2 sh -c 'ferrite verify /var/lib/ferrite-backups/*.backup'

pid=$(property MainPID ferrite)
c2 dpkg --install /source/dist/ferrite_*.deb
c2 systemctl is-active ferrite
[ "$pid" != "$(property MainPID ferrite)" ]
c2 dpkg --remove ferrite
fails c2 systemctl is-active ferrite ferrite-backup.timer
