// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"math"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"ferrite/internal/host/launch"
	"ferrite/internal/host/launch/launchtest"
	"ferrite/internal/testkit/testwait"
)

// binary is the ferrite under test: FERRITE_BIN, or one built here.
var binary string

// builds is the folder of what is built here.
var builds string

// shortTests are those of go test -short: one with real conductors, and the checks of the source for what is stored.
const shortTests = "^Test(Smoke|StoredThingsOfTheSourceAreListed|StoredSettingsComeFromTheTable|StoredInternalKeysDeclareTheirLife)$"

func TestMain(m *testing.M) {
	if err := flag.Set("test.parallel", "5"); err != nil { // they mostly wait
		panic(err)
	}
	if flag.Parse(); testing.Short() && flag.Lookup("test.run").Value.String() == "" { // the others need outside programs, or minutes
		if err := flag.Set("test.run", shortTests); err != nil {
			panic(err)
		}
	}
	if err := os.Setenv("FERRITE_CONFIG", ""); err != nil { // ignore a conductor that is installed on this machine
		panic(err)
	}
	code := func() int {
		dir, err := os.MkdirTemp("", "ferrite-test")
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			return 1
		}
		defer os.RemoveAll(dir)
		builds = dir
		if binary = os.Getenv("FERRITE_BIN"); binary != "" {
			return m.Run()
		}
		binary = filepath.Join(dir, "ferrite")
		if out, err := exec.Command("go", "build", "-o", binary, "ferrite/cmd/ferrite").CombinedOutput(); err != nil {
			fmt.Fprintf(os.Stderr, "building ferrite: %v\n%s", err, out)
			return 1
		}
		return m.Run()
	}()
	os.Exit(code)
}

// patience is how long a test waits for something that must happen; it is not a timing assertion.
const patience = 60 * time.Second

// freePort finds a port of the given network that is free and no other test was given.
func freePort(t *testing.T, network string) int {
	t.Helper()
	host := "127.0.0.1"
	if network == "udp" {
		host = "0.0.0.0" // simulated BMCs share a port
	}
	port, err := launch.Port(host)
	require.NoError(t, err)
	return port
}

// process is a running ferrite.
type process struct {
	*launch.Process
	t    *testing.T
	cmd  *exec.Cmd
	out  fmt.Stringer
	done <-chan struct{}
}

// run starts ferrite with these arguments; it is killed at the end of the test.
func run(t *testing.T, args ...string) *process {
	t.Helper()
	return runAs(t, binary, nil, args...)
}

// runAs starts another build of ferrite, with more environment.
func runAs(t *testing.T, binary string, env []string, args ...string) *process {
	t.Helper()
	return runOn(t, nil, binary, env, args...)
}

// runOn is runAs on a terminal, nil = none.
func runOn(t *testing.T, line *os.File, binary string, env []string, args ...string) *process {
	t.Helper()
	cmd := exec.Command(binary, args...)
	cmd.Env = append(os.Environ(), env...)
	if line != nil {
		cmd.Stdin, cmd.Stdout, cmd.Stderr = line, line, line
	}
	p := launchtest.Start(t, "ferrite "+strings.Join(args, " "), cmd, math.MaxInt)
	return &process{Process: p, t: t, cmd: cmd, out: p, done: p.Done}
}

func (p *process) signal(s os.Signal) { p.Signal(s) }

func (p *process) kill() { p.Kill() }

// await repeats a check until it returns nil, and fails at once if the process has ended.
func (p *process) await(check func() error) {
	p.t.Helper()
	require.NoError(p.t, launch.Await(context.Background(), longPatience, check, p.Process))
}

// awaitURL waits until a URL of the process answers with 200.
func (p *process) awaitURL(url string) {
	p.t.Helper()
	client := &http.Client{Timeout: 15 * time.Second}
	p.await(func() error { return launchtest.Get(client, url, nil) })
}

