// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package consent

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
)

func TestWithoutAPlanEveryOrderThatMayHarmNeedsConsent(t *testing.T) {
	one, many := []string{"n1"}, slices.Repeat([]string{"n"}, Handful+1)
	for _, verb := range node.Verbs() {
		harmless := slices.Contains([]string{"manage", "abort", "unhold"}, verb)
		assert.Equal(t, !harmless, Order{Verb: "provision", Target: verb, Names: one}.needsConsentWithoutPlan(), verb)
	}
	for _, row := range []struct {
		order Order
		asks  bool
	}{
		{Order{Verb: "firmware", Names: one}, true},
		{Order{Verb: "baseline", Names: one}, true},
		{Order{Verb: "power", Target: string(node.PowerOff), Names: many}, true},
		{Order{Verb: "power", Target: string(node.SoftRebooting), Names: one, Selected: true}, true},
		{Order{Verb: "power", Target: string(node.PowerOff), Names: many[:Handful]}, false},
		{Order{Verb: "power", Target: string(node.PowerOn), Names: many}, false},
	} {
		assert.Equal(t, row.asks, row.order.needsConsentWithoutPlan(), "%+v", row.order)
	}
}
