# A real Keystone, with the settings that AUTH.md shows.
install_on c1
install_debs keystone
mkdir -p /etc/keystone
printf '[database]\nconnection = sqlite:////root/keystone.db\n[identity]\npassword_hash_rounds = 4\n' >/etc/keystone/keystone.conf
manage() { python3 -c 'from keystone.cmd.manage import main; main()' "$@" >>/shared/manage.log 2>&1; }
sqlite3 keystone.db 'PRAGMA journal_mode=WAL' # or Keystone's own readers lock out its writes
manage db_sync
manage fernet_setup --keystone-user root --keystone-group root
manage bootstrap --bootstrap-password secret --bootstrap-region-id one --bootstrap-public-url http://127.0.0.1:5000 --bootstrap-internal-url http://127.0.0.1:5000
terminal keystone Serving python3 -uc 'from keystone.server.wsgi import initialize_public_application as app; from wsgiref.simple_server import make_server
server = make_server("127.0.0.1", 5000, app()); print("Serving"); server.serve_forever()'

unset OS_AUTH_TYPE OS_ENDPOINT
export OS_AUTH_URL=http://127.0.0.1:5000 OS_USERNAME=admin OS_PASSWORD=secret OS_USER_DOMAIN_NAME=Default OS_PROJECT_DOMAIN_NAME=Default OS_SYSTEM_SCOPE=all
openstack service create --name ferrite baremetal >/dev/null
openstack endpoint create --region one baremetal public http://127.0.0.1:6385 >/dev/null
openstack role create --or-show service >/dev/null
account() { # USER ROLE PROJECT
  openstack project create "$3" -f value -c id
  openstack user create --password secret "$1" >/dev/null
  openstack role add --user "$1" --project "$3" "$2"
}
account ironic service service
lab=$(account ann member lab)
as() { env -u OS_SYSTEM_SCOPE OS_USERNAME="$1" OS_PROJECT_NAME="$2" "${@:3}"; }

sed -n '/^auth_strategy: keystone/,/^```/{/```/!p}' /source/docs/guides/AUTH.md | sed 's,https://keystone.example,http://127.0.0.1,' >ferrite.yaml
ferrite serve --config ferrite.yaml
fails ferrite node list
@run AUTH.md openstack token
ferrite node enroll 'n[1-2]' --driver fake-hardware
baremetal node set n1 --owner "$lab"

# A project sees its own node, and Nova's account all.
[ "$(as ann lab baremetal node list -f value -c Name)" = n1 ]
as ann lab baremetal node power on n1
says 403 fails as ann lab baremetal node delete n1
says 404 fails as ann lab baremetal node show n2
says n2 as ironic service baremetal node list

# A token that was revoked before its first use is refused.
revoked=$(openstack token issue -f value -c id)
openstack token revoke "$revoked"
FERRITE_API_TOKEN=$revoked says 'openstack token issue' fails ferrite node list
