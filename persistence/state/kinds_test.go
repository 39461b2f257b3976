// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"testing"

	"ferrite/persistence"
)

// Conductors of the first release exit on an unknown kind, so later kinds are stored as settings.
func TestLaterKindsAreWrittenAsSettings(t *testing.T) {
	for _, k := range persistence.Kinds() {
		key := persistence.Key{Kind: k, ID: "u/1"}
		stored, err := ParseRecordKey(RecordKey(key))
		if err != nil || stored != key {
			t.Errorf("%s comes back as %v, %v", k.Info().Name, stored, err)
		}
		if raw := persistence.Kind(RecordKey(key)[1]); raw > firstKinds || k <= firstKinds && raw != k {
			t.Errorf("%s is stored as kind %d", k.Info().Name, raw)
		}
		r := &Reader{Rest: AppendKey(nil, key)}
		if got := r.Key(); got != key || persistence.Kind(AppendKey(nil, key)[0]) > firstKinds {
			t.Errorf("%s comes out of the log as %v", k.Info().Name, got)
		}
	}
	for _, id := range []string{"kind/200/u", "kind/8/u", "kind/x/u", "kind/9", "agreed"} {
		if k := (persistence.Key{Kind: persistence.KindSetting, ID: id}); keyFrom(k) != k {
			t.Errorf("setting %s is read as %v", id, keyFrom(k))
		}
	}
}
