// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"net/http"
	"path"
	"time"
)

// The faults of BMCs that are slow for some requests, or cannot work on two.
const (
	SensorsHang    Fault = "sensors-hang"
	ExpandHangs    Fault = "expand-hangs"
	OneAtATime     Fault = "one-at-a-time"
	SaysOneAtATime Fault = "says-one-at-a-time"
)

// slowTime is how long a request with the mishap Slow takes.
const slowTime = 25 * time.Second

func (b *BMC) saysOneAtATime() bool { return b.fault == SaysOneAtATime }

// overload returns what the BMC's fault makes of a request that is one of some in flight; "" = nothing.
func (b *BMC) overload(r *http.Request, flying int) Mishap {
	b.mu.Lock()
	defer b.mu.Unlock()
	name := path.Base(r.URL.Path)
	switch {
	case flying > 1 && (b.fault == OneAtATime || b.saysOneAtATime()):
		b.stats.TurnedAway++
		return Forbidden
	case b.fault == SensorsHang && (name == "Thermal" || name == "Power"), b.fault == ExpandHangs && r.URL.Query().Has("$expand"):
		b.stats.Hung++
		return NeverAnswers
	default:
		return ""
	}
}
