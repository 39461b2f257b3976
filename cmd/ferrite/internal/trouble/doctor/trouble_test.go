// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/host/doctor"
)

func TestDoctorReportsTroubleRepairsAndScrubs(t *testing.T) {
	const always = "conductor_info{name=\"c1\"} 1\nconductor_time_seconds 100000\nprocess_start_time_seconds 1000\nconductor_scrub_interval_seconds 3600\n"
	const sound = "conductor_disk_trouble{kind=\"hung\"} 0\n"
	disputed := client.Member{Name: "c2", Trouble: &client.Trouble{Cause: "its data differs", NextStep: "compare"}}
	damaged := client.Member{Name: "c1", Trouble: &client.Trouble{Cause: "1.sst is bad", NextStep: "wait", Disables: true}}
	for _, c := range []struct {
		metrics string
		members []client.Member
		want    []string
	}{
		{"", nil, nil}, // an older conductor
		{sound + "conductor_scrub_last_time_seconds 99940\n", nil, []string{"ok c1 has needed no repair; the last scrub ended 1m0s ago"}},
		{sound + "conductor_scrub_last_time_seconds 64000\n", nil, []string{"warn on c1 the last scrub ended 10h0m0s ago"}},
		{sound, nil, []string{"warn on c1 no scrub has ended since its start"}},
		{
			sound + "conductor_repairs_total 2\nconductor_repair_last_time_seconds 99990\n",
			[]client.Member{disputed},
			[]string{"warn c2 keeps serving, but its data differs", "warn c1 has repaired its data 10s ago (repairs since its start: 2)"},
		},
		{"conductor_disk_trouble{kind=\"damaged\"} 1\n", nil, []string{"fail c1 is out of service: its data is damaged"}}, // without a login
		{"conductor_disk_trouble{kind=\"damaged\"} 1\n", []client.Member{damaged}, []string{"fail c1 is out of service: 1.sst is bad"}},
	} {
		metrics, err := doctor.ReadMetrics(strings.NewReader(always + c.metrics))
		require.NoError(t, err)
		e := &examination{metrics: metrics}
		e.troubles(c.members)
		var got []string
		for _, f := range e.findings {
			got = append(got, string(f.Status)+" "+f.Found)
		}
		assert.Equal(t, c.want, got)
	}
}
