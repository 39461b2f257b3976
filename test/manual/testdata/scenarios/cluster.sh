# Three packaged conductors on their own hosts, and a fourth that joins.
install_on c1 c2 c3 c4
{
@run CLUSTER.md cluster init
} >printed
eval "$(grep 'ssh root@10.0.0.[23]' printed)"
cd ferrite-cluster
@run CLUSTER.md sudo install
cd
(. ferrite-cluster/admin.env; eventually says 'any 1' ferrite cluster members)
@run CLUSTER.md admin.env
ferrite node enroll 'r07n[01-10]' --driver fake-hardware --set driver_info.fake_password=x --wait
@run CLUSTER.md cluster members
@run CLUSTER.md cluster owners
@run CLUSTER.md cluster drain c2
says 'c2 +draining +\w+ +0 ' ferrite cluster members
@run CLUSTER.md systemctl restart
@edit || break => || false
ferrite cluster wait

@run BACKUP.md ferrite secrets status
eventually says 'secrets rotate' ferrite secrets status
@run BACKUP.md on any one conductor
@run BACKUP.md secrets drop
ferrite backup rotated.backup
ferrite verify rotated.backup --cluster-key-file new.key

ssh c2 'cp /source/dist/ferrite_*.deb ferrite_NEW.deb'
@run UPGRADE.md ssh c2 apt

{
@run CLUSTER.md cluster token
} >token
@run CLUSTER.md --join
@edit ferrite serve => terminal c4 ready ssh c4 ferrite serve --data-dir /var/lib/ferrite
@edit ferrite1.… => $(grep -om1 'ferrite1\.[^ ]*' token)
ferrite cluster wait c4
@run AUTH.md carol
FERRITE_API_USER=carol FERRITE_API_PASSWORD=PASSWORD ferrite node list --api https://10.0.0.4:6385

ssh c2 'kill -9 $(cat /run/ferrite.service.pid)'
ferrite node power on 'r07n[01-10]' --wait
eventually says 'until c4 has a vote|any 1 of the voters c1, c3 and c4' ferrite cluster members
