// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/persistence"
)

func TestTimelineFollowsARequestToTheBMC(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		cfg := settings(t)
		cfg.History.Timeline = 8
		c, bmcs, ctx := start(t, cfg), simulated(t, 1), t.Context()
		u := newJobUser(t, c)
		ask(t, c, "POST", "/v1/nodes", simulatedNode(bmcs, 0, "n1", ""))
		bmcs.BMC(0).SetPassword("changed")
		job, err := u.CreateJob(ctx, client.JobRequest{Selector: "n1", Verb: "power", Target: "power on"})
		require.Equal(t, "n1:failed", u.results(job, err))

		read := func(q client.TimelineQuery) (text string) {
			events, err := u.Timeline(ctx, "n1", q)
			require.NoError(t, err)
			for _, e := range events {
				text += fmt.Sprintf("%s %t %s%s%s\n", e.Kind, e.Failed, e.To, e.Job, e.Text)
			}
			return text
		}
		assert.Regexp(t, "^request false "+job.UUID+"power target=power on\noperation false power on started.*\nbmc true .+\n"+
			"operation true power on failed\nhistory true Failed to change power state.*\n$", read(client.TimelineQuery{RequestID: job.RequestID}))
		assert.Equal(t, "operation true power on failed\n", read(client.TimelineQuery{Kinds: []string{"operation"}, Limit: 1}))
		assert.Empty(t, read(client.TimelineQuery{Since: time.Now().Add(time.Hour)}))
		assert.Equal(t, 400, statusOf(u.Timeline(ctx, "n1", client.TimelineQuery{Kinds: []string{"errors"}})))

		want := ""
		for i := range 10 {
			require.NoError(t, u.SetMaintenance(ctx, "n1", fmt.Sprint(i)))
			require.NoError(t, u.UnsetMaintenance(ctx, "n1"))
			if i >= 6 {
				want += fmt.Sprintf("maintenance false on%d\nmaintenance false off\n", i)
			}
		}
		assert.Equal(t, want, read(client.TimelineQuery{Kinds: []string{"maintenance"}}), "the ring keeps the newest changes in order")
		assert.Equal(t, 8, c.store.Len(persistence.KindTimeline))
	})
}
