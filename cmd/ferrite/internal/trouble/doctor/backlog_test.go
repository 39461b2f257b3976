// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/host/doctor"
)

func TestDoctorNamesABacklogAndItsCause(t *testing.T) {
	const waiting = "conductor_backlog_changes{class=\"request\"} 3000\nconductor_backlog_changes{class=\"automatic\"} 256\n"
	for metrics, want := range map[string]string{
		"":                                `^\[\]$`, // an older conductor
		"conductor_backlog_seconds 0.1\n": "ok.*keeps up",
		"conductor_backlog_seconds 40\nconductor_last_commit_seconds 2\n":    "warn.*3000 of requests, 0 of jobs, 256 automatic.*the log is slow",
		"conductor_backlog_seconds 40\nconductor_last_commit_seconds 0.02\n": "warn.*the log is fast",
	} {
		read, err := doctor.ReadMetrics(strings.NewReader(waiting + metrics))
		require.NoError(t, err)
		e := &examination{metrics: read}
		e.commitBacklog()
		assert.Regexp(t, want, fmt.Sprint(e.findings))
	}
}
