// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agreement

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/cluster"
	"ferrite/conductor/drivers"
	"ferrite/internal/clusterversion"
	"ferrite/internal/config"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/memory"
)

// These are the hashes of the records that the releases store with their default settings.
const (
	firstHash = "c7a8df53" // 0.1.0 and 0.2.0
	addedHash = "a03775de" // 0.2.0
)

// version returns the default settings of a version with further power interfaces, by whether they are enabled.
func version(power map[string]bool, changes ...func(*node.Policy)) Settings {
	p := config.Defaults(drivers.Builtin().Policy())
	for name, enabled := range power {
		p.Types = append(slices.Clip(p.Types), node.HardwareType{Name: "ipmi", Interfaces: map[string][]string{"power": {name}}})
		if enabled {
			p.Enabled["power"] = append(p.Enabled["power"], name)
		}
	}
	for _, change := range changes {
		change(&p)
	}
	return Of(&p)
}

func withoutRedfish(p *node.Policy) { p.HardwareTypes = []string{"ipmi", "fake-hardware"} }
func withoutIPMI(p *node.Policy)    { p.HardwareTypes = []string{"redfish", "fake-hardware"} }

// site is a log and the conductors that are alive.
type site struct {
	t     *testing.T
	store *memory.Store
	alive map[string]cluster.Member

	version clusterversion.Version
}

func newSite(t *testing.T) *site {
	s := &site{t, memory.New(memory.Options{}), map[string]cluster.Member{}, clusterversion.Common}
	t.Cleanup(func() { assert.NoError(t, s.store.Close()) })
	return s
}

func (s *site) announce(name string, settings Settings) {
	m := cluster.Member{Name: name}
	settings.Announce(&m)
	s.alive[name] = m
}

func (s *site) view() *cluster.View {
	var members []cluster.Member
	for _, m := range s.alive {
		members = append(members, m)
	}
	return cluster.NewView(1, members)
}

// start starts or restarts a conductor, which leaves again if it is refused.
func (s *site) start(name string, settings Settings) error {
	s.announce(name, settings)
	err := Party{Name: name, Settings: settings, Store: s.store, View: s.view, ClusterVersion: s.version}.Agree(s.t.Context())
	if err != nil {
		delete(s.alive, name)
	}
	return err
}

func TestTheReleasesSeeTheirOwnHashes(t *testing.T) { // L4
	for name, settings := range map[string]Settings{
		"this version":  version(nil),
		"a later one":   version(map[string]bool{"pdu": true, "wol": false}),
		"a reused name": version(map[string]bool{"agent": true, "redfish-https": true}), // the releases know both for other kinds only
	} {
		var m cluster.Member
		settings.Announce(&m)
		assert.Equal(t, []string{firstHash, addedHash}, []string{m.Settings, m.AddedSettings},
			"%s: the releases refuse other defaults for the names that they know, so a driver for one that they leave off needs OptIn", name)

		s := newSite(t)
		require.NoError(t, s.start("c1", settings))
		for key, want := range map[persistence.Key]string{Key: firstHash, addedKey: addedHash} {
			r, _ := s.store.Get(key)
			stored, err := decode(r.Value.([]byte))
			require.NoError(t, err)
			assert.Equal(t, want, stored.hash(), "%s: record %s", name, key.ID)
		}
	}
}

// A released name that left the hashes would no longer be compared with a released conductor.
func TestEveryReleasedNameIsInOneHash(t *testing.T) { // L4
	p := config.Defaults(drivers.Builtin().Policy())
	p.HardwareTypes = p.Types.Names()
	for kind := range p.Enabled {
		p.Enabled[kind] = p.Types.Interfaces(kind)
	}
	var m cluster.Member
	Of(&p).Announce(&m)
	assert.Equal(t, []string{"3ead7952", "524fd31d"}, []string{m.Settings, m.AddedSettings}, "the hashes of 0.2.0 with every name enabled, in sorted order")
}

func TestAgreementWithTheReleases(t *testing.T) { // L4
	for _, row := range []struct {
		name    string
		peer    cluster.Member
		mine    Settings
		refusal string
	}{
		{"the peer knows ipmi", cluster.Member{Settings: firstHash, AddedSettings: addedHash}, version(nil, withoutIPMI), "enabled_hardware_types is fake-hardware,ipmi there and fake-hardware here"},
		{"the peer does not know pdu", cluster.Member{Settings: firstHash, AddedSettings: addedHash}, version(map[string]bool{"pdu": true}), ""},
		{"the peer knows redfish", cluster.Member{Settings: firstHash, AddedSettings: addedHash}, version(nil, withoutRedfish), "enabled_hardware_types includes redfish there and none here"},
	} {
		s := newSite(t)
		require.NoError(t, s.start("old", version(nil)))
		row.peer.Name, row.peer.Version = "old", "0.4.0"
		s.alive["old"] = row.peer
		if err := s.start("new", row.mine); row.refusal == "" {
			assert.NoError(t, err, row.name)
		} else {
			assert.ErrorContains(t, err, row.refusal+"; old: version 0.4.0", row.name)
		}
	}
}

