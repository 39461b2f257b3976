// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package retry

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/client"
	"ferrite/internal/errcode"
)

func TestAnUnknownOutcomeOutlastsLaterFailures(t *testing.T) {
	unknown := &client.Error{Status: 503, ErrorCode: errcode.OutcomeUnknown}
	notDone := &client.Error{Status: 503, ErrorCode: errcode.NotDone}
	refused := &client.Error{Status: 409, ErrorCode: errcode.AlreadyExists}
	for name, row := range map[string]struct {
		idempotent        bool
		first, then, want error
		calls             int
	}{
		"an outage ends":          {false, notDone, nil, nil, 2},
		"an outage lasts":         {false, notDone, notDone, notDone, 5},
		"a refusal":               {true, refused, nil, refused, 1},
		"a repeat could harm":     {false, unknown, nil, unknown, 1},
		"a repeat succeeds":       {true, unknown, nil, nil, 2},
		"a repeat does nothing":   {true, unknown, notDone, unknown, 5},
		"a repeat gets no answer": {true, unknown, context.Canceled, unknown, 2},
		"a repeat is refused":     {true, unknown, refused, refused, 2},
	} {
		synctest.Test(t, func(t *testing.T) {
			calls := 0
			err := Loop{Pause: time.Second, Limit: 3 * time.Second}.Do(t.Context(), row.idempotent, func() error {
				if calls++; calls == 1 {
					return row.first
				}
				return row.then
			})
			assert.Equal(t, row.want, err, name)
			assert.Equal(t, row.calls, calls, name)
		})
	}
}
