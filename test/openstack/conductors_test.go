// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openstack

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/host/launch"
	"ferrite/internal/host/launch/launchtest"
	"ferrite/test/internal/rabbitmq"
)

// child prepares a process that inherits no settings.
func child(program string, args ...string) *exec.Cmd {
	cmd := exec.Command(program, args...)
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "FERRITE_CONFIG="}
	return cmd
}

// daemon is a program that can be killed and started again. Its output goes into a file.
type daemon struct {
	*launch.Process
	log  string
	args []string
}

// newDaemon runs a program until the test ends.
func (c *cloud) newDaemon(t *testing.T, name string, args ...string) *daemon {
	t.Helper()
	d := &daemon{log: filepath.Join(c.dir, name+".log"), args: args}
	d.start(t)
	t.Cleanup(d.kill)
	return d
}

func (d *daemon) start(t *testing.T) {
	t.Helper()
	p, err := launch.Start(child(d.args[0], d.args[1:]...), d.log)
	require.NoError(t, err)
	d.Process = p
}

// kill ends the latest process, also if the method value was taken before that had started.
func (d *daemon) kill() { d.Kill() }

// awaitReady waits until a GET of the URL succeeds, and fails at once if the program has ended.
func (d *daemon) awaitReady(t *testing.T, client *http.Client, url string) {
	t.Helper()
	ready := func() error { return launchtest.Get(client, url, nil) }
	require.NoError(t, launch.Await(t.Context(), patience, ready, d.Process), "its log is %s", d.log)
}

// newService runs a program of OpenStack with the settings of a service. The arguments are those of testdata/cloud.py.
func (c *cloud) newService(t *testing.T, name, service string, args ...string) *daemon {
	t.Helper()
	python := []string{"env", "HOME=" + c.folder, "EVENTLET_NO_GREENDNS=yes", "/usr/bin/python3", "-W", "ignore", "testdata/cloud.py"}
	return c.newDaemon(t, name, slices.Concat(python, args, []string{"--config-file", filepath.Join(c.folder, "etc", service+".conf")})...)
}

// startClients starts the two services that poll the bare metal service.
func (c *cloud) startClients(t *testing.T) (compute, agent *daemon) {
	t.Helper()
	return c.newService(t, "nova-compute", "nova", "run", "nova.cmd.compute"),
		c.newService(t, "neutron-agent", "neutron", "run", "networking_baremetal.agent.ironic_neutron_agent")
}

// conductor is one of the three.
type conductor struct {
	*daemon
	name, api string
	client    *http.Client // trusts the cluster's authority
}

func (c *conductor) awaitReady(t *testing.T) {
	t.Helper()
	c.daemon.awaitReady(t, c.client, c.api+"/readyz")
}

func binary() string { return os.Getenv("FERRITE_BIN") }

// authority is the file of the cluster's certificate authority.
func (c *cloud) authority() string { return filepath.Join(c.dir, "cluster", "ca.pem") }

// startConductors forms a cluster as the manual does, and adds the cloud's settings as flags.
func (c *cloud) startConductors(t *testing.T) {
	t.Helper()
	command(t, nil, binary(), "cluster", "init", "--hosts", "127.22.0.[1-3]", "--out", filepath.Join(c.dir, "cluster"))
	pem, err := os.ReadFile(c.authority())
	require.NoError(t, err)
	roots := x509.NewCertPool()
	require.True(t, roots.AppendCertsFromPEM(pem))
	client := &http.Client{Timeout: patience, Transport: &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{RootCAs: roots}}}

	settings := `--auth-strategy keystone --htpasswd-file= --roles-file= --rbac-service-role-elevated-access --nats-listen= --gossip-profile lan
		--join 127.22.0.1:22022,127.22.0.2:22022,127.22.0.3:22022
		--public-endpoint http://` + apiAddress + ` --boot-url http://` + bootAddress + `
		--enabled-network-interfaces noop,flat,neutron --console-tcp --console-tcp-from 127.0.0.0/8 --ipmi-min-command-interval 0
		--sync-power-state-interval 3s --force-power-state-during-sync=false
		--notification-level info --oslo-messaging-notifications-driver messagingv2 --transport-url ` + broker + `
		--deploy-kernel ` + c.kernel.ID + ` --deploy-ramdisk ` + c.ramdisk.ID + `
		--neutron-provisioning-network provisioning --neutron-cleaning-network provisioning --neutron-rescuing-network provisioning --neutron-switch-timeout 15s`
	policy, err := filepath.Abs("testdata/policy.yaml")
	require.NoError(t, err)
	settings += " --oslo-policy-policy-file " + policy
	for _, section := range []string{"keystone-authtoken", "nova", "glance", "neutron", "cinder"} {
		settings += strings.ReplaceAll(" --S-auth-url "+keystone+" --S-username ironic --S-password secret --S-project-name service", "S", section)
	}
	for i := 1; i <= 3; i++ {
		name, host := fmt.Sprint("c", i), fmt.Sprint("127.22.0.", i)
		own := strings.ReplaceAll(` --api-listen H:22020 --boot-listen H:22021 --gossip-listen H:22022 --raft-listen H:22023
			--remote-listen H:22024 --nats-routes-listen H:22025`, "H", host)
		args := append([]string{binary(), "serve", "--config", filepath.Join(c.dir, "cluster", name, "ferrite.yaml")}, strings.Fields(settings+own)...)
		c.conductors = append(c.conductors, &conductor{c.newDaemon(t, name, args...), name, "https://" + host + ":22020", client})
	}
	for _, x := range c.conductors {
		x.awaitReady(t)
	}
}

