// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"strings"
	"testing"
)

func TestAddressesThatIdentifyAMachine(t *testing.T) {
	names := strings.NewReplacer("A", "3c:ec:ef:00:00:01", "B", "3c:ec:ef:00:00:02", "L", "0a:00:00:00:00:01", "M", "52:54:00:00:00:01", "S", "b0:3a:f2:b6:05:9f")
	for c, want := range map[[2]string]bool{ // the machine's addresses, and the node's
		{"A S", "A S"}: true, {"B S", "A S"}: false, {"S", "S"}: false, {"B L", "A L"}: false, {"A L", "A L"}: true,
		{"M", "A M"}: true, {"B M", "M"}: true, {"M S", "A M"}: true, {"B", "A"}: false,
	} {
		var ports []*Port
		for mac := range strings.FieldsSeq(names.Replace(c[1])) {
			ports = append(ports, &Port{Address: mac})
		}
		if got := Identifies(strings.Fields(names.Replace(c[0])), ports); got != want {
			t.Errorf("machine %s, node %s: %v, wanted %v", c[0], c[1], got, want)
		}
	}
}
