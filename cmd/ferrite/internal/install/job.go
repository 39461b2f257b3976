// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import "ferrite/client"

// Job returns the job that would destroy the same as the order. It leaves out the config drive, which may be large and hold secrets.
func (o Order) Job() client.JobRequest {
	d := client.Deployment{Image: o.Request.Image, RootDisk: o.Request.RootDisk}
	if o.Image.Name == "" {
		d.Checksum, d.Format = o.Image.Checksum, o.Image.Format
	}
	return client.JobRequest{Verb: "provision", Target: "active", Args: map[string]any{"deployment": d}}
}
