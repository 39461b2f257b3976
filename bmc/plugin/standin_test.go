// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"ferrite/bmc"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

const password = "hunter2-of-the-pdu"

// TestMain is the driver program if it is started under the name "pdu".
func TestMain(m *testing.M) {
	dir, name := filepath.Split(os.Args[0])
	if name != "pdu" {
		os.Exit(m.Run())
	}
	for input := json.NewDecoder(os.Stdin); ; {
		var q map[string]any
		if input.Decode(&q) != nil {
			return
		}
		go func() {
			a := folder(dir).serve(q)
			a["id"] = q["id"]
			json.NewEncoder(os.Stdout).Encode(a)
		}()
	}
}

// folder holds the state of the stand-in's machine, a file for each value.
type folder string

func (f folder) get(key string) string {
	b, _ := os.ReadFile(filepath.Join(string(f), key))
	return string(b)
}

func (f folder) put(key string, value any) {
	os.WriteFile(filepath.Join(string(f), key), fmt.Append(nil, value), 0o600)
}

// serve answers a call. The name of the machine, or a file for it, chooses a fault.
func (f folder) serve(q map[string]any) map[string]any {
	if q["call"] == "hello" {
		return map[string]any{"version": json.Number(f.get("version")), "parallel": json.Number(f.get("parallel"))}
	}
	if failure := f.get("error"); failure != "" {
		f.put("errors", f.get("errors")+"x")
		return map[string]any{"error": failure, "maybe_login": true, "message": fmt.Sprint("not with ", q["password"], os.Environ(), os.Args)}
	}
	switch system := q["system"].(string); cmp.Or(f.get("outlet "+system), system) {
	case "slow":
		time.Sleep(5 * time.Millisecond)
	case "mistyped":
		return map[string]any{"state": 1}
	case "dies":
		fmt.Fprintln(os.Stderr, "last words:", q["password"])
		os.Exit(3)
	case "rubbish":
		fmt.Println("trying", q["password"])
	case "endless":
		fmt.Print(strings.Repeat("x", 2*maxLine))
	case "stranger":
		fmt.Println(`{"id": 999}`)
	case "vague":
		return map[string]any{"state": "maybe"}
	case "pauses":
		f.put("pid", os.Getpid())
		testwait.Poll(time.Minute, func() bool { return f.get("go on") != "" })
	}

	if deadline, isCommand := q["deadline"].(float64); isCommand {
		var now unix.Timespec
		unix.ClockGettime(sharedClock, &now)
		if time.Duration(now.Nano()).Seconds() >= deadline {
			return map[string]any{"error": "expired"}
		}
		f.put("commands", f.get("commands")+"x")
	}
	a := map[string]any{}
	for _, key := range []string{"state", "device"} {
		if q[key] != nil {
			f.put(key, q[key])
		}
		a[key] = f.get(key)
	}
	return a
}

// rig is the driver with the stand-in as its program.
type rig struct {
	driver
	folder
}

func newRig(t *testing.T, change ...func(rig)) rig {
	dir := t.TempDir()
	self, err := os.Executable()
	require.NoError(t, err)
	require.NoError(t, os.Symlink(self, filepath.Join(dir, "pdu")))
	log, err := os.Create(filepath.Join(dir, "log"))
	require.NoError(t, err)

	r := rig{driver{"pdu": newProgram(dir, "pdu")}, folder(dir)}
	r.driver["pdu"].firstPause = time.Millisecond
	r.put("version", 1)
	r.put("state", "off")
	for _, apply := range change {
		apply(r)
	}

	var running sync.WaitGroup
	t.Cleanup(func() {
		running.Wait()
		log.Close()
	})
	require.NoError(t, r.start(bmc.Host{
		Logger: slog.New(slog.NewTextHandler(log, nil)),
		Go:     func(_ string, run func(context.Context) error) { running.Go(func() { run(t.Context()) }) },
	}))
	testwait.Until(t, "the greeting", func() bool { return r.get("log") != "" })
	return r
}

func outlet(system string) *node.Node {
	info := map[string]any{keyAddress: "127.0.0.1", keySystem: system, keyPassword: password}
	return &node.Node{Driver: "pdu", DriverInfo: info}
}

type sink chan error

func (s sink) PowerPolled(_ node.PowerState, err error) { s <- err }

func (r rig) poll(t *testing.T, system string) (failure *bmc.Error) {
	h, err := r.Prepare(outlet(system))
	require.NoError(t, err)
	defer h.Close()
	s := make(sink, 1)
	h.Poll(s)
	if err := <-s; err != nil {
		require.ErrorAs(t, err, &failure)
	}
	return failure
}

// halt stops the stand-in in a call for the machine "pauses".
func (r rig) halt(t *testing.T) (resume func()) {
	var pid int
	testwait.Until(t, "the call", func() bool {
		fmt.Sscan(r.get("pid"), &pid)
		return pid > 0
	})
	require.NoError(t, syscall.Kill(pid, syscall.SIGSTOP))
	return func() {
		r.put("go on", true)
		require.NoError(t, syscall.Kill(pid, syscall.SIGCONT))
	}
}
