// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"ferrite/internal/diskimage"
)

// yard is a site where machines boot agents: BMCs, agents, an image, and one address in front of all conductors, which a boot needs to
// outlive a conductor.
type yard struct {
	*ensemble
	farm  *farm
	boots []string             // where each conductor serves machines that boot
	away  atomic.Pointer[site] // a conductor that the balancer skips, because it does not answer
	image string               // URL
	sum   string
}

// newYard starts three conductors and so many machines.
func newYard(t *testing.T, bin string, env func(*site) []string, machines int, simFlags ...string) *yard {
	t.Helper()
	y := preparedYard(t, bin, func(*site) []string { return nil })
	front := httptest.NewServer(http.HandlerFunc(y.passOn))
	t.Cleanup(front.Close)
	for _, s := range y.all {
		s.args = append(s.args, "--boot-url", front.URL, "--agent-api-url", front.URL)
		s.env = env(s) // it comes last, because it may add flags that replace these
	}
	y.startAll()
	y.farm = newFarm(t, machines, append([]string{"--agents", "--boot-url", front.URL, "--agent-speed", "50", "--agent-step", "200ms"}, simFlags...)...)
	return y
}

// preparedYard has the image and the conductors' settings, but neither machines nor a common address. Its conductors do not run yet.
func preparedYard(t *testing.T, bin string, env func(*site) []string) *yard {
	t.Helper()
	y := &yard{ensemble: prepared(t, 3, "--sync-power-state-interval", "5s")}
	disk := diskimage.Sample([]byte(strings.Repeat("a system ", 5000)))
	images := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(disk) }))
	t.Cleanup(images.Close)
	sum := sha256.Sum256(disk)
	y.image, y.sum = images.URL+"/disk.raw", hex.EncodeToString(sum[:])
	for _, s := range y.all {
		boot := fmt.Sprintf("127.0.0.1:%d", freePort(t, "tcp"))
		y.boots = append(y.boots, "http://"+boot)
		s.args = append(s.args, "--boot-listen", boot, "--deploy-kernel", y.image, "--deploy-ramdisk", y.image)
		s.bin, s.env = bin, env(s)
	}
	return y
}

// passOn proxies a request like a load balancer: it tries another conductor if the connection is refused, and never sends twice.
func (y *yard) passOn(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return // it has hung up
	}
	for _, i := range rand.Perm(len(y.all)) {
		if y.all[i] == y.away.Load() {
			continue
		}
		to := y.all[i].api
		if strings.HasPrefix(r.URL.Path, "/boot/") || strings.HasPrefix(r.URL.Path, "/media/") || strings.HasPrefix(r.URL.Path, "/images/") {
			to = y.boots[i]
		}
		q, err := http.NewRequestWithContext(r.Context(), r.Method, to+r.URL.RequestURI(), bytes.NewReader(body))
		if err != nil {
			break
		}
		q.Header = r.Header.Clone()
		a, err := y.http.Do(q)
		if unsent(err) {
			continue
		}
		if err != nil {
			break
		}
		defer a.Body.Close()
		maps.Copy(w.Header(), a.Header)
		w.WriteHeader(a.StatusCode)
		_, _ = io.Copy(w, a.Body)
		return
	}
	w.WriteHeader(http.StatusBadGateway)
}

// instruction is a command that a machine's agent received.
type instruction struct {
	Name, Interface, Step, Run, Status, Error string
	Boot                                      int
	Time                                      time.Time
}

// ledger is the state of a machine's agent, and the commands that its agents received since the simulator started.
type ledger struct {
	State, Note string
	Commands    []instruction
}

func (y *yard) ledger(machine int) (l ledger) {
	y.t.Helper()
	r, err := http.Get(fmt.Sprintf("http://%s/bmcs/%d/agent", y.farm.control, machine))
	if err != nil {
		y.t.Fatal(err)
	}
	defer r.Body.Close()
	if err := json.NewDecoder(r.Body).Decode(&l); err != nil {
		y.t.Fatal(err)
	}
	return l
}

// steps returns the names of the steps among the commands, and the marks of those that were started more than once.
func steps(all []instruction) (names, twice []string) {
	runs := map[string]bool{}
	for _, c := range all {
		if !strings.Contains(c.Name, ".execute_") {
			continue
		}
		names = append(names, c.Step)
		if runs[c.Run] {
			twice = append(twice, fmt.Sprintf("%s.%s (%s)", c.Interface, c.Step, c.Run))
		}
		runs[c.Run] = true
	}
	return names, twice
}