// ferrite runs a command as a system admin.
func (c *cloud) ferrite(t *testing.T, args ...string) string {
	t.Helper()
	return command(t, []string{"FERRITE_API=" + c.conductors[0].api, "FERRITE_API_CA=" + c.authority(), "FERRITE_API_TOKEN=" + c.system.token}, binary(), args...)
}

// doctor checks the cloud with the settings of a conductor.
func (c *cloud) doctor(t *testing.T) {
	report := c.ferrite(t, append([]string{"doctor"}, c.conductors[0].args[2:]...)...)
	for _, service := range []string{"glance", "neutron", "cinder", "rabbitmq"} {
		assert.Regexp(t, `(?mi)^ok .*`+service, report)
	}
}

// notifications checks that all that the cluster has recorded waits in the cloud's RabbitMQ, although conductors were killed.
func (c *cloud) notifications(t *testing.T) {
	first := c.conductors[0]
	recorded := rabbitmq.Recorded(t, first.client, first.api, c.system.token)
	rabbitmq.Listen(t, rabbitmq.Settings(t, broker, ""), rabbitmq.Topic).AwaitAll(recorded)
}

// obeysPolicy checks the two verdicts that testdata/policy.yaml reverses for the tenant.
func (c *cloud) obeysPolicy(t *testing.T) {
	require.ErrorContains(t, c.demo.get(bareMetal+"/nodes", nil), "403 Forbidden")
	require.NoError(t, c.demo.get(bareMetal+"/conductors", nil))
	assert.Contains(t, c.ferrite(t, "policy", "show"), "testdata/policy.yaml")
}

// startBalancer runs HAProxy with the packaged configuration. Only addresses and files differ, and that clients use plain HTTP.
func (c *cloud) startBalancer(t *testing.T) {
	t.Helper()
	packaged, err := os.ReadFile("../../packaging/haproxy.cfg")
	require.NoError(t, err)
	text := strings.NewReplacer(
		"bind :6385 ssl crt /etc/haproxy/ferrite.pem", "bind "+apiAddress, "bind :6386", "bind "+bootAddress,
		"/etc/haproxy/ferrite-ca.pem", c.authority(), "192.0.2.", "127.22.0.", ":6385", ":22020", ":6386", ":22021",
	).Replace(string(packaged))
	for _, m := range regexp.MustCompile(`(?m)^\s*(?:bind|server \S+) (\S+)`).FindAllStringSubmatch(text, -1) {
		require.True(t, strings.HasPrefix(m[1], "127."), "this address of packaging/haproxy.cfg needs a replacement on loopback: %s", m[0])
	}
	file := filepath.Join(c.dir, "haproxy.cfg")
	require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
	c.newDaemon(t, "haproxy", "haproxy", "-db", "-f", file).awaitReady(t, web, "http://"+apiAddress+"/readyz")
}

// conductorOf returns the conductor that manages a machine now.
func (c *cloud) conductorOf(t *testing.T, m *machine) *conductor {
	t.Helper()
	name := m.record(t).Conductor
	for _, x := range c.conductors {
		if x.name == name {
			return x
		}
	}
	t.Fatalf("the node's conductor is %q", name)
	return nil
}
