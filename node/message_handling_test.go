// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"testing"
)

func TestAuditSaysWhatWasAsked(t *testing.T) {
	for _, row := range []struct {
		m    Msg
		want string
	}{
		{SetPower{Target: Rebooting}, "[action power target rebooting]"},
		{SetProvision{Verb: "deleted", Configdrive: "secret"}, "[action provision target deleted]"},
		{SetMaintenance{On: true, Reason: "secret"}, "[action maintenance on true]"},
		{SetBootDevice{Device: "pxe", Persistent: true}, "[action boot device device pxe persistent true]"},
		{UpdateNode{Changed: []string{"extra", "driver_info"}}, "[action update fields extra,driver_info]"},
		{DeleteNode{}, "[action DeleteNode]"},
	} {
		if got := fmt.Sprint(HandlingOf(row.m).Told); got != row.want {
			t.Errorf("%T: %s, wanted %s", row.m, got, row.want)
		}
	}
}
