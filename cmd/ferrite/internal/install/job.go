// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"ferrite/client"
	"ferrite/deploy/instance"
)

// Job returns the job that would destroy the same as the order. It has all that the choice of the root disk depends on, but not the
// config drive or the answer file, which may be large and hold secrets.
func (o Order) Job() client.JobRequest {
	q := instance.Request{RootDisk: o.Request.RootDisk, AssumeDrive: o.Request.MakesDrive() || o.Drive != nil}
	q = q.Pinned(instance.Image(o.Image), o.content)
	if o.Request.Installer != nil {
		bare := *o.Request.Installer
		bare.AnswerFile, bare.Arguments, bare.UntilPowerOff = nil, "", true
		q = instance.Request{Installer: &bare}
	}
	return client.JobRequest{Verb: "provision", Target: "active", Args: map[string]any{"deployment": q}}
}
