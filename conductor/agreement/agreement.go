// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agreement

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"ferrite/cluster"
	"ferrite/internal/clusterversion"
	"ferrite/internal/prose"
	"ferrite/persistence"
)

// Key names the record of the settings that version 0.1.0 knows.
var Key = persistence.Key{Kind: persistence.KindSetting, ID: "agreed"}

var (
	addedKey = persistence.Key{Kind: persistence.KindSetting, ID: "agreed-added"}
	newerKey = persistence.Key{Kind: persistence.KindSetting, ID: "agreed-newer"}
)

// Party is one conductor that must agree with the others.
type Party struct {
	Name, Version string
	Settings      Settings
	Store         persistence.Store
	View          func() *cluster.View // returns the living members

	ClusterVersion clusterversion.Version
}

// Agree compares this conductor's settings with those of the cluster. A lone living conductor may change them, and so may several
// that have all been started with the same new ones; one that joins others may not.
func (c Party) Agree(ctx context.Context) error {
	if c.ClusterVersion.Has(clusterversion.MixedDrivers) {
		return c.agreeOnPermits(ctx)
	}
	first, added := c.Settings.Released(), c.Settings.added()
	if err := c.agreeOn(ctx, Key, first, func(m cluster.Member) bool { return m.Settings != first.hash() }); err != nil {
		return err
	}
	err := c.agreeOn(ctx, addedKey, added, func(m cluster.Member) bool { return m.AddedSettings != added.hash() })
	if err != nil || len(c.Settings.Newer) == 0 {
		return err
	}
	return c.agreeOn(ctx, newerKey, Settings{Newer: c.Settings.Newer}, c.Settings.contradicts)
}

// agreeOnPermits ignores the drivers in the record. It does not remove them, because a conductor with a full disk must be able to start.
func (c Party) agreeOnPermits(ctx context.Context) error {
	r, _ := c.Store.Get(Key)
	b, _ := r.Value.([]byte)
	if stored, err := decode(b); err == nil && stored.Valid == c.Settings.Valid {
		return nil
	}
	return c.agreeOn(ctx, Key, Settings{Valid: c.Settings.Valid}, func(cluster.Member) bool { return false })
}

// agreeOn compares one record. dissents reports whether a member runs with other settings than mine.
func (c Party) agreeOn(ctx context.Context, key persistence.Key, mine Settings, dissents func(cluster.Member) bool) error {
	for {
		r, ok := c.Store.Get(key)
		old, _ := r.Value.([]byte)
		theirs, err := decode(old)
		b := mine.over(theirs)
		if ok && string(old) == string(b) {
			return nil
		}
		what := difference(theirs, mine)
		if err != nil {
			what = "this version does not understand them: " + err.Error()
		}
		switch {
		case !ok:
		case what == "" && mine.Newer == nil && c.othersKeep(dissents): // another version's encoding of the same settings: keep it while a member uses it
			return nil
		case what != "" && (c.othersKeep(dissents) || theirs.Valid != mine.Valid && len(c.View().Members) > 1):
			return fmt.Errorf(differing, what+c.otherVersions())
		}
		_, err = c.Store.Commit(ctx, persistence.Tx{
			If: []persistence.Cond{{Key: key, Rev: r.Rev}}, Put: []persistence.Put{{Key: key, Value: b}},
		})
		if !errors.As(err, new(*persistence.Conflict)) {
			return err
		}
	}
}

// othersKeep reports that another living conductor has different settings. Conductors that restart with the same new settings after a
// full stop do not block each other.
func (c Party) othersKeep(dissents func(cluster.Member) bool) bool {
	return slices.ContainsFunc(c.View().Members, func(m cluster.Member) bool {
		return m.Name != c.Name && dissents(m)
	})
}

// differing is the message for a conductor whose settings differ.
const differing = "the cluster's settings differ from this conductor's: %s. Give all conductors the same; to change it, stop all, and start all with the new ones. " +
	`Drivers may differ, and change one conductor at a time, from cluster version 3 on: see "ferrite cluster raise-version"`

// Differ explains why a newcomer's settings are refused, once for the newcomer and once for our log; "" = they are accepted.
// Settings that this version cannot read are left to Agree.
func (a Settings) Differ(theirs []byte, version clusterversion.Version) (told, tell string) {
	x, err := decode(theirs)
	if version.Has(clusterversion.MixedDrivers) {
		a, x = Settings{Valid: a.Valid}, Settings{Valid: x.Valid}
	}
	if tell = difference(x, a); err != nil || tell == "" {
		return "", ""
	}
	return fmt.Sprintf(differing, difference(a, x)), tell
}

// otherVersions names the conductors that run another version than this one: a default may have changed between them.
func (c Party) otherVersions() string {
	by := map[string][]string{}
	for _, m := range c.View().Members {
		if m.Name != c.Name && m.Version != c.Version {
			by[m.Version] = append(by[m.Version], m.Name)
		}
	}
	text := ""
	for _, version := range slices.Sorted(maps.Keys(by)) {
		text += fmt.Sprintf("; %s: version %s", prose.And(by[version]), cmp.Or(version, "unknown"))
	}
	if text != "" {
		text += ", this one: " + c.Version
	}
	return text
}
