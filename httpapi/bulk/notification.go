// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bulk

import (
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
	"ferrite/notify"
	"ferrite/persistence"
)

// endEvents returns the notification for the commit that ends a job (N1). It has the topic of Ironic's notifications,
// because a subject that the site's JetStream stream does not take would hold up all later ones.
func (r *Runner) endEvents(j *inventory.Job) []persistence.Event {
	if r.Topic == nil {
		return nil
	}
	topic, format := r.Topic()
	if topic == "" {
		return nil
	}

	end := notify.Own{
		Host: r.Jobs.self.Name, Type: "ferrite.job.end", Priority: "info", At: j.FinishedAt, Payload: wire.ShowJob(j),
	}
	if j.State == inventory.JobFailed && !j.Spec.DryRun {
		end.Priority = "error"
	}

	m, err := end.Encode(topic, format)
	if err != nil {
		r.Logger.Error("the end of a job gets no notification", "job", j.UUID, "error", err)
		return nil
	}
	return []persistence.Event{{Subject: m.Subject, Body: m.Body}}
}
