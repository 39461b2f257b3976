# A cluster is formed, loses one conductor and then all, and is restored. TestManualRehearsal runs the same commands without root.
install_on c1
unset -f ferrite
cd /shared
ferrite cluster init --hosts '127.0.0.[1-3]' --max-teardowns-per-hour 10
ferrite sim --listen 0.0.0.0:6230 > sim.log 2>&1 & sim=$!
ferrite serve --config ferrite-cluster/c1/ferrite.yaml 2> c1.log & c1=$!
ferrite serve --config ferrite-cluster/c2/ferrite.yaml 2> c2.log & c2=$!
ferrite serve --config ferrite-cluster/c3/ferrite.yaml --tls-cert-lifetime 1m 2> c3.log & c3=$!
. ferrite-cluster/admin.env
ferrite cluster wait c1 c2 c3
echo password > pw
ferrite node enroll 'r[01-05]n[01-40]' --bmc '127.1.0.[1-200]' --bmc-port 6230 --bmc-user admin --bmc-password-file pw --wait --yes
until grep 'certificate renewed' c3.log; do ferrite cluster members > /dev/null; sleep 5; done
ferrite cluster members >members 2>&1
fails grep 'renew it' members c3.log
until ferrite cluster members | grep 'any 1'; do sleep 1; done
ferrite doctor --config ferrite-cluster/c1/ferrite.yaml
kill -9 $c1
ferrite node power on 'r01n[01-40]' --wait
ferrite backup rack.backup
kill -9 $c2 $c3
wait $c1 $c2 $c3 || true
rm -r ferrite-cluster/c?/data
ferrite restore rack.backup --config ferrite-cluster/c1/ferrite.yaml
ferrite serve --config ferrite-cluster/c1/ferrite.yaml 2> c1.log & c1=$!
ferrite cluster wait
ferrite node power on r05n40 --wait
ferrite node list --fold
kill $c1 $sim
