// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"ferrite/internal/testkit/testwait"
)

// secured are conductors with certificates, each with a folder of its own for them.
type secured struct {
	*ensemble
	t   *testing.T
	ips []string
	at  []string // folders
}

func newSecured(t *testing.T, subnet string, by *authority) *secured {
	t.Helper()
	x := &secured{t: t}
	for i := range 3 {
		x.ips = append(x.ips, fmt.Sprintf("%s.%d", subnet, i+1))
		x.at = append(x.at, t.TempDir())
	}
	x.ensemble = preparedAt(t, x.ips)
	for i, s := range x.all {
		file := func(name string) string { return filepath.Join(x.at[i], name) }
		x.trust(i, by)
		x.certify(i, by)
		s.args = append(s.args, "--tls-ca", file("ca.pem"), "--tls-cert", file("cert.pem"), "--tls-key", file("key.pem"))
	}
	return x
}

// trust makes these the authorities that a conductor trusts.
func (x *secured) trust(i int, all ...*authority) {
	x.t.Helper()
	var text []byte
	for _, a := range all {
		b, err := os.ReadFile(filepath.Join(a.dir, "ca.pem"))
		if err != nil {
			x.t.Fatal(err)
		}
		text = append(text, b...)
	}
	x.write(i, "ca.pem", text)
}

// certify gives a conductor a new certificate.
func (x *secured) certify(i int, by *authority) {
	x.t.Helper()
	name := fmt.Sprintf("c%d", i+1)
	by.flags(name, x.ips[i])
	for from, to := range map[string]string{".pem": "cert.pem", ".key": "key.pem"} {
		b, err := os.ReadFile(filepath.Join(by.dir, name+from))
		if err != nil {
			x.t.Fatal(err)
		}
		x.write(i, to, b)
	}
}

func (x *secured) write(i int, name string, text []byte) {
	x.t.Helper()
	if err := os.WriteFile(filepath.Join(x.at[i], name), text, 0o600); err != nil {
		x.t.Fatal(err)
	}
}

// shows waits until all of a conductor's ports for others show a certificate of this authority.
func (x *secured) shows(i int, by *authority) {
	x.t.Helper()
	s := x.all[i]
	pair, err := tls.LoadX509KeyPair(filepath.Join(x.at[i], "cert.pem"), filepath.Join(x.at[i], "key.pem"))
	if err != nil {
		x.t.Fatal(err)
	}
	for _, flag := range []string{"--raft-listen", "--remote-listen"} {
		testwait.Until(x.t, s.name()+"'s "+flag+" to show its new certificate", func() bool {
			c, err := tls.Dial("tcp", s.flag(flag), &tls.Config{InsecureSkipVerify: true, Certificates: []tls.Certificate{pair}, NextProtos: []string{"h2"}})
			if err != nil {
				return false
			}
			defer func() { _ = c.Close() }()
			return bytes.Equal(c.ConnectionState().PeerCertificates[0].RawIssuer, by.cert.RawSubject) && c.ConnectionState().PeerCertificates[0].CheckSignatureFrom(by.cert) == nil
		})
	}
}

// flag is the value that a conductor is started with.
func (s *site) flag(name string) string {
	for i, a := range s.args {
		if a == name {
			return s.args[i+1]
		}
	}
	return ""
}

// All certificates, their authority included, are exchanged while the conductors run: what is connected again afterwards, log,
// requests and notifications, trusts the new ones alone.
func TestCertificatesAreRenewedWithoutARestart(t *testing.T) {
	t.Parallel()
	old, next := newAuthority(t), newAuthority(t)
	x := newSecured(t, "127.0.62", old)
	x.startAll()
	for _, step := range []func(i int){
		func(i int) { x.trust(i, old, next) },
		func(i int) { x.certify(i, next) },
	} {
		for i := range x.all {
			step(i)
		}
	}
	for i := range x.all {
		x.shows(i, next)
	}
	for i := range x.all {
		x.trust(i, next)
	}
	lost := x.leader()
	lost.p.kill()
	lost.launch()
	x.whole()

	c, err := nats.Connect("nats://" + lost.nats)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	sub, err := c.SubscribeSync("ironic_versioned_notifications.>")
	if err != nil {
		t.Fatal(err)
	}
	served := map[string]bool{}
	for i := 0; len(served) < 3; i++ { // until each has one
		if i == 100 {
			t.Fatalf("of 100 nodes all are %v's", served)
		}
		name := fmt.Sprintf("n%d", i)
		x.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"name": name, "driver": "fake-hardware"})
		if code, doc := lost.call("PUT", "/v1/nodes/"+name+"/states/power", map[string]any{"target": "power on"}); code != http.StatusAccepted {
			t.Fatalf("%s, asked of %s: %d %v", name, lost.name(), code, doc)
		}
		served[fmt.Sprint(lost.node(name)["conductor"])] = true
	}
	testwait.Until(t, "a notification at the conductor that was started anew", func() bool {
		_, err := sub.NextMsg(100 * time.Millisecond)
		if err != nil { // the subscription may have reached the leader only after the last event
			lost.call("PUT", "/v1/nodes/n0/maintenance", nil)
			lost.call("DELETE", "/v1/nodes/n0/maintenance", nil)
		}
		return err == nil
	})
}

// A certificate that the others would refuse is not taken, the log says why, and the previous one stays in use.
func TestACertificateThatIsNoGoodIsNotTaken(t *testing.T) {
	t.Parallel()
	ca, other := newAuthority(t), newAuthority(t)
	s := newSite(t, append([]string{"--cluster-key-file", newKey(t), "--gossip-listen", "127.0.0.1:0", "--raft-listen", fmt.Sprintf("127.0.0.1:%d", freePort(t, "tcp")), "--remote-listen", "127.0.0.1:0"}, ca.flags("c1", "127.0.0.1")...)...)
	good, err := os.ReadFile(filepath.Join(ca.dir, "c1.pem"))
	if err != nil {
		t.Fatal(err)
	}
	for name, why := range map[string]string{"ca": "is not signed by --tls-ca", "address": "is not for 127.0.0.1"} {
		by, ip := ca, "127.0.0.9"
		if name == "ca" {
			by, ip = other, "127.0.0.1"
		}
		by.flags("bad", ip)
		for _, kind := range []string{".pem", ".key"} {
			b, err := os.ReadFile(filepath.Join(by.dir, "bad"+kind))
			if err == nil {
				err = os.WriteFile(filepath.Join(ca.dir, "c1"+kind), b, 0o600)
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		testwait.Until(t, "the log to say what is wrong with it", func() bool { return strings.Contains(s.p.out.String(), why) })
		c, err := tls.Dial("tcp", s.flag("--raft-listen"), &tls.Config{InsecureSkipVerify: true})
		if err != nil {
			t.Fatal(err)
		}
		if shown := c.ConnectionState().PeerCertificates[0]; !shown.Equal(parsedPEM(t, good)) {
			t.Errorf("%s: it shows %v", name, shown.Subject)
		}
		_ = c.Close()
		found, _ := s.examined(s.args...)
		want(t, found, map[string]string{"files: tls_cert": "warn shows one valid until"})
		if f := found["files: tls_cert"]; !strings.Contains(f.Found, "c1.pem holds another one") {
			t.Errorf("doctor: %+v", f)
		}
	}
}

func parsedPEM(t *testing.T, text []byte) *x509.Certificate {
	t.Helper()
	block, _ := pem.Decode(text)
	c, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		t.Fatal(err)
	}
	return c
}
