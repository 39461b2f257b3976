// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"crypto/sha256"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/testwait"
	"ferrite/test/internal/rig"
)

// guestFiles is a web server with the folder that scripts/agent-ramdisk fills.
const guestFiles = "http://" + guestHost + ":8080"

// realPatience is patience for an emulated machine, which takes a minute to start its agent.
const realPatience = 10 * time.Minute

// realSite is three conductors behind one address, the site's dnsmasq, and an emulated machine that boots the real agent.
// All of it lies in a network namespace without a way out.
type realSite struct {
	*ensemble
	machine *emulated
	fleet   *sim.Fleet
	folder  string
	client  *site // for the real CLI, at the common address

	unbalanced bool // the API's address leads to the first conductor, even if that is dead
}

// emulators limits the machines to one a core. With less, an agent misses the deadlines that a conductor sets for real machines.
var emulators = make(chan struct{}, runtime.GOMAXPROCS(0))

// inAgentNet runs the test again in a network of its own; false = this is that run.
func inAgentNet(t *testing.T) bool {
	if os.Getenv("AGENT_RAMDISK") == "" {
		t.Skip("takes 20 minutes: make agent")
	}
	emulators <- struct{}{}
	defer func() { <-emulators }()
	if inOwnNet(t) {
		return true
	}
	require.True(t, rig.Isolated(), "the real agent runs only in a network namespace")
	return false
}

func newRealSite(t *testing.T, uefi bool, args ...string) *realSite {
	r := preparedRealSite(t, uefi, args...)
	r.open()
	return r
}

// preparedRealSite has the network and the machine. Its conductors do not run yet.
func preparedRealSite(t *testing.T, uefi bool, args ...string) *realSite {
	r := &realSite{folder: os.Getenv("AGENT_RAMDISK"), client: &site{t: t, api: guestAPI, dir: t.TempDir()}}
	out, err := exec.Command("sh", "-ec", "ip link set lo up; ip tuntap add guest mode tap; ip link set guest up; ip address add "+guestHost+"/24 dev guest").CombinedOutput()
	require.NoError(t, err, "%s", out)
	lines, err := exec.Command(binary, "boot", "dnsmasq", "--boot-url", guestBoot, "--tftp", guestHost).Output()
	require.NoError(t, err)
	conf := t.TempDir() + "/dnsmasq.conf"
	require.NoError(t, os.WriteFile(conf, append(lines, "port=0\nno-ping\nleasefile-ro\ndhcp-range=10.0.2.20,10.0.2.30\n"...), 0o600))
	runAs(t, "dnsmasq", nil, "--no-daemon", "--quiet-dhcp", "--conf-file="+conf)

	r.fleet = simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 1 })
	r.machine = newEmulated(t, r.fleet, uefi)
	r.ensemble = prepared(t, 3, append([]string{
		"--boot-url", guestBoot, "--agent-api-url", guestAPI, "--deploy-kernel", guestFiles + "/kernel", "--deploy-ramdisk", guestFiles + "/ramdisk",
		"--kernel-append-params", "console=ttyS0 quiet no_timer_check", "--default-inspect-interface", "agent", "--default-rescue-interface", "agent",
	}, args...)...)
	return r
}

// open starts the conductors, and the servers in front of them.
func (r *realSite) open() {
	var apis, boots []string
	for _, s := range r.all {
		boot := fmt.Sprintf("127.0.0.1:%d", freePort(r.t, "tcp"))
		s.args = append(s.args, "--boot-listen", boot)
		apis, boots = append(apis, s.api), append(boots, "http://"+boot)
	}
	if r.unbalanced {
		apis = slices.Repeat(apis[:1], len(apis))
	}
	r.serve(guestAPI, r.balancer(apis))
	r.serve(guestBoot, r.balancer(boots))
	r.serve(guestFiles, http.FileServer(http.Dir(r.folder)))
	r.startAll()
}

func (r *realSite) serve(address string, h http.Handler) {
	ln, err := net.Listen("tcp", strings.TrimPrefix(address, "http://"))
	require.NoError(r.t, err)
	server := &httptest.Server{Listener: ln, Config: &http.Server{Handler: h, ReadHeaderTimeout: patience}}
	server.Start()
	r.t.Cleanup(func() { server.CloseClientConnections(); server.Close() })
}

