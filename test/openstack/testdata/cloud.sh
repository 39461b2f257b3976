#!/usr/bin/env bash
# cloud.sh FOLDER runs Debian's OpenStack on 127.0.0.1 until its standard input ends. Data and logs go into FOLDER, which must be new
# or empty. The file FOLDER/ready appears when all services answer.
#
# Ports: 22000 Keystone, 1 Glance, 2 Placement, 3 Nova, 4 Neutron, 6 Cinder, 7 serial proxy, 8 MariaDB, 9 to 11 RabbitMQ.
# The catalog has the bare metal service at 22005, which the caller provides together with nova-compute and ironic-neutron-agent.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
mkdir -p "${1:?wanted a folder for data and logs}"
cd "$1"
[ -z "$(ls -A)" ] || { echo "$PWD is not empty: name a new folder." >&2; exit 1; }
listens() { (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null; }
for port in {22000..22014}; do
  ! listens "$port" || { echo "Port $port is in use: stop the program that listens there." >&2; exit 1; }
done
mkdir -p etc log db images locks rabbit instances ironic/{http,tftp}
mkdir -m 0700 keys
unset "${!OS_@}"
export HOME=$PWD PATH=$PATH:/usr/sbin no_proxy='*' EVENTLET_NO_GREENDNS=yes PYTHONPATH=$here PYTHONDONTWRITEBYTECODE=1
export OS_KEYSTONE_CONFIG_DIR=$PWD/etc OS_PLACEMENT_CONFIG_DIR=$PWD/etc
python=(/usr/bin/python3 -W ignore "$here/cloud.py")

# Each job has a process group of its own, so that its children end with it.
set -m
declare -A pid
end() {
  trap '' INT TERM HUP PIPE
  rm -f ready
  for p in "${pid[@]}"; do kill -KILL -- "-$p" || true; done
  wait
} 2>/dev/null
trap end EXIT
trap 'exit 1' INT HUP PIPE
trap 'exit 0' TERM
{ cat >/dev/null; kill $$; } <&0 &
pid[input]=$!

say() { echo "cloud, after $SECONDS s: $*"; }
fail() { say "$1 failed. The end of $PWD/log/$1.log:"; tail -n 15 "log/$1.log"; exit 1; }
start() { "${@:2}" >>"log/$1.log" 2>&1 </dev/null & pid[$1]=$!; }
finish() { wait "${pid[$1]}" || fail "$1"; unset "pid[$1]"; }
answers() { curl -sf -m 20 -o /dev/null "http://127.0.0.1:$1/"; }
await() { # NAME CHECK PORT
  local deadline=$((SECONDS + 600))
  until "${@:2}"; do
    kill -0 "${pid[$1]}" 2>/dev/null && ((SECONDS < deadline)) || fail "$1"
    sleep 0.5
  done
}
# run SERVICE MODULE ARG... replaces its shell: Glance would otherwise leave the job's process group for one of its own.
run() { exec "${python[@]}" run "$2" --config-file "$PWD/etc/$1.conf" "${@:3}"; }
sql() { mariadb --no-defaults -u "$(id -un)" -S db/socket "$@"; }

"${python[@]}" configure "$here/etc"
for i in 0 1; do head -c 32 /dev/urandom | basenc --base64url | tr -d '\n' >"keys/$i"; done

say "starting MariaDB and RabbitMQ"
start epmd epmd -address 127.0.0.1 -port 22010
await epmd listens 22010
start rabbit env ERL_EPMD_PORT=22010 ERL_EPMD_ADDRESS=127.0.0.1 RABBITMQ_NODENAME=cloud@localhost RABBITMQ_DIST_PORT=22011 \
  RABBITMQ_CONF_ENV_FILE=/dev/null RABBITMQ_CONFIG_FILE="$PWD/etc/rabbit.conf" RABBITMQ_ENABLED_PLUGINS_FILE="$PWD/rabbit/plugins" \
  RABBITMQ_MNESIA_BASE="$PWD/rabbit" RABBITMQ_LOG_BASE="$PWD/log" RABBITMQ_LOGS=- \
  RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS='-start_epmd false +S 1 +sbwt none +sbwtdcpu none +sbwtdio none -kernel inet_dist_use_interface {127,0,0,1}' \
  /usr/lib/rabbitmq/bin/rabbitmq-server
db=(--no-defaults --user="$(id -un)" --datadir="$PWD/db" --innodb-log-file-size=16M)
start db mariadb-install-db "${db[@]}" --skip-test-db
finish db
start db mariadbd "${db[@]}" --socket=socket --bind-address=127.0.0.1 --port=22008 --skip-name-resolve --max-connections=300 \
  --innodb-flush-log-at-trx-commit=0 --innodb-flush-method=nosync --innodb-doublewrite=0 --innodb-file-per-table=0 --debug-no-sync
await db sql -e 'do 1' 2>/dev/null
sql -e "create user cloud@'127.0.0.1' identified by 'secret'; grant all on *.* to cloud@'127.0.0.1'"
for name in keystone glance placement neutron nova nova_api nova_cell0 cinder ironic; do sql -e "create database $name character set utf8"; done

say "creating the tables"
keystone_tables() {
  (run keystone keystone.cmd.manage db_sync)
  run keystone keystone.cmd.manage bootstrap --bootstrap-password secret --bootstrap-region-id RegionOne \
    --bootstrap-{public,internal}-url=http://127.0.0.1:22000/v3
}
nova_tables() {
  (run nova nova.cmd.manage api_db sync)
  (run nova nova.cmd.manage cell_v2 map_cell0)
  (run nova nova.cmd.manage cell_v2 create_cell --name cell1)
  run nova nova.cmd.manage db sync
}
start keystone keystone_tables
start nova-api nova_tables
start neutron run neutron neutron.db.migration.cli --subproject neutron upgrade heads
start glance run glance glance.cmd.manage db sync
start placement run placement placement.cmd.manage db sync
start cinder-api run cinder cinder.cmd.manage db sync
start ironic run ironic ironic.cmd.dbsync create_schema
finish keystone
start keystone "${python[@]}" wsgi keystone.server.wsgi initialize_public_application 22000
await keystone answers 22000
start accounts "${python[@]}" accounts
for name in accounts nova-api neutron glance placement cinder-api ironic; do finish $name; done

say "starting the services"
start placement "${python[@]}" wsgi placement.wsgi init_application 22002
start glance run glance glance.cmd.api
await placement answers 22002
await rabbit listens 22009
start neutron run neutron neutron.cmd.eventlet.server
start nova-api run nova nova.cmd.api_os_compute
for name in conductor scheduler serialproxy; do start nova-$name run nova nova.cmd.$name; done
for name in api scheduler volume; do start cinder-$name run cinder cinder.cmd.$name; done
await glance answers 22001
await nova-api answers 22003
await neutron answers 22004
await cinder-api answers 22006
await nova-serialproxy listens 22007
start networks "${python[@]}" networks
finish networks
say "ready"
touch ready
wait "${pid[input]}"
