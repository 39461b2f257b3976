// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agreement

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"ferrite/cluster"
	"ferrite/internal/prose"
	"ferrite/node"
	"ferrite/persistence"
)

// Settings are the settings that must be equal on all conductors (L4).
type Settings struct {
	Valid         time.Duration
	HardwareTypes []string
	Enabled       map[string][]string
	// Added holds the enabled addedNames by setting, and the two lists above do not. Version 0.1.0 compares its record and the
	// gossiped hash byte for byte, so this part has a record and a hash of its own.
	Added map[string][]string `json:",omitempty"`
}

// addedNames are the hardware types and interfaces that version 0.1.0 does not know.
var addedNames = []string{"redfish", "redfish-https", "idrac", "idrac-redfish", "redfish-virtual-media", "idrac-redfish-virtual-media", "ipmitool-socat", "fake-graphical", "redfish-graphical"}

// Key names the record of the settings that version 0.1.0 knows.
var Key = persistence.Key{Kind: persistence.KindSetting, ID: "agreed"}

var addedKey = persistence.Key{Kind: persistence.KindSetting, ID: "agreed-added"}

// Released is the part that version 0.1.0 knows.
func (a Settings) Released() Settings { a.Added = nil; return a }

func (a Settings) added() Settings { return Settings{Added: a.Added} }

// Hashes identify the two parts in gossip.
func (a Settings) Hashes() (released, added string) { return a.Released().hash(), a.added().hash() }

// Party is one conductor that must agree with the others.
type Party struct {
	Name, Version string
	Settings      Settings
	Store         persistence.Store
	Membership    *cluster.Membership // nil = it runs alone
}

// Agree compares this conductor's settings with those of the cluster. A lone living conductor may change them, and so may several
// that have all been started with the same new ones; one that joins others may not.
func (c Party) Agree(ctx context.Context) error {
	released, added := c.Settings.Released(), c.Settings.added()
	if err := c.agreeOn(ctx, Key, released, func(m cluster.Member) bool { return m.Settings != released.hash() }); err != nil {
		return err
	}
	return c.agreeOn(ctx, addedKey, added, func(m cluster.Member) bool { return m.AddedSettings != "" && m.AddedSettings != added.hash() })
}

// agreeOn does so for one record. dissents reports whether a member runs with other settings than mine.
func (c Party) agreeOn(ctx context.Context, key persistence.Key, mine Settings, dissents func(cluster.Member) bool) error {
	b, err := json.Marshal(mine)
	if err != nil {
		return err
	}
	for {
		r, ok := c.Store.Get(key)
		old, _ := r.Value.([]byte)
		if ok && string(old) == string(b) {
			return nil
		}
		theirs, err := decode(old)
		what := difference(theirs, mine)
		if err != nil {
			what = "this version does not understand them: " + err.Error()
		}
		switch {
		case !ok || c.Membership == nil:
		case what == "" && c.othersKeep(dissents): // another version's encoding of the same settings: keep it while a member uses it
			return nil
		case what != "" && (c.othersKeep(dissents) || theirs.Valid != mine.Valid && len(c.Membership.View().Members) > 1):
			return fmt.Errorf(differing, what+c.otherVersions())
		}
		_, err = c.Store.Commit(ctx, persistence.Tx{
			If: []persistence.Cond{{Key: key, Rev: r.Rev}}, Put: []persistence.Put{{Key: key, Value: b}},
		})
		var conflict *persistence.Conflict
		if !errors.As(err, &conflict) {
			return err
		}
	}
}

// othersKeep reports that another living conductor has different settings. Conductors that restart with the same new settings after a
// full stop do not block each other.
func (c Party) othersKeep(dissents func(cluster.Member) bool) bool {
	return slices.ContainsFunc(c.Membership.View().Members, func(m cluster.Member) bool {
		return m.Name != c.Name && dissents(m)
	})
}

// hash names settings in few bytes.
func (a Settings) hash() string {
	b, _ := json.Marshal(a) // of plain fields
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:4])
}

// differing is the message for a conductor whose settings differ.
const differing = "the cluster's settings differ from this conductor's: %s. Give all conductors the same; to change it, stop all, and start all with the new ones"

// Of extracts the settings from a policy.
func Of(p *node.Policy) Settings {
	a := Settings{Valid: p.Valid, Enabled: map[string][]string{}, Added: map[string][]string{}}
	split := func(setting string, names []string) []string {
		old := []string{}
		a.Added[setting] = nil
		for _, name := range names {
			if slices.Contains(addedNames, name) {
				a.Added[setting] = append(a.Added[setting], name)
			} else {
				old = append(old, name)
			}
		}
		return old
	}
	a.HardwareTypes = split("enabled_hardware_types", slices.Sorted(slices.Values(p.HardwareTypes)))
	for kind, names := range p.Enabled {
		a.Enabled[kind] = split("enabled_"+kind+"_interfaces", names)
	}
	return a
}

// Differ explains why a newcomer's settings are refused, once for the newcomer and once for our log; "" = they are accepted.
// Settings that this version cannot read are left to Agree.
func (a Settings) Differ(theirs []byte) (told, tell string) {
	x, err := decode(theirs)
	if tell = difference(x, a); err != nil || tell == "" {
		return "", ""
	}
	return fmt.Sprintf(differing, difference(a, x)), tell
}

// decode reads what a conductor has written, perhaps one of another version.
func decode(b []byte) (a Settings, err error) {
	if len(b) > 0 {
		err = json.Unmarshal(b, &a)
	}
	return a, err
}

// difference names the first setting that differs, "" = none does. A setting that only one side has is unknown to the other's version
// and does not count.
func difference(theirs, mine Settings) string {
	if theirs.HardwareTypes != nil && !slices.Equal(theirs.HardwareTypes, mine.HardwareTypes) {
		return differs("enabled_hardware_types", theirs.HardwareTypes, mine.HardwareTypes)
	}
	for _, kind := range slices.Sorted(maps.Keys(theirs.Enabled)) {
		if here, known := mine.Enabled[kind]; known && !slices.Equal(theirs.Enabled[kind], here) {
			return differs("enabled_"+kind+"_interfaces", theirs.Enabled[kind], here)
		}
	}
	for _, setting := range slices.Sorted(maps.Keys(theirs.Added)) {
		if here, known := mine.Added[setting]; known && !slices.Equal(theirs.Added[setting], here) {
			return fmt.Sprintf("%s includes %v there and %v here", setting, theirs.Added[setting], here)
		}
	}
	if theirs.Valid != 0 && theirs.Valid != mine.Valid {
		return differs("the validity of permits", theirs.Valid, mine.Valid)
	}
	return ""
}

func differs(name string, theirs, mine any) string {
	return fmt.Sprintf("%s is %v there and %v here", name, theirs, mine)
}

// otherVersions names the conductors that run another version than this one: a default may have changed between them.
func (c Party) otherVersions() string {
	by := map[string][]string{}
	for _, m := range c.Membership.View().Members {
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
