// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"testing"

	"ferrite/node"
)

func TestOnlyACDNamesItsNodeInTheCallback(t *testing.T) {
	s := &Server{}
	s.API = "http://a,http://b/v1"
	for media, want := range map[bool]string{
		true:  "http://a/v1/continue_inspection?node_uuid=U,http://b/v1/continue_inspection?node_uuid=U",
		false: "http://a/v1/continue_inspection,http://b/v1/continue_inspection",
	} {
		if got := s.agentParams(&node.Node{UUID: "U", Paused: &node.Intent{Media: media}}, s.API, true).Inspection; got != want {
			t.Errorf("found %s, wanted %s", got, want)
		}
	}
}
