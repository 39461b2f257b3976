// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"errors"
	"unicode/utf8"

	"ferrite/client"
	"ferrite/deploy/instance"
	"ferrite/node"
)

// PlanJob returns the job that would destroy the same as the order. It has all that the choice of the root disk depends on, but not the
// config drive or the answer file, which may be large and hold secrets.
func (o Order) PlanJob() client.JobRequest {
	if o.Installer != nil {
		bare := *o.Installer
		bare.AnswerFile, bare.Arguments, bare.UntilPowerOff = nil, "", true
		return jobOf(instance.Request{Installer: &bare})
	}
	return jobOf(instance.Request{
		Rebuild: o.Rebuild, Image: o.Image, Checksum: o.Checksum, Format: o.Format, Found: o.Found,
		RootDisk: o.RootDisk, AssumeDrive: o.MakesDrive() || o.Configdrive != nil,
	})
}

// Job returns the job that carries out the order, or why there is none.
func (o Order) Job(names []string, detached bool) (client.JobRequest, error) {
	parts, _ := o.Configdrive.(map[string]any)
	if o.IP != "" || driveSize(o.Configdrive) > maxText || !utf8.ValidString(node.Text(parts["user_data"])) {
		return client.JobRequest{}, errors.New("a job takes neither --ip nor a large or binary --config-drive")
	}

	q := o.Request
	q.DryRun = false // a job has a dry run of its own
	q.SkipInstalled = !detached
	q.SpareReserved = q.SpareReserved && !detached // the selector of a detached job leaves them out
	q.Seen = o.seen(names...)
	return jobOf(q), nil
}

func jobOf(q instance.Request) client.JobRequest {
	return client.JobRequest{Verb: "provision", Target: q.Verb(), Args: map[string]any{"deployment": q}}
}
