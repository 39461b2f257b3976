// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

// mediaPasses are the further passes of a flow with a virtual CD: ISO image, token, insert and eject.
var mediaPasses = map[string]int{"in-step": 4, "before-send": 4, "after-reply": 4}

// TestClusterVirtualMediaOutlivesItsOwner kills and pauses the owner at every boundary of every flow, on Redfish machines that boot from a CD.
func TestClusterVirtualMediaOutlivesItsOwner(t *testing.T) {
	if !long() {
		t.Skip("make chaos runs it")
	}
	t.Parallel()
	for name, interrupt := range map[string]func(*expedition){"kill": (*expedition).killOwner, "pause": (*expedition).pauseOwner} {
		t.Run(name+" in cleaning, deployment and service", func(t *testing.T) {
			t.Parallel()
			x := newExpedition(t, true)
			x.travels(func() { interrupt(x) })
		})
		t.Run(name+" in inspection and rescue", func(t *testing.T) {
			t.Parallel()
			interruptFlows(t, true, interrupt)
		})
	}
}

// checkDrive fails unless the BMC holds a CD exactly when the machine still runs from it.
func (x *expedition) checkDrive(v *traveller) {
	want := v.journey().to == "rescue" || v.journey().name == ramdiskJourney
	b := bootSite{site: x.others(x.victim)[0]}

	// The node's conductor reads the drives, and may just have been killed for the sake of another machine (S6).
	var code int
	var drives string
	testwait.Until(x.t, "a conductor for "+v.uuid, func() bool {
		code, drives = b.exchange("GET", "/v1/nodes/"+v.uuid+"/vmedia", nil)
		return code != http.StatusServiceUnavailable
	})

	require.Equal(x.t, http.StatusOK, code, drives)
	if strings.Contains(drives, ".iso") != want {
		x.t.Errorf("%s: wanted a CD: %v; found %s", v, want, drives)
	}
}
