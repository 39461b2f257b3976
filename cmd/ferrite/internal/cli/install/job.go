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
		return jobOf(instance.Request{Installer: &bare, Lessee: o.Lessee})
	}
	return jobOf(instance.Request{
		Rebuild: o.Rebuild, Image: o.Image, Checksum: o.Checksum, Format: o.Format, Found: o.Found,
		Lessee: o.Lessee, RootDisk: o.RootDisk, AssumeDrive: o.MakesDrive() || o.Configdrive != nil,
	})
}

// Job returns the job that carries out the order, or why there is none.
func (o Order) Job(names []string, detached bool) (client.JobRequest, error) {
	if o.IP != "" || o.needsPacking() {
		return client.JobRequest{}, errors.New("a job takes neither --ip nor a large or binary --config-drive")
	}

	q := o.Request
	q.DryRun = false // a job has a dry run of its own
	q.SkipInstalled = !detached
	q.SpareReserved = q.SpareReserved && !detached // the selector of a detached job leaves them out
	q.Seen = o.seen(names...)
	return jobOf(q), nil
}

// needsPacking reports whether the config drive is large or binary. Any other travels as it is, so that the conductor
// can recognize a repeat: packing adds the time.
func (o Order) needsPacking() bool {
	parts, _ := o.Configdrive.(map[string]any)
	return driveSize(o.Configdrive) > maxText || !utf8.ValidString(node.Text(parts["user_data"]))
}

func jobOf(q instance.Request) client.JobRequest {
	return client.JobRequest{Verb: "provision", Target: q.Verb(), Args: map[string]any{"deployment": q}}
}