// halt stops the process and returns when none of its threads runs any more: each is stopped, or in the kernel and will stop on its way back.
func (p *process) halt() {
	p.t.Helper()
	p.signal(syscall.SIGSTOP)
	testwait.Until(p.t, "the process stands still", func() bool {
		tasks, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", p.cmd.Process.Pid))
		for _, task := range tasks {
			b, _ := os.ReadFile(task)
			_, state, _ := strings.Cut(string(b), ") ")
			if state != "" && state[0] != 'T' && state[0] != 'D' {
				return false
			}
		}
		return len(tasks) > 0
	})
}

// exit waits for the process and returns its exit code.
func (p *process) exit() int {
	p.t.Helper()
	select {
	case <-p.done:
	case <-time.After(patience):
		p.t.Fatalf("the process did not end:\n%s", p.out)
	}
	return p.cmd.ProcessState.ExitCode()
}

// site is one conductor with its folder and ports; it can be started again.
type site struct {
	t    *testing.T
	dir  string
	api  string
	nats string
	args []string
	bin  string        // build of ferrite; "" = the one under test
	env  []string      // more environment of it
	in   []string      // command that runs it somewhere else
	born func(pid int) // called for each new process; may be nil
	p    *process
}

func newSite(t *testing.T, args ...string) *site {
	t.Helper()
	s := &site{t: t, dir: t.TempDir(), args: args}
	s.api = fmt.Sprintf("http://127.0.0.1:%d", freePort(t, "tcp"))
	s.nats = fmt.Sprintf("127.0.0.1:%d", freePort(t, "tcp"))
	s.start()
	return s
}

func (s *site) start() {
	s.t.Helper()
	s.launch()
	s.p.awaitURL(s.api + "/readyz")
}

// launch starts the process and waits for nothing.
func (s *site) launch() {
	s.t.Helper()
	args := append([]string{"serve", "--name", "c1", "--data-dir", s.dir, "--api-listen", strings.TrimPrefix(s.api, "http://"), "--notification-level", "info"}, s.args...)
	if !slices.Contains(args, "--nats-url") {
		args = append(args, "--nats-listen", s.nats)
	}
	bin := cmp.Or(s.bin, binary)
	if len(s.in) > 0 {
		bin, args = s.in[0], slices.Concat(s.in[1:], []string{bin}, args)
	}
	s.p = runAs(s.t, bin, s.env, args...)
	if s.born != nil {
		s.born(s.p.cmd.Process.Pid)
	}
}

// call makes one API request at 1.90 and decodes the answer.
func (s *site) call(method, path string, body any) (int, map[string]any) {
	s.t.Helper()
	code, doc, err := s.try(method, path, body)
	if err != nil {
		s.t.Fatalf("%s %s: %v", method, path, err)
	}
	return code, doc
}

func (s *site) try(method, path string, body any) (int, map[string]any, error) {
	var in io.Reader
	if body != nil {
		b, err := json.Marshal(body)
		if err != nil {
			return 0, nil, err
		}
		in = bytes.NewReader(b)
	}
	q, err := http.NewRequest(method, s.api+path, in)
	if err != nil {
		return 0, nil, err
	}
	q.Header.Set("X-OpenStack-Ironic-API-Version", "1.89")
	q.Header.Set("Content-Type", "application/json")
	r, err := http.DefaultClient.Do(q)
	if err != nil {
		return 0, nil, err
	}
	defer r.Body.Close()
	doc := map[string]any{}
	b, err := io.ReadAll(r.Body)
	if len(b) > 0 && err == nil {
		_ = json.Unmarshal(b, &doc)
	}
	return r.StatusCode, doc, err
}

func (s *site) node(ident string) map[string]any {
	s.t.Helper()
	code, doc := s.call("GET", "/v1/nodes/"+ident, nil)
	if code != http.StatusOK {
		s.t.Fatalf("GET node %s: %d %v", ident, code, doc)
	}
	return doc
}

// await polls a node until its fields have these values.
func (s *site) await(ident string, want map[string]any) map[string]any {
	s.t.Helper()
	var last map[string]any
	testwait.Until(s.t, fmt.Sprintf("node %s with %v", ident, want), func() bool {
		last = s.node(ident)
		for k, v := range want {
			if last[k] != v {
				return false
			}
		}
		return true
	})
	return last
}

