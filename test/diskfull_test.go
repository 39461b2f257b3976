// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"ferrite/internal/testkit/testwait"
)

// smallDisk makes a site whose data folder is on a small disk of its own, in memory.
func smallDisk(t *testing.T, size string, args ...string) *site {
	t.Helper()
	s := ownDisk(t, "mount -t tmpfs -o size="+size+" none", args...)
	s.start()
	return s
}

// ownDisk makes a site whose data folder is on what a command mounts there, seen by that process alone.
func ownDisk(t *testing.T, mount string, args ...string) *site {
	t.Helper()
	if out, err := exec.Command("unshare", "-m", "true").CombinedOutput(); err != nil {
		t.Skipf("SKIPPED: a mount namespace of its own needs root: %v %s", err, out)
	}
	s := &site{
		t: t, dir: t.TempDir(), args: args,
		api: fmt.Sprintf("http://127.0.0.1:%d", freePort(t, "tcp")), nats: fmt.Sprintf("127.0.0.1:%d", freePort(t, "tcp")),
	}
	s.bin = wrapper(t, fmt.Sprintf(`exec unshare -m sh -c '%s %s && exec "$0" "$@"' %s "$@"`, mount, s.dir, binary))
	return s
}

// inside is a path as the process sees it.
func (p *process) inside(path string) string {
	return fmt.Sprintf("/proc/%d/root%s", p.cmd.Process.Pid, path)
}

