# Notifications, Nova and users.
install_on c1
notified() {
  ferrite node enroll "$1" --driver fake-hardware
  eventually grep "$1" /shared/tail.log
}
export FERRITE_NOTIFICATION_LEVEL=info
@run NOTIFICATIONS.md in a second terminal
notified r07n09
@run NOTIFICATIONS.md listeners
notified signed-in
close serve

terminal nats 'Server is ready' /source/bin/nats-server --jetstream
install /source/bin/nats /usr/bin/
@run NOTIFICATIONS.md --nats-jetstream
notified streamed
says streamed nats stream get ironic --last-for 'ironic_versioned_notifications.>'
ferrite node enroll 'n[1-200]' --driver fake-hardware --yes --fanout 1
{
@run NOTIFICATIONS.md replay
} >replayed
grep r07n09 replayed

export FERRITE_NATS_URL=nats://nats.example:4222 FERRITE_NOVA_PASSWORD=secret
@run OPENSTACK.md --nova-auth-url
unset FERRITE_NOVA_PASSWORD

@run AUTH.md htpasswd -cB
export FERRITE_API_USER=ann FERRITE_API_PASSWORD=PASSWORD
@run AUTH.md policy explain
@edit ferrite policy => says 'bob: system member' fails ferrite policy

@run AUTH.md token create
@run AUTH.md cat ci.token
@run AUTH.md token revoke
FERRITE_API_TOKEN=$(cat ci.token) says revoked fails ferrite node list
@run BACKUP.md token confirm
@run SIGN-IN.md ferrite login
@skip ferrite login => it needs an issuer and a browser, which "make browser" has
@run SIGN-IN.md ferrite person
@skip ferrite person => it needs an issuer, which the tests of package test have
