// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
	"ferrite/test/internal/rig"
)

// freezable mounts a disk that can be frozen, or skips the test.
func freezable(t *testing.T, dir string) *rig.Disk {
	t.Helper()
	d := rig.NewDisk(t, dir, "1G")
	if d == nil || !d.Loop {
		t.Skip("SKIPPED: freezing needs ext4 on a loop device in a mount namespace")
	}
	out, err := exec.Command("ip", "link", "set", "lo", "up").CombinedOutput()
	require.NoError(t, err, "%s", out)
	return d
}

// page fetches a page that needs no login. The conductor must answer promptly, whatever its disk does.
func (s *site) page(path string) (int, string) {
	s.t.Helper()
	r, err := (&http.Client{Timeout: 10 * time.Second}).Get(s.api + path)
	require.NoError(s.t, err)
	defer r.Body.Close()
	body, err := io.ReadAll(r.Body)
	require.NoError(s.t, err)
	return r.StatusCode, string(body)
}

// awaitHung waits until a conductor says that its disk hangs.
func (s *site) awaitHung() {
	s.t.Helper()
	testwait.Until(s.t, "the hung disk to be reported", func() bool {
		code, text := s.page("/readyz")
		return code == http.StatusServiceUnavailable && strings.Contains(text, "its disk hangs")
	})
	_, metrics := s.page("/metrics")
	assert.Contains(s.t, metrics, `conductor_disk_trouble{kind="hung"} 1`)
}

func setExtra(value any) []any {
	return []any{map[string]any{"op": "add", "path": "/extra/n", "value": value}}
}

func TestClusterGoesOnWhileTheLeadersDiskHangs(t *testing.T) { // S7
	t.Parallel()
	if inOwnNet(t) {
		return
	}
	e := prepared(t, 3)
	disks := map[*site]*rig.Disk{}
	for _, s := range e.all {
		disks[s] = freezable(t, s.dir)
	}
	e.startAll()
	const nodes = 24 // so that each conductor owns some
	for i := range nodes {
		e.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"driver": "fake-hardware", "name": fmt.Sprint("n", i)})
	}
	hung := e.leader()
	other := e.others(hung)[0]
	time.Sleep(time.Second) // a freeze in the middle of a write of the state may stop the whole process, which then reports nothing

	thaw := disks[hung].Freeze()
	defer thaw()
	began := time.Now()
	for i := range nodes {
		testwait.Until(t, "a change to be accepted", func() bool {
			code, _, _, err := e.do(other, "PATCH", fmt.Sprint("/v1/nodes/n", i), setExtra(i), nil)
			return err == nil && code == http.StatusOK
		})
	}
	t.Logf("every node has accepted a change %s after the freeze", time.Since(began).Round(100*time.Millisecond))
	if calm() {
		assert.Less(t, time.Since(began), 15*time.Second)
	}

	hung.awaitHung()
	code, _ := other.page("/readyz")
	assert.Equal(t, http.StatusOK, code)
	for s, advice := range map[*site]string{other: "Survives the loss of no further voter while", hung: "ask another conductor"} {
		members := run(t, "cluster", "members", "--api", s.api)
		members.exit()
		assert.Contains(t, members.out.String(), advice)
		assert.Contains(t, members.out.String(), hung.name()+" is out of service: its disk hangs: a write of the log has not returned")
		found, exit := s.examined()
		want(t, found, map[string]string{"conductor: disk and data": "fail " + hung.name() + " is out of service"})
		assert.Equal(t, 1, exit)
	}

	thaw()
	e.whole()
	for i := range nodes {
		assert.EqualValues(t, map[string]any{"n": float64(i)}, e.confirmed(hung, fmt.Sprint("n", i))["extra"])
	}
	assert.Equal(t, 1, strings.Count(hung.p.out.String(), "the disk hangs: this conductor"))
}

// watchdogOf gives a conductor systemd's watchdog, and counts how often it is fed.
func watchdogOf(s *site, limit time.Duration) *atomic.Int64 {
	s.t.Helper()
	socket := "@ferrite-watchdog-" + filepath.Base(filepath.Dir(s.dir))
	c, err := net.ListenPacket("unixgram", socket)
	require.NoError(s.t, err)
	s.t.Cleanup(func() { _ = c.Close() })
	s.env = append(s.env, "NOTIFY_SOCKET="+socket, fmt.Sprint("WATCHDOG_USEC=", limit.Microseconds()))
	var fed atomic.Int64
	go func() {
		for buf := make([]byte, 1024); ; {
			n, _, err := c.ReadFrom(buf)
			if err != nil {
				return
			}
			if strings.Contains(string(buf[:n]), "WATCHDOG=1") {
				fed.Add(1)
			}
		}
	}()
	return &fed
}

func TestALoneConductorWhoseDiskHangs(t *testing.T) {
	t.Parallel()
	if inOwnNet(t) {
		return
	}
	s := &site{t: t, dir: t.TempDir(), args: []string{"--disk-timeout", "2s"}}
	d := freezable(t, s.dir)
	s.api, s.nats = fmt.Sprint("http://127.0.0.1:", freePort(t, "tcp")), fmt.Sprint("127.0.0.1:", freePort(t, "tcp"))
	fed := watchdogOf(s, 4*time.Second)
	s.start()
	code, _ := s.call("POST", "/v1/nodes", map[string]any{"driver": "fake-hardware", "name": "n"})
	require.Equal(t, http.StatusCreated, code)
	freezeBetweenWrites := func() (thaw func()) {
		before := fed.Load()
		testwait.Until(t, "the watchdog's write", func() bool { return fed.Load() > before })
		time.Sleep(500 * time.Millisecond)
		return d.Freeze()
	}

	thaw := freezeBetweenWrites()
	defer thaw()
	s.awaitHung()
	before := fed.Load()
	code, doc := s.call("PATCH", "/v1/nodes/n", setExtra(1))
	assert.Equal(t, http.StatusServiceUnavailable, code)
	assert.Contains(t, fmt.Sprint(doc), "its disk hangs")
	s.node("n")
	testwait.Until(t, "the watchdog to be fed, because a restart would not help", func() bool { return fed.Load() > before })

	thaw()
	testwait.Until(t, "a change to be accepted", func() bool {
		code, _ := s.call("PATCH", "/v1/nodes/n", setExtra(2))
		return code == http.StatusOK
	})

	thaw = freezeBetweenWrites()
	defer thaw()
	s.p.signal(syscall.SIGTERM)
	testwait.Until(t, "the shutdown to give up", func() bool { return strings.Contains(s.p.out.String(), "left as after a crash") })
	thaw() // the kernel keeps a process until its writes have returned
	assert.Equal(t, 1, s.p.exit())
	s.start()
	assert.Equal(t, map[string]any{"n": 2.0}, s.node("n")["extra"])
}
