// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cmdutil"
	"ferrite/deploy/instance"
)

// Job returns the job that would destroy the same as the order. It has all that the choice of the root disk depends on, but not the
// config drive or the answer file, which may be large and hold secrets.
func (o Order) Job() client.JobRequest {
	if o.Rebuild {
		return rebuildJob()
	}
	q := instance.Request{RootDisk: o.Request.RootDisk, AssumeDrive: o.Request.MakesDrive() || o.Drive != nil}
	q = q.Pinned(instance.Image(o.Image), o.content)
	if o.Request.Installer != nil {
		bare := *o.Request.Installer
		bare.AnswerFile, bare.Arguments, bare.UntilPowerOff = nil, "", true
		q = instance.Request{Installer: &bare}
	}
	return jobOf(q)
}

// WholeJob returns the job that carries out the order.
func (o Order) WholeJob() (client.JobRequest, error) {
	if o.Rebuild {
		return client.JobRequest{}, cmdutil.Usagef("a job rebuilds nodes only with the image and the config drive that they have: leave --detach out")
	}
	if o.Drive != nil || o.Request.IP != "" {
		return client.JobRequest{}, cmdutil.Usagef("a job takes neither --config-drive nor --ip: leave --detach out, or use --user-data and each node's own address")
	}
	q := o.Request
	if q.DryRun = false; q.Installer == nil { // a job has a dry run of its own
		q = q.Pinned(instance.Image(o.Image), o.content)
	}
	return jobOf(q), nil
}

func jobOf(q instance.Request) client.JobRequest {
	return client.JobRequest{Verb: "provision", Target: "active", Args: map[string]any{"deployment": q}}
}
