// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"sync"
	"testing"
	"time"

	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

// Several logins at once over a real socket: never two sessions at the BMC, and every call is answered.
func TestOneSessionForAllLogins(t *testing.T) {
	f, e := fleet(t, nil), started(t, patient())
	levels := []string{"USER", "OPERATOR", "ADMINISTRATOR"}
	var work sync.WaitGroup
	for _, level := range levels {
		n := at(f.Addr(0), "ipmi_priv_level", level)
		h := prepare(t, e, n)
		work.Go(func() {
			for i := range 8 {
				if r := read(t, h); r.err != nil || r.state != node.PowerOff {
					t.Errorf("%s, reading %d: %+v", level, i, r)
				}
				if n := f.BMC(0).Sessions(); n > 1 {
					t.Errorf("the BMC has %d sessions: wanted one", n)
				}
			}
		})
		work.Go(func() {
			for range 4 {
				if _, err := e.Driver().Power.PowerState(t.Context(), n); err != nil {
					t.Errorf("%s: %v", level, err)
				}
			}
		})
	}
	work.Wait()
	if s := e.Stats(); s.BMCs != 1 || s.Sessions > 1 {
		t.Errorf("%d BMCs, %d sessions", s.BMCs, s.Sessions)
	}
}

// The lock-out personality is never locked, however long it is asked under a name that it does not know. (A wrong password
// is found before it is sent to the BMC.)
func TestNoLockout(t *testing.T) {
	cfg := patient()
	cfg.AuthBackOff = 20 * time.Millisecond
	f, e := fleet(t, nil), started(t, cfg)
	if err := f.BMC(0).SetFault("lockout"); err != nil {
		t.Fatal(err)
	}
	h := prepare(t, e, at(f.Addr(0), "ipmi_username", "nobody"))
	testwait.Until(t, "a second try", func() bool {
		if r := read(t, h); r.err == nil {
			t.Fatal("the login succeeded under a wrong name")
		}
		return f.Stats().AuthFailures >= 2
	})
	for range 20 {
		read(t, h)
		time.Sleep(5 * time.Millisecond) // beyond AuthBackOff, several times
	}
	if n := f.Stats().AuthFailures; n != 2 {
		t.Errorf("the BMC counted %d bad logins: wanted two, the third locks it", n)
	}
	h.Close() // as that of a node whose login is changed
	if r := read(t, prepare(t, e, at(f.Addr(0)))); r.err != nil {
		t.Errorf("the right password: %v", r.err)
	}
}
