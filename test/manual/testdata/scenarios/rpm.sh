# The rpm's scripts at installation, upgrade and removal; new keys and Prometheus for its conductor.
# --nodeps: rpm's database is empty on Debian.
rpm --install --nodeps /source/dist/ferrite-*.rpm
says '^640 root ferrite$' stat -c '%a %U %G' /etc/ferrite/ferrite.yaml
fails ferrite node list
systemctl enable --now ferrite
ferrite sim --bmcs 1
enroll n1 127.1.0.1
before=$(cat /run/ferrite.service.pid)
rpm --upgrade --nodeps --force /source/dist/ferrite-*.rpm
[ "$before" != "$(cat /run/ferrite.service.pid)" ]

ferrite cluster key | install -m 600 -o ferrite /dev/stdin /etc/new.key
@run BACKUP.md --new-key-file
says "$(tr + . </etc/new.key)" cat /var/lib/ferrite/cluster.key
ferrite node power on n1 --wait

mkdir -p /etc/grafana/provisioning/dashboards
prometheus() { terminal prometheus 'ready to receive' /source/bin/prometheus "$@"; }
@run MONITORING.md
query() { curl http://127.0.0.1:9090/api/v1/query --data-urlencode "query=$1"; }
says FerriteDown curl http://127.0.0.1:9090/api/v1/rules >/dev/null
# Debian has no Grafana, so this sends the dashboard's queries itself.
jq -r '.. | objects | .expr | strings' /usr/share/ferrite/grafana/ferrite.json | while read -r expr; do
  eventually says '"value"' query "${expr//\$job/ferrite}"
done

rpm --erase ferrite
fails curl http://127.0.0.1:6385/healthz
ls /var/lib/ferrite/cluster.key
