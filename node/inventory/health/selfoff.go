// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package health

import (
	"fmt"
	"time"

	"ferrite/node"
)

// SelfOff returns the fault of a machine that has switched itself off (P14); zero = it has not.
func SelfOff(times node.SelfOffs) Fault {
	if len(times) == 0 {
		return Fault{}
	}

	last := times.Last().UTC().Format(time.RFC3339)
	if times.LeftOff() {
		return Fault{
			ID: "left off", Kind: Machine, Condition: "keeps switching itself off, and stays off", Severity: node.HealthCritical,
			Text: fmt.Sprintf(`It went off %d times within an hour, last at %s. Check its cooling and "ferrite node events". `+
				`Then start it with "ferrite node power on", or request a power off to leave it off.`, len(times), last),
		}
	}
	return Fault{
		ID: "restarted", Kind: Machine, Condition: "switched itself off, and was started again", Severity: node.HealthWarning,
		Text: fmt.Sprintf(`It was found off at %s: number %d of the %d within an hour after which it stays off. `+
			`Check its cooling and "ferrite node events". "ferrite node power on" ends this problem.`, last, len(times), node.SelfOffLimit),
	}
}

// SelfOff returns that fault as the record has it.
func (r Record) SelfOff() Fault {
	for _, p := range r.Problems {
		if p.IsOpen() && p.Source == FromSelfOff {
			return p.Fault
		}
	}
	return Fault{}
}
