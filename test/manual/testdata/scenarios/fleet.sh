# Daily work with IPMI machines and fake ones.
install_on c1
@run DEMO.md --sol-fault
@edit ipmitool -I => eventually ipmitool -I
@edit sol activate => sol activate <<<'~.'
ferrite sim --bmcs 30 --control 127.0.0.1:6231
@run PROBLEMS.md ferrite serve
@edit ferrite serve => ferrite serve --health-check-interval 1m
enroll 'r01n[01-20],r07n01,r07n09' '127.1.0.[1-22]'
ferrite node power on 'r01n[01-03]' --wait
@run BULK.md ferrite node
@edit --interval 5m => --interval 1s
@run BULK.md ferrite job
@edit show JOB => show "$(ferrite job list -o json | jq -r '.[0].uuid')"
cat >drain.sh <<'END'
@run BULK.md squeue
END
cat >resume.sh <<'END'
@run BULK.md SlurmdStartTime
END
# These stand in for a Slurm without jobs, whose nodes are back at once.
mkdir slurm
echo '#!/bin/sh' >slurm/squeue
cat >slurm/scontrol <<'END'
#!/bin/sh
case $2 in
hostnames) echo "$3" ;;
node) echo SlurmdStartTime=2999-01-01T00:00:00 ;;
*) echo "$2 $3" >>slurm/updates ;;
esac
END
chmod +x drain.sh resume.sh slurm/*
PATH=$PWD/slurm:$PATH ferrite node power reboot 'r01n[01-02]' --wave-size 1 --before ./drain.sh --after ./resume.sh
says 'r01n01 state=drain .*r01n01 state=resume .*r01n02 state=drain .*r01n02 state=resume' xargs -a slurm/updates

API=$OS_ENDPOINT UUID=$(field r07n09 uuid)
etag=$(curl -o /dev/null -w '%header{etag}' "$API/v1/nodes/$UUID")
@run NOTIFICATIONS.md If-Match
@edit 'If-Match: "7"' => "If-Match: $etag"
@run NOTIFICATIONS.md If-None-Match
@edit 'If-None-Match: "7"' => "If-None-Match: $etag"
@run NOTIFICATIONS.md x/fleet
ferrite node power on r07n09 --wait
ferrite node timeline r07n09 --since 2h
ferrite node timeline r07n09 --kind bmc,takeover
ferrite node timeline r07n09 --request req-5f0c2b1e -o json
@run CLUSTER.md curl
curl -i -H 'Ferrite-Stale: 1' http://127.0.0.1:6385/v1/nodes

@run CONSOLES.md
says '' ferrite console r07n09 --log --since 2d
eventually says true field r07n09 console_enabled
eventually says true field r07n01 console_enabled
@run DEMO.md fake-hardware
says available field n1 provision_state

eventually says Fan ferrite node problems r01n01
@run PROBLEMS.md ferrite node
@run PROBLEMS.md background_readings
ferrite node list --fields name,sensor_health,sensor_health_sensors
ferrite node sensors 'r01n[01-20]' --type temperature --alarms
ferrite node events 'r01n[01-20]' --clear
ferrite node identify on r01n01 --seconds 120
ferrite node boot-device pxe 'r01n[01-20]' --persistent
ferrite node bmc-reset cold r01n01
says 'pxe, always' ferrite node boot-device show r01n20
eventually says '^(null)?$' field r01n01 reservation # the BMC's reset locks the node
@run BMCS.md ipmi_quirks
says suite3 field r01n01 driver_info.ipmi_quirks
curl -s -o /dev/null -X PUT http://127.0.0.1:6231/bmcs/0 -d '{"power": "off"}'
curl -s -o /dev/null -X PUT http://127.0.0.1:6231/bmcs/1 -d '{"fault": "garbage", "latency": "200ms"}'
curl -s -o /dev/null -X PUT http://127.0.0.1:6231/bmcs/2 -d '{"broken": ["heat", "memory"]}'
curl -s -o /dev/null -X PUT http://127.0.0.1:6231/bmcs/3 -d '{"exchange_with": 4}'

ferrite sim --address-base 127.2.0.1 --bmcs 24 --blades 8 --bridge-fault absent=0.1,embedded=0.3 --nodes-file blades.json
ipmitool -I lanplus -H 127.2.0.1 -p 6230 -U admin -P password -b 7 -t 0x84 power status
@run BMCS.md ipmi_bridging
@edit 192.0.2.9 => 127.2.0.1 --set bmc_port=6230
@edit 0x72 => 0x84
says 'power off' field b1 power_state

ferrite sim --bmcs 1 --listen 0.0.0.0:623 --redfish :443
@run FIRST-SERVER.md redfish_verify_ca
@edit 10.1.7.1 => 127.1.0.1
@run FIRST-SERVER.md --replay
