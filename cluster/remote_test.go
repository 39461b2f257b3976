// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/netfault"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

// ranApart runs the test in a process of its own under the race detector, and reports whether it has. Each start of protoactor's remote
// sets gRPC's logger, which the remotes of earlier tests have read. A conductor starts only one.
func ranApart(t *testing.T) bool {
	t.Helper()
	const variable = "FERRITE_TEST_APART"
	if !slow.UnderDetector || os.Getenv(variable) != "" {
		return false
	}
	self, err := os.Executable()
	require.NoError(t, err)
	child := exec.CommandContext(t.Context(), self, "-test.run", "^"+t.Name()+"$", "-test.v")
	child.Env = append(os.Environ(), variable+"=1")
	out, err := child.CombinedOutput()
	require.NoError(t, err, "%s", out)
	require.Contains(t, string(out), "--- PASS: "+t.Name())
	return true
}

// serving returns a router on the transport once its server has greeted a connection. That server has then read gRPC's logger, and does
// not read it again before the first call, so the next remote may start.
func serving(t *testing.T, tr Transport) *Router {
	t.Helper()
	r := NewRouter(tr, echo)
	t.Cleanup(func() { _ = r.Close() })
	c, err := net.Dial("tcp", tr.Addr())
	require.NoError(t, err)
	t.Cleanup(func() { // The server reads the logger when it hangs up. Only bytes tell the detector that all remotes have started by then.
		_, _ = c.Write(make([]byte, 100))
		_, _ = io.Copy(io.Discard, c)
		_ = c.Close()
	})
	_, err = c.Read(make([]byte, 1))
	require.NoError(t, err)
	return r
}

// The same over protoactor's remote; one of the two is started before the other is known.
func TestRemote(t *testing.T) {
	if ranApart(t) {
		return
	}
	var rs []*Router
	for range 2 {
		tr, err := Remote(nil, "127.0.0.1:0", nil)
		if err != nil {
			t.Fatal(err)
		}
		rs = append(rs, serving(t, tr))
	}
	callsFindTheirAnswers(t, rs[0], rs[1].t.Addr())
	callsFindTheirAnswers(t, rs[1], rs[0].t.Addr())
}

func TestATakenRemotePortIsNamed(t *testing.T) {
	if ranApart(t) {
		return
	}
	tr, err := Remote(nil, "127.0.0.1:0", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer tr.Close()
	if _, err := Remote(nil, tr.Addr(), nil); err == nil {
		t.Error("a second one listens at the same place")
	}
	if _, err := Remote(nil, "here", nil); err == nil {
		t.Error("\"here\" is no address")
	}
}

// A call through a cut cable has no answer; once it is mended, one of the next has, over the same remotes.
func TestRemoteACable(t *testing.T) {
	if ranApart(t) {
		return
	}
	hosts := []string{"127.79.1.1", "127.79.1.2"}
	var rs []*Router
	var cables []*netfault.Switch
	for _, h := range hosts {
		s := netfault.New(h)
		t.Cleanup(s.Close)
		tr, err := Remote(s, h+":0", nil)
		if err != nil {
			t.Fatal(err)
		}
		rs, cables = append(rs, serving(t, tr)), append(cables, s)
	}
	set := func(ways ...netfault.Way) {
		for _, s := range cables {
			s.Set(ways...)
		}
	}
	ask := func(patience time.Duration) error {
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		defer cancel()
		_, err := rs[0].Call(ctx, rs[1].t.Addr(), []byte("call"))
		return err
	}
	callsFindTheirAnswers(t, rs[0], rs[1].t.Addr())
	callsFindTheirAnswers(t, rs[1], rs[0].t.Addr())
	for _, way := range []netfault.Way{{From: hosts[0], To: hosts[1]}, {From: hosts[1], To: hosts[0]}} {
		set(way)
		if err := ask(200 * time.Millisecond); !errors.Is(err, ErrLost) {
			t.Errorf("from %s nothing comes, but a call ends with %v", way, err)
		}
		set()
		testwait.Until(t, fmt.Sprint("an answer again from ", way), func() bool { return ask(5*time.Second) == nil })
	}
}

// Many large calls at once, and one as large as any may be, find their answers, which are as large; so do small ones beside them.
func TestLargeCallsFindTheirAnswers(t *testing.T) {
	slow.Costly(t)
	if ranApart(t) {
		return
	}
	var rs []*Router
	for range 2 {
		tr, err := Remote(nil, "127.0.0.1:0", nil)
		if err != nil {
			t.Fatal(err)
		}
		rs = append(rs, serving(t, tr))
	}
	to := rs[1].t.Addr()
	callsFindTheirAnswers(t, rs[0], to)
	callsFindTheirAnswers(t, rs[1], rs[0].t.Addr())
	var wg sync.WaitGroup
	ask := func(size int) {
		wg.Go(func() {
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
			defer cancel()
			if got, err := rs[0].Call(ctx, to, make([]byte, size)); err != nil || len(got) != size {
				t.Errorf("a call of %d bytes is answered with %d bytes, %v", size, len(got), err)
			}
		})
	}
	ask(slow.Size(MostBody, 2*bulk)) // under the detector, a busy machine does not reach bulkRate
	for range slow.Size(16, 2) {
		ask(slow.Size(900<<10, bulk))
		ask(10)
	}
	wg.Wait()
	if _, err := rs[0].Call(t.Context(), to, make([]byte, MostBody+1)); !errors.Is(err, ErrTooLarge) {
		t.Errorf("a larger one ends with %v", err)
	}
}