// heard collects the notifications of a NATS subscriber.
type heard struct {
	mu  sync.Mutex // guards all
	all []*nats.Msg
}

func (s *site) listen() *heard {
	s.t.Helper()
	nc, err := nats.Connect("nats://" + s.nats)
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(nc.Close)
	h := &heard{}
	sub, err := nc.Subscribe("ironic_versioned_notifications.>", func(m *nats.Msg) {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.all = append(h.all, m)
	})
	if err == nil {
		err = sub.SetPendingLimits(-1, -1) // a slow test must not drop notifications
	}
	if err != nil {
		s.t.Fatal(err)
	}
	if err := nc.Flush(); err != nil {
		s.t.Fatal(err)
	}
	return h
}

// events are the event types received for a node, in order, without "baremetal.". A duplicate, as may follow a restart, counts
// once (N2).
func (h *heard) events(uuid string) []string {
	h.mu.Lock()
	defer h.mu.Unlock()
	var out []string
	seen := map[string]bool{}
	for _, m := range h.all {
		if m.Header.Get("Ironic-Node") == uuid && !seen[m.Header.Get("Ferrite-Rev")] {
			seen[m.Header.Get("Ferrite-Rev")] = true
			_, e, _ := strings.Cut(m.Subject, "baremetal.")
			out = append(out, e)
		}
	}
	return out
}

// farm is a simulated fleet of BMCs in a process of its own.
type farm struct {
	t       *testing.T
	p       *process
	port    int
	control string
}

func newFarm(t *testing.T, bmcs int, args ...string) *farm {
	t.Helper()
	f := &farm{t: t, port: freePort(t, "udp"), control: fmt.Sprintf("127.0.0.1:%d", freePort(t, "tcp"))}
	f.p = run(t, append([]string{"sim", "--bmcs", fmt.Sprint(bmcs), "--listen", fmt.Sprintf("0.0.0.0:%d", f.port), "--address-base", "127.1.0.1", "--control", f.control}, args...)...)
	f.p.awaitURL("http://" + f.control + "/bmcs/0")
	return f
}

func (f *farm) address(i int) string { return fmt.Sprintf("127.1.%d.%d", (1+i)/256, (1+i)%256) }

func (f *farm) driverInfo(i int) map[string]any {
	return map[string]any{"ipmi_address": f.address(i), "ipmi_port": f.port, "ipmi_username": "admin", "ipmi_password": "password"}
}

func (f *farm) get(i int) map[string]any {
	f.t.Helper()
	r, err := http.Get(fmt.Sprintf("http://%s/bmcs/%d", f.control, i))
	if err != nil {
		f.t.Fatal(err)
	}
	defer r.Body.Close()
	doc := map[string]any{}
	if err := json.NewDecoder(r.Body).Decode(&doc); err != nil {
		f.t.Fatal(err)
	}
	return doc
}

func (f *farm) put(i int, change map[string]any) {
	f.t.Helper()
	b, _ := json.Marshal(change)
	q, _ := http.NewRequest("PUT", fmt.Sprintf("http://%s/bmcs/%d", f.control, i), bytes.NewReader(b))
	r, err := http.DefaultClient.Do(q)
	if err != nil {
		f.t.Fatal(err)
	}
	defer r.Body.Close()
	if r.StatusCode != http.StatusOK {
		f.t.Fatalf("PUT bmc %d %v: %s", i, change, r.Status)
	}
}

// commands are the names of the mutating chassis commands that a BMC has executed, in order.
func (f *farm) commands(i int) []string {
	var out []string
	list, _ := f.get(i)["commands"].([]any)
	for _, c := range list {
		if name, _ := c.(map[string]any)["name"].(string); strings.HasPrefix(name, "chassis control") {
			out = append(out, strings.TrimPrefix(name, "chassis control: "))
		}
	}
	return out
}

// wrapper writes a shell script and returns its path. No process is started meanwhile: a child that inherited the open file would make
// the script fail with "text file busy".
func wrapper(t *testing.T, command string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "ferrite-wrapper")
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	if err := os.WriteFile(path, []byte("#!/bin/sh\n"+command+"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	return path
}