// firstReady is the index of the conductor that a balancer chooses.
func (r *realSite) firstReady() int {
	return max(0, slices.IndexFunc(r.all, func(s *site) bool {
		code, _, _, _ := r.do(s, "GET", "/readyz", nil, nil)
		return code == http.StatusOK
	}))
}

// balancer sends each request to the first conductor that is ready.
func (r *realSite) balancer(targets []string) http.Handler {
	return &httputil.ReverseProxy{Transport: r.http.Transport, Rewrite: func(q *httputil.ProxyRequest) {
		to, _ := url.Parse(targets[r.firstReady()])
		q.SetURL(to)
		q.Out.Host = q.In.Host
	}}
}

// enroll creates the manageable node m with its port.
func (r *realSite) enroll(node map[string]any) {
	node["name"] = "m"
	uuid := r.must(http.StatusCreated, "POST", "/v1/nodes", node)["uuid"]
	r.client.cli("port", "create", r.machine.mac, "--node", fmt.Sprint(uuid))
	r.client.cli("node", "manage", "m", "--wait")
}

func (r *realSite) enrollByIPMI() {
	bmc, login := r.fleet.Addr(0), r.fleet.Config()
	r.enroll(map[string]any{"driver": "ipmi", "driver_info": map[string]any{
		"ipmi_address": bmc.Addr().String(), "ipmi_port": bmc.Port(), "ipmi_username": login.User, "ipmi_password": login.Password,
	}})
}

// watch polls the node until ok holds. Any failed state ends the test, unless ok has accepted it.
func (r *realSite) watch(what string, ok func(node map[string]any) bool) map[string]any {
	r.t.Helper()
	var node map[string]any
	start, arrived := time.Now(), false
	testwait.Poll(realPatience, func() bool {
		node = r.must(http.StatusOK, "GET", "/v1/nodes/m", nil)
		arrived = ok(node)
		return arrived || strings.HasSuffix(fmt.Sprint(node["provision_state"]), "failed") && node["reservation"] == nil
	})
	if !arrived {
		r.t.Fatalf("waiting for %s: the node is in %q: %v", what, node["provision_state"], node["last_error"])
	}
	r.t.Logf("%s after %.0f s", what, time.Since(start).Seconds())
	return node
}

func (r *realSite) reaches(state string) map[string]any {
	r.t.Helper()
	return r.watch(state, func(node map[string]any) bool {
		return has(node, map[string]any{"provision_state": state, "reservation": nil})
	})
}

// prints waits for a text on the console of the machine's current boot.
func (r *realSite) prints(text string) {
	r.t.Helper()
	r.watch(strconv.Quote(text), func(map[string]any) bool { return strings.Contains(r.machine.console(), text) })
}

// ownerAt returns the node's conductor as soon as the machine has printed a text.
func (r *realSite) ownerAt(text string) *site {
	r.t.Helper()
	r.prints(text)
	owner := r.must(http.StatusOK, "GET", "/v1/nodes/m", nil)["conductor"]
	return r.all[slices.IndexFunc(r.all, func(s *site) bool { return s.name() == owner })]
}

func (r *realSite) killOwnerAt(text string) {
	r.t.Helper()
	r.ownerAt(text).p.kill()
}

// crashAgentAt has the ramdisk kill its agent as soon as the machine has printed a text. The ramdisk then starts a new one, as systemd would.
func (r *realSite) crashAgentAt(text string) {
	r.t.Helper()
	r.prints(text)
	info, _ := r.must(http.StatusOK, "GET", "/v1/nodes/m", nil)["driver_internal_info"].(map[string]any)
	agent, err := url.Parse(fmt.Sprint(info["agent_url"]))
	require.NoError(r.t, err)
	conn, err := net.Dial("tcp", net.JoinHostPort(agent.Hostname(), "9")) // see testdata/agent/agent-init
	require.NoError(r.t, err)
	require.NoError(r.t, conn.Close())
}

// image names a file of the guest's folder in instance_info, with further entries as key=value.
func (r *realSite) image(name string, more ...string) {
	r.t.Helper()
	content, err := os.ReadFile(filepath.Join(r.folder, name))
	require.NoError(r.t, err)
	args := []string{"node", "set", "m"}
	source := []string{"image_source=" + guestFiles + "/" + name, "image_os_hash_algo=sha256", fmt.Sprintf("image_os_hash_value=%x", sha256.Sum256(content))}
	for _, entry := range append(source, more...) {
		args = append(args, "--instance-info", entry)
	}
	r.client.cli(args...)
}
