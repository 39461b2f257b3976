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
	"ferrite/internal/text/redact"
)

func TestDoctorNamesWhatWaitsForRabbit(t *testing.T) {
	for metrics, want := range map[string]string{
		"conductor_rabbitmq_backlog 0\n":          `^\[\]$`,
		"conductor_rabbitmq_up 1\n":               "ok.*0 events",
		"conductor_rabbitmq_up 0\n":               "fail.*confirms nothing",
		"conductor_rabbitmq_backlog_seconds 90\n": "warn.*90 s.*on the leader",
	} {
		read, err := doctor.ReadMetrics(strings.NewReader(metrics))
		require.NoError(t, err)
		e := &examination{metrics: read}
		e.rabbitBacklog()
		assert.Regexp(t, want, fmt.Sprint(e.findings))
	}
}

func TestThePasswordOfEachBrokerIsASecret(t *testing.T) {
	r := redact.New()
	learn(r, []string{"transport_url=rabbit://u:first@a:5672,u:sec%2Fond@b:5672/"})
	assert.Equal(t, "****** and ******", r.Text("first and sec/ond"))
}
