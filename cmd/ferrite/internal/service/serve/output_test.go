// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package serve

import (
	"bytes"
	"fmt"
	"log/slog"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/persistence"
)

func TestALogLineSaysThatAWriteHadNoLeader(t *testing.T) {
	line := func(err error) string {
		var b bytes.Buffer
		slog.New(slog.NewJSONHandler(&b, &slog.HandlerOptions{ReplaceAttr: withCause})).Warn("not stored", "error", err)
		return b.String()
	}
	assert.Contains(t, line(fmt.Errorf("%w: leadership lost", persistence.ErrUnknown)), `: leadership lost","no_leader":true}`)
	assert.Contains(t, line(persistence.ErrNoQuorum), `"no_leader":true`)
	assert.NotContains(t, line(persistence.ErrDiskLow), "no_leader")
}
