// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agreement

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"ferrite/cluster"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/fact"
)

// Key names the record of the settings. Earlier releases also listed their drivers in it, which are ignored.
var Key = fact.Agreed.Key()

// Settings are the settings that must be equal on all conductors (L4).
type Settings struct {
	Valid time.Duration // of a permit
}

// Of extracts the settings from a policy.
func Of(p *node.Policy) Settings { return Settings{Valid: p.Valid} }

// Party is one conductor that must agree with the others.
type Party struct {
	Settings Settings
	Store    persistence.Store
	View     func() *cluster.View // returns the living members
}

// Agree compares this conductor's settings with those of the cluster. Only a lone living conductor may change them.
// It writes nothing if they are equal, because a conductor with a full disk must be able to start.
func (c Party) Agree(ctx context.Context) error {
	record := fact.One[Settings]{Store: c.Store, Key: Key}
	return record.Update(ctx, func(theirs *Settings, stored bool) (bool, error) {
		differ := *theirs != c.Settings
		if differ && stored && len(c.View().Members) > 1 {
			return false, fmt.Errorf(differing, difference(*theirs, c.Settings))
		}

		*theirs = c.Settings
		return differ, nil
	})
}

// differing is the message for a conductor whose settings differ.
const differing = "the cluster's settings differ from this conductor's: %s. Give all conductors the same"

// Differ explains why a newcomer's settings are refused, once for the newcomer and once for our log; "" = they are accepted.
// Settings that this version cannot read are left to Agree.
func (a Settings) Differ(theirs []byte) (told, tell string) {
	var x Settings
	_ = json.Unmarshal(theirs, &x)
	if x == a || x == (Settings{}) {
		return "", ""
	}
	return fmt.Sprintf(differing, difference(a, x)), difference(x, a)
}

func difference(theirs, mine Settings) string {
	return fmt.Sprintf("the validity of permits is %v there and %v here", theirs.Valid, mine.Valid)
}
