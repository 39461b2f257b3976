// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

// A BMC that is read less often than its sessions live gets a session for each reading, and keeps none.
func TestRareReadingsKeepNoSession(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		f := fleet(t, nil)
		cfg := patient()
		cfg.SessionIdle = 50 * time.Millisecond
		e := started(t, cfg)
		h := prepare(t, e, at(f.Addr(0)))
		for i := range 3 {
			if err := pollOnce(t, h); err != nil {
				t.Fatal(err)
			}
			if i > 0 {
				testwait.Until(t, "the BMC has no session after a reading", func() bool { return f.BMC(0).Sessions() == 0 && e.Stats().Sessions == 0 })
			}
			time.Sleep(2 * cfg.KeptFor()) // so that the next reading is a rare one
		}
		if n := e.Stats().Handshakes; n != 3 {
			t.Errorf("%d handshakes for 3 rare readings", n)
		}
	})
}

// The keep-alives of a blade's session go to its chassis controller.
func TestABladeThatIsReadEveryTwoMinutesNeedsOneLogin(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		c := newEnclosure(t, 2, false, "")
		for range 4 {
			require.NoError(t, (<-c.poll(c.node(0))).err)
			time.Sleep(2 * time.Minute)
		}
		require.EqualValues(t, 1, c.client.Stats().Handshakes)
		require.Len(t, commandsOf(c.Controller(0), "get device id"), 8)
	})
}
