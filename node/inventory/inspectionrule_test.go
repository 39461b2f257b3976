// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"testing"

	"ferrite/node"
)

// TestSensitiveRulesAreSealed: all operations are below keys whose values are sealed, also after an update.
func TestSensitiveRulesAreSealed(t *testing.T) {
	x := &InspectionRule{UUID: "u", Sensitive: true}
	fail := func(text string) []any { return []any{map[string]any{"op": "fail", "args": []any{text}}} }
	for _, text := range []string{"a", "b"} {
		x.SetOperations("actions", fail(text))
		if err := x.Settle(); err != nil {
			t.Fatal(err)
		}
		for key := range x.Does {
			if !node.SecretKey(key) {
				t.Errorf("below %q it is not sealed", key)
			}
		}
		if got := x.Operations("actions")[0].(map[string]any)["args"].([]any)[0]; got != text {
			t.Errorf("it says %v, wanted %s", got, text)
		}
	}
}
