// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"os"
	"reflect"
	"strings"
	"testing"
)

// TestUsersAreToldOfEverything: docs/AGENTS.md has a row for each fault, which says what the code says, and names each key of a ledger.
func TestUsersAreToldOfEverything(t *testing.T) {
	b, err := os.ReadFile("../../docs/AGENTS.md")
	if err != nil {
		t.Fatal(err)
	}
	text := string(b)
	for _, f := range Faults() {
		if row := "\n| `" + string(f) + "` | " + f.Does() + " |"; !strings.Contains(text, row) {
			t.Errorf("docs/AGENTS.md has no row %q", strings.TrimSpace(row))
		}
	}
	for _, doc := range []reflect.Type{reflect.TypeFor[Ledger](), reflect.TypeFor[Command](), reflect.TypeFor[Disk]()} {
		for i := range doc.NumField() {
			key, _, _ := strings.Cut(doc.Field(i).Tag.Get("json"), ",")
			if doc.Field(i).IsExported() && key != "index" && !strings.Contains(text, "`"+key+"`") {
				t.Errorf("docs/AGENTS.md does not name %s", key)
			}
		}
	}
	if Fault("none").Does() != "" || Fault("none").valid() == nil {
		t.Error("there is a fault that is not in the list")
	}
}
