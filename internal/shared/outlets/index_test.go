// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package outlets

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestSpellingsOfOneOutlet(t *testing.T) { // S15
	var x Index
	x.Put("two supplies", "pdu:80/2,3")
	x.Put("no port", "pdu:0/4")
	for place, want := range map[Place][]string{
		"pdu:0/2": {"two supplies"}, "pdu:/03": {"two supplies"}, "pdu:80/3, 2": {"two supplies"},
		"pdu:81/4": {"no port"}, "pdu:80/4,3": {"no port", "two supplies"},
		"pdu:81/2": nil, "pdu:80/23": nil, "other:0/2": nil, "": nil,
	} {
		assert.Equal(t, want, x.Others("new", place), place)
	}

	x.Put("two supplies", "")
	x.Put("no port", "")
	assert.Empty(t, x.users)
	assert.Empty(t, x.places)
}
