// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hardware

import (
	"encoding/json"

	"ferrite/node"
	"ferrite/node/inventory"
)

// Stored returns the arguments as a new job keeps them. They always say whether models may be mixed, which RetryBody relies on.
func (u Update) Stored() Update { return node.With(u, mixedModels, u[mixedModels] == true) }

// RetryBody returns the request for the retry of a job. It keeps the first job's consent to mixed models, and allowed gives that consent now.
//
// A request that does not say it is from an earlier release. 0.3.0 compared the models only for a BIOS, so starting the job was
// the consent for any other component.
func RetryBody(spec inventory.JobSpec, body string, allowed bool) string {
	u := UpdateOf(spec, body)
	wasNotAsked := u[mixedModels] == nil && u.component() != "" && u.component() != "bios"
	consented := allowed || wasNotAsked
	if u == nil || !consented {
		return body
	}
	u[mixedModels] = true
	consenting, _ := json.Marshal(u) // it was decoded from JSON
	return string(consenting)
}
