// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"
	"time"

	"ferrite/client"
	"ferrite/internal/host/doctor"
)

// longRotation is when a rotation counts as stalled even without a known cause, as in the alert.
const longRotation = 10 * time.Minute

// keyRotation reports a rotation of the cluster key that is under way.
func (e *examination) keyRotation() {
	seconds, known := e.metrics.Value("conductor_key_rotation_seconds")
	if !e.up || known && seconds == 0 {
		return
	}
	var status client.KeyStatus
	_, _ = e.api.json(e.ctx, "/v1/x/secrets", &status) // only an admin learns the cause
	if known || status.Rotating != "" {
		e.add(rotationFinding(time.Duration(seconds)*time.Second, status.Problem))
	}
}

func rotationFinding(lasts time.Duration, problem string) doctor.Finding {
	const (
		check  = "key rotation"
		wanted = "a rotation that ends"
		do     = `keep both keys, and remove the cause that "ferrite secrets status" names (docs/guides/BACKUP.md)`
	)
	switch {
	case problem != "":
		return areaConductor.Warn(check, "it is stalled: "+problem, wanted, do)
	case lasts > longRotation:
		return areaConductor.Warn(check, fmt.Sprintf("it has not ended after %s", lasts), wanted, do)
	}
	return areaConductor.OK(check, "it is under way")
}
