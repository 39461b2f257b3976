// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"ferrite/bmc"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/testkit/testwait"
)

func TestAPowerCutIsNotRepeatedOnceTheFlashHasBegun(t *testing.T) { // S17
	t.Parallel()
	onFakeClock(t, func(t *testing.T) {
		r := flashRig(t, "dell", simredfish.TaskStalls)
		task := r.leave()
		testwait.Until(t, "staging", func() bool { r.watch(&task); return task.Staged })
		r.bmc.SetMishaps(times(1, simredfish.Unavailable, func(method, path string) bool {
			cut := method == http.MethodPost && strings.Contains(path, "Reset")
			if cut { // the machine reboots by itself
				r.host.SetPower(false)
				r.host.SetPower(true)
			}
			return cut
		}))
		err := r.SetPower(t.Context(), r.n, bmc.Off, permit)
		equal(t, "refused, destroyed", []bool{errors.Is(err, errWriting), r.bmc.Stats().Destroyed}, []bool{true, false})
	})
}

func TestABrokenOptionalResourceHoldsUpNeitherPowerNorSensors(t *testing.T) {
	var asked atomic.Int32
	s := httptest.NewServer(broken(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/broken" {
			asked.Add(1)
			w.WriteHeader(http.StatusInternalServerError)
			return
		}
		io.WriteString(w, `{"Members":[{"@odata.id":"/s"}],"PowerState":"On","Storage":{"@odata.id":"/broken"},`+
			`"Actions":{"#ComputerSystem.Reset":{"target":"/reset","@Redfish.ActionInfo":"/broken"}}}`)
	}))
	defer s.Close()
	d := newDriver(t, func(c *Config) { c.Pause, c.Retry = time.Millisecond, time.Minute })
	ok(t, d.SetPower(t.Context(), nodeAt(s.URL), bmc.Off, permit))
	equal(t, "tries before power off", int(asked.Swap(0)), hastyTries)
	says(t, fmt.Errorf("%v", must(d.Sensors(t.Context(), nodeAt(s.URL))).Missing), "code 500")
	equal(t, "tries for sensors", int(asked.Load()), hastyTries)
}

func TestAReadingDoesNotFollowSlowPagesForLong(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		const timeout = 100 * time.Millisecond
		var pages atomic.Int32
		s := httptest.NewUnstartedServer(broken(func(w http.ResponseWriter, _ *http.Request) {
			time.Sleep(30 * time.Millisecond)
			fmt.Fprintf(w, `{"Members@odata.nextLink":"/page%d"}`, pages.Add(1))
		}))
		_ = s.Listener.Close()
		s.Listener = networkOf(t).listen()
		s.Start()
		defer s.Close()
		d := newDriver(t, func(c *Config) { c.ReadTimeout = timeout })
		if err := poll(must(d.Prepare(nodeAt(s.URL)))).err; err == nil || pages.Load() != 17 { // The search has five timeouts, and the 17th page ends after them.
			t.Errorf("%v after %d pages", err, pages.Load())
		}
	})
}
