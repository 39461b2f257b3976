// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fact

import (
	"iter"
	"strings"

	"ferrite/persistence"
)

// Fate is what a restore does with a setting (L5). A recovery keeps all but the Revoked ones.
type Fate string

// The fates. There is no default.
const (
	Kept      Fate = "kept"
	Rewritten Fate = "written anew"
	Dropped   Fate = "dropped"
	Revoked   Fate = "dropped, also by a recovery"
)

// The settings. An ID that ends in a slash is the prefix of many.
var (
	ClusterID = setting("cluster_id", Rewritten)
	Version   = setting("formats", Rewritten)

	JoinTokens = setting(persistence.JoinTokensKey.ID, Revoked) // a lost entry may have spent one (A4)

	Doubt       = setting(persistence.DoubtKey.ID, Dropped)       // the restore itself distrusts every record
	_           = setting(persistence.RecoveryKey.ID, Dropped)    // likewise
	Rotation    = setting("cluster_key_rotation", Dropped)        // all is sealed with one key
	Countdown   = setting("version-rises", Dropped)               // the way back gets its whole time again
	NovaBacklog = setting(persistence.NovaBacklogPrefix, Dropped) // Nova may know a newer state
	SignOuts    = setting("sign-outs/", Dropped)                  // all earlier sessions end (A12)

	APITokens = setting(persistence.APITokenPrefix, Kept) // these three name their cluster, and so notice a restore (L6)
	Persons   = setting(persistence.PersonPrefix, Kept)
	Blocks    = setting("blocks", Kept)

	SignInRules   = setting("sign-in-rules", Kept)
	UserFiles     = setting("user-files/", Kept)
	Agreed        = setting("agreed", Kept)
	_             = setting("agreed-added", Kept)
	_             = setting("agreed-newer", Kept)
	Teardowns     = setting(persistence.TeardownsKey.ID, Kept)
	_             = setting(persistence.NetworksKey.ID, Kept)
	RabbitSenders = setting("rabbitmq_senders", Kept)
	Images        = setting("images", Kept)
	Baselines     = setting("baseline/", Kept)
	BaselineStamp = setting("baselines", Kept)
	Health        = setting("health/", Kept)
	HealthStamp   = setting("health", Kept)
	Readings      = setting("readings/", Kept)
	Outages       = setting("subnet/", Kept)
	Alive         = setting("alive/", Kept)
	Digest        = setting("digest", Kept) // it names its revision, and a stale one is computed again
	DigestCheck   = setting("digest-check", Kept)
)

// Conductors have a kind of their own. A restore keeps only the one that it is for, because each registers when it starts.
var Conductors = Row{kind: persistence.KindConductor, Restore: Dropped}

// Settings has the rows of all settings.
var Settings []Row

// Row declares one record of plain bytes, or all with a prefix.
type Row struct {
	kind    persistence.Kind
	id      string
	Restore Fate
}

func setting(id string, restore Fate) Row {
	row := Row{persistence.KindSetting, id, restore}
	Settings = append(Settings, row)
	return row
}

// Find returns the row of a setting. One that another release has written may have none.
func Find(id string) (_ Row, declared bool) {
	for _, row := range Settings {
		isBelow := strings.HasSuffix(row.id, "/") && strings.HasPrefix(id, row.id)
		if isBelow || id == row.id {
			return row, true
		}
	}
	return Row{}, false
}

// Key returns the key of a single record.
func (r Row) Key() persistence.Key { return r.KeyOf("") }

// KeyOf returns the key of one of many records. A single setting has no names: each would be a setting without a fate.
func (r Row) KeyOf(name string) persistence.Key {
	isSingle := r.kind == persistence.KindSetting && !strings.HasSuffix(r.id, "/")
	if isSingle && name != "" {
		panic("fact: " + r.id + name + " is not declared: give it a row in table.go")
	}
	return persistence.Key{Kind: r.kind, ID: r.id + name}
}

// Records yields the records below a prefix, in the order of their names.
func (r Row) Records(s Scanner) iter.Seq2[string, persistence.Record] {
	return func(yield func(string, persistence.Record) bool) {
		s.Scan(r.kind, r.id, func(stored persistence.Record) bool { return yield(stored.ID[len(r.id):], stored) })
	}
}

// Any reports whether there is such a record.
func (r Row) Any(s Scanner) bool {
	for range r.Records(s) {
		return true
	}
	return false
}
