// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"reflect"
	"strings"
	"testing"
)

// TestUsersAreToldOfEverything: the help has a line for each key of the control API.
func TestUsersAreToldOfEverything(t *testing.T) {
	keys := reflect.TypeFor[change]()
	for i := range keys.NumField() {
		if key := keys.Field(i).Tag.Get("json"); !strings.Contains("\n"+ControlHelp+AccountHelp, "\n  "+key+" ") {
			t.Errorf("ControlHelp has no line for %s", key)
		}
	}
	if Fault("none").Does() != "" || Fault("none").valid() == nil {
		t.Error("there is a fault that is not in the list")
	}
}
