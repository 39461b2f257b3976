// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package outlets

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestSpellingsOfOneOutlet(t *testing.T) { // S15
	var x Index
	x.Put("bank", "pdu:80/1,3")
	x.Put("no port", "pdu:0/4")
	for place, want := range map[Place][]string{
		"pdu:0/1,3": {"bank"}, "pdu:/04": {"no port"}, "pdu:81/4": {"no port"},
		"pdu:80/1,4": nil, "pdu:80/2,3": nil, "pdu:80/3,1": nil, "pdu:80/3": nil,
		"pdu:81/1,3": nil, "other:0/4": nil, "": nil,
	} {
		assert.Equal(t, want, x.Others("new", place), place)
	}

	x.Put("bank", "")
	x.Put("no port", "")
	assert.Empty(t, x.users)
	assert.Empty(t, x.places)
}

func TestListsOverlap(t *testing.T) { // S15
	var x Index
	x.Put("two", "pdu:80/2,3")
	x.Put("twice", "pdu:80/5,05")
	for place, want := range map[Place][]string{
		"pdu:80/03": {"two"}, "pdu:0/3,2": {"two"}, "pdu:80/5,3": {"twice", "two"}, "pdu:80/23": nil, "pdu:81/2": nil,
	} {
		assert.Equal(t, want, x.Overlapping("new", place), place)
	}

	x.Put("two", "")
	x.Put("twice", "")
	assert.Empty(t, x.users)
}
