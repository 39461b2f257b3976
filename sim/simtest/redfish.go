// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package simtest

import (
	"context"
	"testing"

	"ferrite/sim"
	"ferrite/sim/redfish"
)

// Redfish serves a fleet over Redfish until the test ends. With vendor "", BMC i has vendor i mod 5.
func Redfish(t testing.TB, fleet *sim.Fleet, vendor string) *redfish.Server {
	t.Helper()
	s, err := redfish.New(redfish.Config{Listen: ":0", Vendor: vendor}, fleet)
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan error, 1)
	go func() { done <- s.Run(context.Background()) }()
	t.Cleanup(func() {
		s.Close()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	return s
}
