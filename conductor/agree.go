// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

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
	"ferrite/persistence"
)

// agreed are the settings that all conductors must have alike (L4).
type agreed struct {
	Valid         time.Duration
	HardwareTypes []string
	Enabled       map[string][]string
	// Added holds the enabled addedNames by setting, and the two lists above do not. Version 0.1.0 compares its record and the
	// gossiped hash byte for byte, so this part has a record and a hash of its own.
	Added map[string][]string `json:",omitempty"`
}

// addedNames are the hardware types and interfaces that version 0.1.0 does not know.
var addedNames = []string{"redfish", "idrac", "idrac-redfish", "redfish-virtual-media", "idrac-redfish-virtual-media"}

var agreedKey = persistence.Key{Kind: persistence.KindSetting, ID: "agreed"}

var addedKey = persistence.Key{Kind: persistence.KindSetting, ID: "agreed-added"}

// released is the part that version 0.1.0 knows, and added the rest.
func (a agreed) released() agreed { a.Added = nil; return a }
func (a agreed) added() agreed    { return agreed{Added: a.Added} }

// agree holds this conductor's settings against those of the cluster. A lone living conductor may change them, and so may several
// that have all been started with the same new ones; one that joins others may not.
func (c *Conductor) agree(ctx context.Context) error {
	released, added := c.agreed().released(), c.agreed().added()
	if err := c.agreeOn(ctx, agreedKey, released, func(m cluster.Member) bool { return m.Settings != released.hash() }); err != nil {
		return err
	}
	return c.agreeOn(ctx, addedKey, added, func(m cluster.Member) bool { return m.AddedSettings != "" && m.AddedSettings != added.hash() })
}

// agreeOn does so for one record. dissents reports whether a member runs with other settings than mine.
func (c *Conductor) agreeOn(ctx context.Context, key persistence.Key, mine agreed, dissents func(cluster.Member) bool) error {
	b, err := json.Marshal(mine)
	if err != nil {
		return err
	}
	for {
		r, ok := c.store.Get(key)
		old, _ := r.Value.([]byte)
		if ok && string(old) == string(b) {
			return nil
		}
		theirs, err := readAgreed(old)
		what := difference(theirs, mine)
		if err != nil {
			what = "this version does not understand them: " + err.Error()
		}
		switch {
		case !ok || c.membership == nil:
		case what == "" && c.othersKeep(dissents): // another version's words for the same: they stay until nobody there uses them
			return nil
		case what != "" && (c.othersKeep(dissents) || theirs.Valid != mine.Valid && len(c.membership.View().Members) > 1):
			return fmt.Errorf(differing, what+c.otherVersions())
		}
		_, err = c.store.Commit(ctx, persistence.Tx{
			If: []persistence.Cond{{Key: key, Rev: r.Rev}}, Put: []persistence.Put{{Key: key, Value: b}},
		})
		var conflict *persistence.Conflict
		if !errors.As(err, &conflict) {
			return err
		}
	}
}

// othersKeep reports that another living conductor has other settings than these. Those that are being started with the same new
// ones, after all were stopped, do not keep each other from it.
func (c *Conductor) othersKeep(dissents func(cluster.Member) bool) bool {
	return slices.ContainsFunc(c.membership.View().Members, func(m cluster.Member) bool {
		return m.Name != c.cfg.Name && dissents(m)
	})
}

// hash names settings in few bytes.
func (a agreed) hash() string {
	b, _ := json.Marshal(a) // of plain fields
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:4])
}

// differing is what a conductor is told that has other settings.
const differing = "the cluster's settings differ from this conductor's: %s. Give all conductors the same; to change it, stop all, and start all with the new ones"

// agreed are this conductor's.
func (c *Conductor) agreed() agreed {
	p := c.cfg.Policy
	a := agreed{Valid: p.Valid, Enabled: map[string][]string{}, Added: map[string][]string{}}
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

// differ words what a newcomer's settings are refused for, for it and for us; "" = nothing. What this version does not understand
// is no reason yet: see agree.
func (c *Conductor) differ(theirs []byte) (told, tell string) {
	mine := c.agreed()
	x, err := readAgreed(theirs)
	if tell = difference(x, mine); err != nil || tell == "" {
		return "", ""
	}
	return fmt.Sprintf(differing, difference(mine, x)), tell
}

// readAgreed reads what a conductor has written, perhaps one of another version.
func readAgreed(b []byte) (a agreed, err error) {
	if len(b) > 0 {
		err = json.Unmarshal(b, &a)
	}
	return a, err
}

// difference names the first setting that differs, "" = none does. What only one side has a value for is not known to the version
// of the other one, and no difference.
func difference(theirs, mine agreed) string {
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
func (c *Conductor) otherVersions() string {
	by := map[string][]string{}
	for _, m := range c.membership.View().Members {
		if m.Name != c.cfg.Name && m.Version != c.cfg.Version {
			by[m.Version] = append(by[m.Version], m.Name)
		}
	}
	text := ""
	for _, version := range slices.Sorted(maps.Keys(by)) {
		text += fmt.Sprintf("; %s: version %s", prose.And(by[version]), cmp.Or(version, "unknown"))
	}
	if text != "" {
		text += ", this one: " + c.cfg.Version
	}
	return text
}
