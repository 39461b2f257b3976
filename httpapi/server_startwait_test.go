// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"errors"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
)

// A member that starts slowly sends its callers to the others. A lone conductor has none, and holds them until it serves.
func TestSlowStartHoldsARequestNoLongerThanStartWait(t *testing.T) {
	starting := errors.New("it starts")
	for name, c := range map[string]struct {
		wait, start time.Duration
		want        error
	}{
		"a quick member":        {wait: 2 * time.Second, start: time.Second},
		"a slow member":         {wait: 2 * time.Second, start: 3 * time.Second, want: starting},
		"a slow lone conductor": {start: 3 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &Server{began: time.Now(), life: t.Context()}
				s.cfg = Config{StartWait: c.wait, Waits: func(bool) error {
					if time.Since(s.began) < c.start {
						return starting
					}
					return nil
				}}
				assert.ErrorIs(t, s.begun(&route{method: http.MethodPatch}), c.want)
			})
		})
	}
}