// fill fills the disk until only leave bytes are free.
func fill(t *testing.T, dir string, leave uint64) string {
	t.Helper()
	var st syscall.Statfs_t
	if err := syscall.Statfs(dir, &st); err != nil {
		t.Fatal(err)
	}
	free := st.Bavail * uint64(st.Bsize)
	f, err := os.Create(filepath.Join(dir, "filler"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	chunk := make([]byte, 1<<20)
	for left := int64(free - leave); left > 0; left -= int64(len(chunk)) {
		_, err := f.Write(chunk[:min(int64(len(chunk)), left)])
		if leave == 0 && errors.Is(err, syscall.ENOSPC) { // the conductor has taken the last bytes meanwhile
			break
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return f.Name()
}

// TestFullDisk fills the disk: changes are refused with the reason, reads and single power commands continue, and when there is room
// again everything resumes by itself.
func TestFullDisk(t *testing.T) { // R4
	t.Parallel()
	f := newFarm(t, 1)
	s := smallDisk(t, "400m", "--sync-power-state-interval", "1s", "--ipmi-min-command-interval", "0")
	s.enroll("n1", f.driverInfo(0))
	s.power("n1", "power on")
	s.await("n1", power("power on"))
	if s.metric("conductor_disk_free_bytes") == 0 || s.metric("conductor_disk_low") != 0 {
		t.Errorf("free %v, low %v", s.metric("conductor_disk_free_bytes"), s.metric("conductor_disk_low"))
	}
	filler := fill(t, s.p.inside(s.dir), 48<<20) // between the two marks
	body := map[string]any{"driver": "fake-hardware"}
	testwait.Until(t, "changes to be refused", func() bool {
		code, doc := s.call("POST", "/v1/nodes", body)
		return code == http.StatusServiceUnavailable && strings.Contains(fmt.Sprint(doc), "the disk is nearly full")
	})
	s.power("n1", "power off")
	s.await("n1", power("power off"))
	before := f.get(0)["polls"].(float64)
	testwait.Until(t, "power readings to go on", func() bool { return f.get(0)["polls"].(float64) > before+3 })
	if s.metric("conductor_disk_low") != 1 {
		t.Error("conductor_disk_low is 0")
	}
	if err := os.Remove(filler); err != nil {
		t.Fatal(err)
	}
	testwait.Until(t, "changes to be taken again", func() bool { code, _ := s.call("POST", "/v1/nodes", body); return code == http.StatusCreated })
	if got := fmt.Sprint(f.commands(0)); got != "[power on power off]" {
		t.Errorf("commands %s", got)
	}
}

// TestAStartWithoutRoom kills a conductor whose disk is below the watermark and starts it again: readers are answered, its machines
// are polled, changes are refused with the reason, and the next start has room.
func TestAStartWithoutRoom(t *testing.T) { // R4
	t.Parallel()
	f := newFarm(t, 1)
	s := newSite(t, "--sync-power-state-interval", "1s", "--ipmi-min-command-interval", "0")
	s.enroll("n1", f.driverInfo(0))
	s.power("n1", "power on")
	s.await("n1", power("power on"))
	s.p.kill()
	args := s.args
	s.args = append(slices.Clone(args), "--disk-min-free-mb", "999999999")
	s.launch()
	testwait.Until(t, "a reader to be answered", func() bool {
		code, doc, err := s.try("GET", "/v1/nodes/n1", nil)
		return err == nil && code == http.StatusOK && doc["power_state"] == "power on"
	})
	if code, doc := s.call("PUT", "/v1/nodes/n1/maintenance", map[string]any{"reason": "a test"}); code != http.StatusServiceUnavailable || !strings.Contains(fmt.Sprint(doc), "the disk is nearly full") {
		t.Errorf("a change without room: %d %v", code, doc)
	}
	before := f.get(0)["polls"].(float64)
	testwait.Until(t, "power readings to go on", func() bool { return f.get(0)["polls"].(float64) > before+3 })
	if out := s.p.out.String(); !strings.Contains(out, "answers readers and takes only power commands until there is room") {
		t.Errorf("it said\n%s", out)
	}
	s.p.signal(syscall.SIGTERM)
	if code := s.p.exit(); code != 0 {
		t.Errorf("SIGTERM ended it with %d:\n%s", code, s.p.out)
	}
	s.args = args
	s.start()
	s.power("n1", "power off")
	s.await("n1", power("power off"))
	if got := fmt.Sprint(f.commands(0)); got != "[power on power off]" {
		t.Errorf("commands %s", got)
	}
}

// TestAResultWaitsForRoom fills the disk while an operation is under way: its result is kept until there is room (S13).
func TestAResultWaitsForRoom(t *testing.T) {
	t.Parallel()
	f := newFarm(t, 1)
	s := smallDisk(t, "400m", "--ipmi-min-command-interval", "0")
	s.enroll("n1", f.driverInfo(0))
	f.put(0, map[string]any{"lose_replies": true})
	s.power("n1", "power on")
	testwait.Until(t, "the command", func() bool { return len(f.commands(0)) > 0 })
	filler := fill(t, s.p.inside(s.dir), 32<<20)
	testwait.Until(t, "the disk to be low", func() bool { return s.metric("conductor_disk_low") == 1 })
	f.put(0, map[string]any{"lose_replies": false})
	testwait.Until(t, "the result to be refused", func() bool { return strings.Contains(s.p.out.String(), "an outcome could not be stored") })
	if got := s.node("n1")["target_power_state"]; got != "power on" {
		t.Errorf("target %v, wanted the operation to be open", got)
	}
	if err := os.Remove(filler); err != nil {
		t.Fatal(err)
	}
	s.await("n1", power("power on"))
}

// TestADiskWithoutAByte takes the last byte of a conductor's disk: it lives on, resumes by itself, and gives space back when asked.
func TestADiskWithoutAByte(t *testing.T) {
	t.Parallel()
	s := smallDisk(t, "400m")
	body := map[string]any{"driver": "fake-hardware", "extra": map[string]any{"text": strings.Repeat("x", 100<<10)}}
	created := func() bool { code, _ := s.call("POST", "/v1/nodes", body); return code == http.StatusCreated }
	compact := func() string {
		p := run(t, "compact", "--api", s.api)
		if code := p.exit(); code != 0 {
			t.Fatalf("ferrite compact ended with %d:\n%s", code, p.out)
		}
		return p.out.String()
	}
	testwait.Until(t, "a node", created)
	compact() // leaves no write under way
	filler := fill(t, s.p.inside(s.dir), 0)
	if created() {
		t.Error("a node was stored on a full disk")
	}
	testwait.Until(t, "it to say so", func() bool { return strings.Contains(s.p.out.String(), "takes no entries") })
	if err := os.Remove(filler); err != nil {
		t.Fatal(err)
	}
	testwait.Until(t, "changes to be taken again", created)
	if out := compact(); !strings.Contains(out, "gave back") {
		t.Errorf("ferrite compact said\n%s", out)
	}
}
