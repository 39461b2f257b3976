// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/simtest"
)

// The conductors' TLS listeners as the guest sees them.
const (
	guestSecureAPI  = "https://" + guestHost + ":6443"
	guestSecureBoot = "https://" + guestHost + ":6387"
)

// newSecureRealSite has conductors whose certificates come from a new authority, which no ramdisk knows. Agents and BMCs reach them only
// by TLS, through a balancer that does not end it.
func newSecureRealSite(t *testing.T, uefi bool, args ...string) *realSite {
	a := newAuthority(t)
	r := preparedRealSite(t, uefi, append([]string{
		"--tls-ca", a.dir + "/ca.pem", "--tls-ca-key", a.dir + "/ca.key", "--api-tls-auto", "--agent-api-ca-file", a.dir + "/ca.pem",
		"--agent-api-url", guestSecureAPI, "--boot-tls-url", guestSecureBoot, "--boot-tls-clients", "bmc,agent",
	}, args...)...)
	r.http.Transport = a.client().Transport
	var apis, boots []string
	for _, s := range r.all {
		api, boot := strings.TrimPrefix(s.api, "http://"), fmt.Sprintf("127.0.0.1:%d", freePort(t, "tcp"))
		s.api, s.args = "https://"+api, append(s.args, "--api-listen", api, "--boot-tls-listen", boot)
		apis, boots = append(apis, api), append(boots, boot)
	}
	r.passThrough(guestSecureAPI, apis)
	r.passThrough(guestSecureBoot, boots)
	r.open()
	return r
}

// passThrough joins each connection to the first conductor that is ready.
func (r *realSite) passThrough(address string, targets []string) {
	ln, err := net.Listen("tcp", strings.TrimPrefix(address, "https://"))
	require.NoError(r.t, err)
	r.t.Cleanup(func() { _ = ln.Close() })
	go func() {
		for {
			client, err := ln.Accept()
			if err != nil {
				return
			}
			go func() { // it ends with the conductor at the latest
				defer client.Close()
				server, err := net.Dial("tcp", targets[r.firstReady()])
				if err != nil {
					return
				}
				go func() { _, _ = io.Copy(server, client); _ = server.Close() }()
				_, _ = io.Copy(client, server)
			}()
		}
	}()
}

func (r *realSite) enrollByVirtualMedia(mode string) {
	r.enroll(map[string]any{
		"driver": "redfish", "driver_info": simtest.Redfish(r.t, r.fleet, "").DriverInfo(0), "boot_interface": "redfish-virtual-media",
		"properties": map[string]any{"capabilities": "boot_mode:" + mode},
	})
}

// inspect shows that the agent gets its inventory through, while it verifies certificates.
func (r *realSite) inspect() {
	r.client.cli("node", "inspect", "m")
	r.prints("ipa-inspection-callback-url=" + guestSecureAPI)
	require.NotContains(r.t, r.machine.console(), "ipa-insecure")
	require.Subset(r.t, r.reaches("manageable")["properties"], map[string]any{"cpu_arch": "x86_64"})
}

// asPublished starts the agent with the flag that the published ramdisks pass.
const asPublished = "console=ttyS0 quiet no_timer_check agent_option=--config-dir=/etc/ironic-python-agent.d"

func TestRealAgentTrustsAPrivateCAByIPXEOnBIOS(t *testing.T) {
	t.Parallel()
	if inAgentNet(t) {
		return
	}
	r := newSecureRealSite(t, false)
	r.enrollByIPMI()
	r.inspect()
}

func TestRealAgentTrustsAPrivateCAByISOLINUX(t *testing.T) {
	t.Parallel()
	if inAgentNet(t) {
		return
	}
	r := newSecureRealSite(t, false, "--kernel-append-params", asPublished)
	r.enrollByVirtualMedia("bios")
	r.inspect()
}

// publicServer serves the guest's files with a certificate of an authority that only the host's bundle has, in this test's own
// mount namespace. It must be called before the conductors start, and its result after that.
func publicServer(t *testing.T) (start func(r *realSite) string) {
	const bundle = "/etc/ssl/certs/ca-certificates.crt"
	a := newAuthority(t)
	a.flags("files", guestHost)
	known, err := os.ReadFile(bundle)
	require.NoError(t, err)
	added, err := os.ReadFile(a.dir + "/ca.pem")
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(a.dir+"/bundle", append(known, added...), 0o600))
	out, err := exec.Command("mount", "--bind", a.dir+"/bundle", bundle).CombinedOutput()
	require.NoError(t, err, "%s", out)
	return func(r *realSite) string {
		pair, err := tls.LoadX509KeyPair(a.dir+"/files.pem", a.dir+"/files.key")
		require.NoError(t, err)
		ln, err := net.Listen("tcp", guestHost+":8443")
		require.NoError(t, err)
		server := &httptest.Server{
			Listener: ln, TLS: &tls.Config{Certificates: []tls.Certificate{pair}, MinVersion: tls.VersionTLS12},
			Config: &http.Server{Handler: http.FileServer(http.Dir(r.folder)), ReadHeaderTimeout: patience},
		}
		server.StartTLS()
		t.Cleanup(func() { server.CloseClientConnections(); server.Close() })
		return server.URL
	}
}
