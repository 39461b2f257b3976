// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAReducedUpdateKeepsWhatItChanges(t *testing.T) {
	want := &Node{UUID: "u", Name: "n", Extra: map[string]any{"k": "v"}, Interfaces: map[string]string{"boot": "pxe"}, Hardware: &Summary{Vendor: "v"}}
	for changed, reduced := range map[string]*Node{
		"extra":          {UUID: "u", Extra: want.Extra},
		"boot_interface": {UUID: "u", Interfaces: want.Interfaces},
		"description":    {UUID: "u"},
	} {
		m := UpdateNode{Base: 7, Want: want, Changed: []string{changed}}
		assert.Equal(t, UpdateNode{Base: 7, Want: reduced, Changed: m.Changed}, m.Reduced())
	}
}
