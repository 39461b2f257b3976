# A password that needs quoting goes through a real Ironic and each of its databases, and still opens the BMC.
install_on c1
install_debs databases
password='a"\b,\n'"'c ä"
ferrite sim --bmcs 1 --password "$password"
export FERRITE_API=http://127.0.0.2:6385
ferrite serve --api-listen 127.0.0.2:6385

install -d -o mysql /run/mysqld
terminal mariadb 'ready for connections' mariadbd --user mysql
mysql -e "CREATE DATABASE ironic CHARACTER SET utf8; GRANT ALL ON ironic.* TO ironic@localhost IDENTIFIED BY 'secret'"
install -d -o postgres /run/postgresql
pg_ctlcluster --skip-systemctl-redirect "$(ls /etc/postgresql | tail -n 1)" main start
runuser -u postgres -- psql -c 'CREATE USER root' -c "CREATE DATABASE ironic OWNER root ENCODING 'UTF8' TEMPLATE template0"

. /source/test/manual/testdata/ironic.sh
node=$(jq -n --arg password "$password" '{uuid: "1be26c0b-03f2-4d2e-ae87-c02d7f33c123", name: "n1", driver: "ipmi",
  driver_info: {ipmi_address: "127.1.0.1", ipmi_port: 6230, ipmi_username: "admin", ipmi_password: $password}}')
for database in mysql+pymysql://ironic:secret@localhost/ironic postgresql:///ironic sqlite:////root/ironic.db; do
  [ -z "${ironic_pid:-}" ] || stop_ironic
  new_ironic $database
  ironic nodes -o /dev/null --json "$node"
done

# The page's three commands write one file, so each keeps a copy.
mysql() { command mysql "$@" | tee mysql.txt; }
psql() { command psql "$@" | tee psql.txt; }
@run MIGRATING.md sqlite3
for export in mysql.txt psql.txt passwords.txt; do
  ferrite node enroll --from-ironic $OS_ENDPOINT --bmc-passwords $export
  ferrite node provision manage n1 --wait
  ferrite node delete n1 --yes
done
