// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestUsersAreToldOfEverything: the help names each key of a ledger.
func TestUsersAreToldOfEverything(t *testing.T) {
	words := regexp.MustCompile(`\w+`).FindAllString(LedgerHelp, -1)
	for _, doc := range []reflect.Type{reflect.TypeFor[Ledger](), reflect.TypeFor[Command](), reflect.TypeFor[Disk]()} {
		for i := range doc.NumField() {
			key, _, _ := strings.Cut(doc.Field(i).Tag.Get("json"), ",")
			if doc.Field(i).IsExported() && key != "index" && !slices.Contains(words, key) {
				t.Errorf("LedgerHelp does not name %s", key)
			}
		}
	}
	if Fault("none").Does() != "" || Fault("none").valid() == nil {
		t.Error("there is a fault that is not in the list")
	}
}
