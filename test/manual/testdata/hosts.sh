# hosts.sh SOURCE EMPTY-FOLDER builds the hosts c1 to c4 (10.0.0.1 to 10.0.0.4) and runs standard input on c1.
# Each host is an overlay of this machine's root in memory. Their network leads nowhere else.
set -euo pipefail
[ $$ = 1 ] || { echo "TestScenarios runs this in new namespaces" >&2; exit 1; }
source=$1 work=$2
mount -t tmpfs hosts "$work"
cd "$work"
mkdir shared
cat >shared/scenario
ip link add switch up type bridge

for n in 1 2 3 4; do
  mkdir c$n upper$n work$n
  mount -t overlay -o lowerdir=/,upperdir=upper$n,workdir=work$n host c$n
  for dir in tmp run srv root etc/apt/sources.list.d var/lib/apt/lists; do mount -t tmpfs -o mode=755 empty c$n/$dir; done
  chmod 1777 c$n/tmp
  mkdir -p c$n/{source,shared,old,run/systemd/system,srv/backups,etc/dnsmasq.d}
  mount --bind -o ro "$source" c$n/source
  mount --bind shared c$n/shared
  mount --rbind /dev c$n/dev
  mount -t proc proc c$n/proc
  mount --bind -o ro c$n/proc/sys c$n/proc/sys # the packages run sysctl
  rm -rf c$n/etc/{ferrite,hosts} c$n/var/lib/{ferrite*,man-db/auto-update}
  printf '%s\n' '127.0.0.1 localhost boot.example images.example nats.example ironic.example' '10.0.0.1 c1' >c$n/etc/hosts
  echo 'APT::Get::Assume-Yes "1"; APT::Get::ReInstall "1"; Dpkg::Use-Pty "0";' >c$n/etc/apt/apt.conf.d/99manual
  cp c$n/usr/bin/systemctl c$n/usr/bin/systemctl.real
  install -t c$n/usr/bin "$source"/test/manual/testdata/host/*
  unshare --mount --net --uts sh -ec "hostname c$n; cd c$n; pivot_root . old; umount -l /old; echo \$\$ >/shared/c$n; exec sleep infinity" &
  until [ -s shared/c$n ]; do kill -0 $!; sleep 0.1; done
  ip link add c$n up master switch type veth peer eth0 netns $!
  nsenter --target $! --net sh -ec "ip link set lo up; ip link set eth0 up; ip address add 10.0.0.$n/24 dev eth0"
done
nsenter --target "$(cat shared/c1)" --mount --net --uts bash /shared/scenario </dev/null
