// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"ferrite/internal/testkit/testwait"
)

// text is what a conductor answers to a plain request.
func (e *ensemble) text(s *site, path string) (int, string) {
	e.t.Helper()
	r, err := e.http.Get(s.api + path)
	if err != nil {
		e.t.Fatalf("GET %s of %s: %v", path, s.name(), err)
	}
	defer r.Body.Close()
	b, err := io.ReadAll(r.Body)
	if err != nil {
		e.t.Fatal(err)
	}
	return r.StatusCode, string(b)
}

// opens waits until a conductor that was launched answers at all.
func (e *ensemble) opens(s *site) {
	e.t.Helper()
	testwait.Until(e.t, s.name()+" to answer", func() bool {
		code, _, _, err := e.do(s, "GET", "/healthz", nil, nil)
		return err == nil && code == http.StatusOK
	})
}

// waits checks that a conductor without its peers reports which ones it waits for.
func (e *ensemble) waits(s *site, whom string) {
	e.t.Helper()
	if code, text := e.text(s, "/readyz"); code != http.StatusServiceUnavailable || !strings.Contains(text, "waits for "+whom) {
		e.t.Errorf("readyz: %d %s, wanted 503, and that it waits for %s", code, text, whom)
	}
	if code, text := e.text(s, "/metrics"); code != http.StatusOK || !strings.Contains(text, `conductor_info{`) {
		e.t.Errorf("metrics: %d", code)
	}
	out, err := exec.Command(binary, "cluster", "members", "--api", s.api).CombinedOutput()
	if err == nil || !strings.Contains(string(out), "No quorum") || !strings.Contains(string(out), "starting") {
		e.t.Errorf("cluster members: %v\n%s", err, out)
	}
	testwait.Until(e.t, "a change to be refused by whom it waits for", func() bool { // the first seconds of a start are waited for
		code, doc, _, err := e.do(s, "POST", "/v1/nodes", map[string]any{"driver": "fake-hardware"}, nil)
		if err != nil || code != http.StatusServiceUnavailable {
			e.t.Fatalf("a change: %d %v %v, wanted 503", code, doc, err)
		}
		return strings.Contains(fmt.Sprint(doc), "waits for "+whom)
	})
	found, _ := s.examined(s.args...)
	if f := found["conductor: ready"]; f.Status != "fail" || !strings.Contains(f.Found, "waits for "+whom) || !strings.Contains(f.Do, "start the others") {
		e.t.Errorf("doctor: %+v", f)
	}
	for key, f := range found {
		if strings.HasPrefix(key, "ports: ") && f.Status != "ok" || strings.Contains(f.Do, "stop that") {
			e.t.Errorf("doctor: %s: %+v", key, f)
		}
	}
}

// TestAConductorWithoutTheOthersAnswers: the first host of a new cluster, and later the only one that is back after a power failure,
// say whom they wait for, and show what they have.
func TestAConductorWithoutTheOthersAnswers(t *testing.T) { // R4
	t.Parallel()
	e := prepared(t, 3)
	c1 := e.all[0]
	env, next := systemd(t)
	c1.env = []string{env, "WATCHDOG_USEC=4000000"}
	c1.launch()
	e.opens(c1)
	e.waits(c1, "2 more conductors")
	if said := next("READY=1"); !strings.Contains(said, "STATUS=waits for 2 more conductors") {
		t.Errorf("systemd is told %q", said)
	}
	next("WATCHDOG=1")
	e.startAll()
	next("READY=1\nSTATUS=API at")
	e.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"driver": "fake-hardware", "name": "n1"})
	testwait.Until(t, "c1 to have it", func() bool {
		code, _, _, err := e.do(c1, "GET", "/v1/nodes/n1", nil, nil)
		return err == nil && code == 200
	})

	e.all[1].p.kill()
	e.all[2].p.kill()
	testwait.Until(t, "c1 to say whom it misses", func() bool {
		code, text := e.text(c1, "/readyz")
		return code == http.StatusServiceUnavailable && strings.Contains(text, "no contact to the leader") && strings.Contains(text, "waits for c2 and c3")
	})
	c1.p.kill()
	c1.launch()
	e.opens(c1)
	testwait.Until(t, "its copy to be read", func() bool {
		code, doc, header, err := e.do(c1, "GET", "/v1/nodes/n1", nil, map[string]string{"Ferrite-Stale": "1"})
		return err == nil && code == http.StatusOK && doc["name"] == "n1" && header.Get("Ferrite-Stale") != ""
	})
	e.waits(c1, "c2 and c3")
	e.all[1].launch() // two of three will do
	e.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"driver": "fake-hardware", "name": "n2"})
	testwait.Until(t, "c1 to be ready", func() bool { code, _ := e.text(c1, "/readyz"); return code == http.StatusOK })
}

// TestWhatCannotWorkEndsBeforeTheClusterBegins: the others keep waiting, and begin with the member once it is fixed.
func TestWhatCannotWorkEndsBeforeTheClusterBegins(t *testing.T) {
	t.Parallel()
	e := prepared(t, 3)
	c1 := e.all[0]
	for _, s := range e.all[1:] {
		s.launch()
		e.opens(s)
	}
	empty := filepath.Join(t.TempDir(), "users")
	if err := os.WriteFile(empty, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	held, err := net.Listen("tcp", c1.nats)
	if err != nil {
		t.Fatal(err)
	}
	defer held.Close()
	traps, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer traps.Close()
	right := c1.args
	for what, x := range map[string]struct {
		args []string
		want string
	}{
		"a port that is taken":   {nil, "nats_listen " + c1.nats + ": "},
		"a users file of nobody": {[]string{"--auth-strategy", "http_basic", "--htpasswd-file", empty}, empty},
		"a port that two want":   {[]string{"--pprof-listen", strings.TrimPrefix(c1.api, "http://")}, "it is that of"},
		"a port for traps":       {[]string{"--ipmi-pet-listen", traps.LocalAddr().String()}, "ipmi.pet_listen " + traps.LocalAddr().String() + ": "},
	} {
		c1.args = slices.Concat(right, x.args)
		c1.launch()
		if code := c1.p.exit(); code == 0 || !strings.Contains(c1.p.out.String(), x.want) || strings.Contains(c1.p.out.String(), "gossip joined") {
			t.Errorf("%s: exit code %d:\n%s\nwanted one with %q, before the gossip", what, code, c1.p.out, x.want)
		}
	}
	for _, s := range e.all[1:] {
		e.waits(s, "1 more conductor:")
	}
	_ = held.Close()
	c1.args = right
	e.startAll()
	e.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"driver": "fake-hardware", "name": "n1"})
}
