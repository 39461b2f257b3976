// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/creack/pty"
	"github.com/stretchr/testify/require"

	"ferrite/bmc/bmctest"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

// startOnLowPort avoids port 0, because ipmiconsole rejects ports above 32767.
func startOnLowPort(t *testing.T) *Fleet {
	cfg := Defaults()
	cfg.BMCs = 1
	cfg.Hurry = 0.001 // no repeats: both clients can show text twice when one crosses their acknowledgement
	for port := 9300; ; port++ {
		cfg.Listen = fmt.Sprintf("%s:%d", cfg.AddressBase, port)
		f, err := New(cfg)
		if err != nil && port < 9999 {
			continue
		}
		require.NoError(t, err)
		done := make(chan error)
		go func() { done <- f.Run(t.Context()) }()
		t.Cleanup(func() { require.NoError(t, <-done) })
		return f
	}
}

func TestSOLWithRealClients(t *testing.T) {
	slow.Test(t, "it needs ipmitool and ipmiconsole")
	t.Parallel()
	for name, client := range map[string]struct{ args, leave string }{
		"ipmitool":    {"-I lanplus -H %s -p %d -U admin -P password -C 17 -N 10 sol activate", "~."},
		"ipmiconsole": {"-h %s:%d -u admin -p password -I 3 --retransmission-timeout 5000", "&."},
	} {
		for _, kind := range []SOLFault{"", SOLSilent} {
			t.Run(name+" "+string(kind), func(t *testing.T) {
				t.Parallel()
				f := startOnLowPort(t)
				b := f.BMC(0)
				b.SetPower(true)
				require.NoError(t, b.SetSOLFault(kind))
				cmd := exec.CommandContext(t.Context(), name, strings.Fields(fmt.Sprintf(client.args, f.Addr(0).Addr(), f.Addr(0).Port()))...)
				tty, err := pty.Start(cmd)
				require.NoError(t, err, "apt-get install ipmitool freeipmi-tools")
				t.Cleanup(func() { _, _ = cmd.Wait(), tty.Close() })
				var screen bmctest.Screen
				go func() { _, _ = io.Copy(&screen, tty) }()
				screen.Await(t, "[SOL ")
				b.Print("ready")
				screen.Await(t, "ready")
				_, err = tty.WriteString("seq 300\r")
				require.NoError(t, err)
				var want []byte
				for i := range 300 {
					want = fmt.Appendf(want, "%d\r\n", i+1)
				}
				screen.Await(t, string(want)+"sim0:~# ")
				require.Equal(t, "seq 300\r", b.Serial().Typed)
				_, err = tty.WriteString(client.leave)
				require.NoError(t, err)
				testwait.Within(t, 40*time.Second, "the end of the session", func() bool { return b.Serial().Session == 0 })
			})
		}
	}
}

// activated returns a serial line that a session holds. Its timer is left to the test.
func activated(t *testing.T, fault SOLFault) (*serial, *session) {
	f := start(t, func(c *Config) { c.SOLFaults = map[SOLFault]float64{fault: 1} })
	f.Close()
	l, s := f.BMC(0).line(), &session{id: 1, active: true, last: time.Now()}
	l.b.sessions = append(l.b.sessions, s)
	l.deactivate(s)
	code, _ := l.activate(s, 0xc0, make([]byte, maxReplyData))
	require.Zero(t, code)
	return l, s
}

func TestSOLTimedFaults(t *testing.T) {
	for fault, stolen := range map[SOLFault]bool{SOLStolen: true, SOLReset: false, SOLHalfOpen: false} {
		l, s := activated(t, fault)
		l.expire(l.faultAt.Add(-time.Second))
		require.Same(t, s, l.holder, fault)
		l.expire(l.faultAt)
		require.NotSame(t, s, l.holder, fault)
		require.Equal(t, stolen, l.holder != nil, fault)
		require.Equal(t, fault == SOLReset, l.b.find(s.id) == nil, fault)
	}
}

func TestSOLGivesUp(t *testing.T) {
	for fault, kept := range map[SOLFault]int{SOLSilent: solBuffer, SOLSmall: 0} {
		l, _ := activated(t, fault)
		l.print(make([]byte, solBuffer+1))
		l.transmit(time.Now())
		require.EqualValues(t, solOverrun, l.outFlag)
		for range 8 {
			l.transmit(l.retryAt)
		}
		require.Len(t, l.out, kept, fault)
	}
}

func TestSOLControlAPI(t *testing.T) {
	api := start(t, nil).handler()
	for _, step := range [][2]string{
		{`{"stolen":true,"fault":"small"}`, `"stolen":true,"typed":"","fault":"small"`},
		{`{"reset":true}`, `"session":0`},
		{`{"fault":"loud"}`, "wanted one of [disabled "},
		{`{"power":"on"}`, "wanted one JSON object"},
	} {
		w := httptest.NewRecorder()
		api.ServeHTTP(w, httptest.NewRequest(http.MethodPut, "/bmcs/1/console", strings.NewReader(step[0])))
		require.Contains(t, w.Body.String(), step[1])
	}
}
