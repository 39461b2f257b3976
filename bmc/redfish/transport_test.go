// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"ferrite/bmc"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/node"
)

func TestOldTLSIsSpokenOrNamed(t *testing.T) {
	r := newRig(t, "dell")
	ca := filepath.Join(t.TempDir(), "ca.pem")
	ok(t, os.WriteFile(ca, r.server.CA(), 0o600))
	for _, row := range []struct {
		handshake simredfish.Handshake
		key       string
		value     any
		want      string
	}{
		{simredfish.NegativeSerial, "redfish_verify_ca", false, "<nil>"},
		{simredfish.NegativeSerial, "redfish_verify_ca", ca, "the authority that signed it"},
		{simredfish.OnlyP521, "redfish_verify_ca", ca, "<nil>"},
		{simredfish.OnlyRSA, "redfish_verify_ca", false, "<nil>"},
		{simredfish.OnlyRSA, "redfish_tls_ciphers", "ECDHE", "none of the cipher suites in redfish_tls_ciphers"},
		{simredfish.NoCommonSuite, "redfish_verify_ca", false, "Ferrite has none with DHE"},
		{simredfish.CommonName, "redfish_verify_ca", ca, "<nil>"},
		{simredfish.OtherName, "redfish_verify_ca", ca, "put a name from the certificate into redfish_address"},
		{simredfish.OnlyTLS11, "redfish_verify_ca", false, "older than redfish_tls_minimum_version"},
		{simredfish.OnlyTLS11, "redfish_tls_minimum_version", "1.1", "<nil>"},
	} {
		t.Run(string(row.handshake), func(t *testing.T) {
			r.bmc.SetHandshake(row.handshake)
			_, err := newDriver(t).PowerState(t.Context(), &node.Node{DriverInfo: node.With(r.n.DriverInfo, row.key, row.value)})
			says(t, err, row.want)
		})
	}
}

func TestOddHeadersAreUnderstood(t *testing.T) {
	r := newRig(t, "hpe", func(c *Config) { c.AuthType = "session" })
	r.bmc.SetMishaps(func(string, string) simredfish.Mishap { return simredfish.OddHead })
	equal(t, "reading", poll(r.handle()), off)
	must(r.SetBootDevice(t.Context(), r.n, "pxe", false, permit))
	ok(t, r.SetPower(t.Context(), r.n, bmc.On, permit))
}

func TestARedirectToHTTPSIsNamed(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, "https://"+r.Host+r.URL.Path+"?token=t", http.StatusMovedPermanently)
	}))
	defer s.Close()
	_, err := newDriver(t).PowerState(t.Context(), nodeAt(s.URL))
	says(t, err, "redirects to https://"+s.Listener.Addr().String()+"/redfish/v1/: begin redfish_address with https://")
}

// The BMC's name exists only for the proxy, which tunnels to the simulator and answers plain requests itself.
func TestTheProxyOfTheEnvironmentIsUsedOnRequest(t *testing.T) {
	r := newRig(t, "dell")
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		switch {
		case q.Header.Get("Proxy-Authorization") != "Basic dTpzM2NyZXQ=":
			w.WriteHeader(http.StatusProxyAuthRequired)
		case strings.HasPrefix(q.RequestURI, "http://bmc.invalid/"):
			io.WriteString(w, oneSystem)
		case q.Method == http.MethodConnect && q.Host == "bmc.invalid:443":
			far := must(net.Dial("tcp", strings.TrimPrefix(r.server.URL(0), "https://")))
			defer far.Close()
			near, _, _ := http.NewResponseController(w).Hijack()
			defer near.Close()
			io.WriteString(near, "HTTP/1.1 200 OK\r\n\r\n")
			go io.Copy(near, far)
			io.Copy(far, near)
		}
	}))
	t.Cleanup(proxy.Close)
	read := func(login, address string) error {
		for _, name := range []string{"HTTP_PROXY", "HTTPS_PROXY", "http_proxy", "https_proxy"} {
			t.Setenv(name, "http://"+login+proxy.Listener.Addr().String())
		}
		d := newDriver(t, func(c *Config) { c.UseProxy = true })
		return poll(must(d.Prepare(&node.Node{DriverInfo: node.With(r.n.DriverInfo, "redfish_address", address)}))).err
	}
	t.Setenv("NO_PROXY", "other.invalid")
	ok(t, read("u:s3cret@", "bmc.invalid"))
	ok(t, read("u:s3cret@", "http://bmc.invalid"))
	says(t, read("", "bmc.invalid"), "answers CONNECT with 407")
}