func TestALaterDriverJoinsTheReleases(t *testing.T) { // L4
	network := &node.Skills{Kinds: []string{"network"}}
	manual := bmc.HardwareType("manual-management", map[string][]string{"power": {"fake"}, "deploy": {"direct", "noop"}})
	for _, row := range []struct {
		name    string
		driver  bmc.Descriptor
		refusal string
	}{
		{"a new type, and a known name for another kind", bmc.Descriptor{Types: []node.HardwareType{manual}}, ""},
		{"a known name that stays off", bmc.Descriptor{Interfaces: []bmc.Interface{{Name: "neutron", Skills: network, OptIn: true}}}, ""},
		{
			"a known name that is switched on",
			bmc.Descriptor{Interfaces: []bmc.Interface{{Name: "neutron", Skills: network}}},
			"enabled_network_interfaces is noop,flat there and noop,flat,neutron here",
		},
	} {
		p := config.Defaults(append(drivers.Builtin(), row.driver).Policy())
		p.HardwareTypes = append(p.HardwareTypes, node.HardwareTypeList(row.driver.Types).Names()...)
		s := newSite(t)
		require.NoError(t, s.start("old", version(nil)))
		s.alive["old"] = cluster.Member{Name: "old", Settings: firstHash, AddedSettings: addedHash}
		if err := s.start("new", Of(&p)); row.refusal == "" {
			assert.NoError(t, err, row.name)
		} else {
			assert.ErrorContains(t, err, row.refusal, row.name)
		}
	}
}

func TestOnlyNamesThatBothKnowAreCompared(t *testing.T) { // L4
	s := newSite(t)
	older := version(map[string]bool{"pdu": true})
	newer := func(pdu, wol bool) Settings { return version(map[string]bool{"pdu": pdu, "wol": wol}) }
	require.NoError(t, s.start("c1", older))
	require.NoError(t, s.start("c2", newer(true, false)))
	require.NoError(t, s.start("c2", newer(true, true)), "only c2 knows wol, so it may change it")
	require.ErrorContains(t, s.start("c3", newer(false, true)), "enabled_power_interfaces includes pdu there only")

	commits := s.store.Applied()
	require.NoError(t, s.start("c1", older))
	assert.Equal(t, commits, s.store.Applied(), "a restart writes nothing, and so keeps the names that it does not know")
	require.ErrorContains(t, s.start("c3", newer(true, false)), "enabled_power_interfaces includes wol there only")

	s.announce("c1", version(map[string]bool{"pdu": false})) // all are started with the same new settings
	require.NoError(t, s.start("c2", newer(false, true)))
	require.ErrorContains(t, s.start("c3", older), "enabled_power_interfaces includes pdu here only")
}

func TestOfTwoThatBringANameAtOnceTheFirstWins(t *testing.T) { // L4
	s := newSite(t)
	require.NoError(t, s.start("c1", version(map[string]bool{"pdu": true})))
	on, off := version(map[string]bool{"wol": true}), version(map[string]bool{"wol": false})
	s.announce("c3", off)
	require.NoError(t, s.start("c2", on))
	require.ErrorContains(t, s.start("c3", off), "includes wol there only")
}

func TestAMemberWhoseLetterIsMissingKeepsTheRecord(t *testing.T) { // L4
	s := newSite(t)
	require.NoError(t, s.start("c1", version(map[string]bool{"pdu": true})))
	s.alive["c1"] = cluster.Member{Name: "c1", Settings: firstHash, AddedSettings: addedHash, Incomplete: true}
	require.Error(t, s.start("c2", version(map[string]bool{"pdu": false})))
	require.NoError(t, s.start("c2", version(map[string]bool{"pdu": true, "wol": true})))
}

func TestOnlyALoneConductorChangesTheValidityOfPermits(t *testing.T) { // L4, S11
	s := newSite(t)
	short := version(nil, func(p *node.Policy) { p.Valid = time.Second })
	require.NoError(t, s.start("c1", version(nil)))
	s.announce("c1", short)
	require.ErrorContains(t, s.start("c2", short), "the validity of permits is 10s there and 1s here")
	require.NoError(t, s.start("c1", short))
}

func TestTheLeaderComparesANewcomer(t *testing.T) { // L4
	leader := version(map[string]bool{"pdu": true})
	differ := func(newcomer Settings) (string, string) {
		b, err := json.Marshal(newcomer)
		require.NoError(t, err)
		return leader.Differ(b, clusterversion.Common)
	}
	for _, newcomer := range []Settings{leader.Released(), version(nil), version(map[string]bool{"pdu": true, "wol": true})} {
		refusal, _ := differ(newcomer)
		assert.Empty(t, refusal)
	}
	refusal, reason := differ(version(map[string]bool{"pdu": false}))
	assert.Contains(t, refusal, "includes pdu there only")
	assert.Contains(t, reason, "includes pdu here only")
	refusal, _ = leader.Differ([]byte("another format"), clusterversion.Common)
	assert.Empty(t, refusal)
}

func TestFromVersion3OnlyPermitsMustAgree(t *testing.T) { // L4
	s := newSite(t)
	require.NoError(t, s.start("c1", version(nil)))
	s.version = clusterversion.MixedDrivers.Needs
	commits := s.store.Applied()
	other, short := version(nil, withoutIPMI), version(nil, func(p *node.Policy) { p.Valid = time.Second })
	require.NoError(t, s.start("c2", other))
	assert.Equal(t, commits, s.store.Applied(), "a conductor with a full disk can start")
	require.ErrorContains(t, s.start("c3", short), "the validity of permits is 10s there and 1s here")

	differ := func(newcomer Settings) string {
		b, err := json.Marshal(newcomer)
		require.NoError(t, err)
		refusal, _ := version(nil).Differ(b, s.version)
		return refusal
	}
	assert.Empty(t, differ(other))
	assert.Contains(t, differ(short), "the validity of permits")
}
