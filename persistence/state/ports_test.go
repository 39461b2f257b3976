// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"fmt"
	"reflect"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/node/inventory"
	"ferrite/persistence"
)

func replicaWith(ports ...*inventory.Port) *Replica {
	r := NewReplica(NewCodec(nil), Bounds{}, nil, nil)
	for _, p := range ports {
		key := persistence.Key{Kind: persistence.KindPort, ID: p.UUID}
		r.x.put(&Stored{Key: key, Rev: p.Rev, Created: p.Created, Uniq: key.Kind.Info().Unique(p), Value: new(*p)})
	}
	return r
}

func requireSurvivesPacking(t *testing.T, p *inventory.Port) {
	t.Helper()
	got, _ := persistence.One[inventory.Port](replicaWith(p), p.UUID)
	require.Equal(t, p, got, "packedPort needs every field of a port")
}

func TestEachFieldOfAPortSurvivesPacking(t *testing.T) {
	samples := map[reflect.Kind]any{
		reflect.String: "text", reflect.Bool: true, reflect.Uint64: 7,
		reflect.Map: map[string]any{"port_id": "1"}, reflect.Struct: time.Unix(1, 2).UTC(),
	}
	for i := range reflect.TypeFor[inventory.Port]().NumField() {
		p := &inventory.Port{}
		field := reflect.ValueOf(p).Elem().Field(i)
		require.Contains(t, samples, field.Kind())
		field.Set(reflect.ValueOf(samples[field.Kind()]).Convert(field.Type()))
		requireSurvivesPacking(t, p)
	}
}

func TestOddLinksSurvivePacking(t *testing.T) {
	for _, link := range []map[string]any{
		nil,
		{},
		{"switch_id": "a", "switch_info": "", "port_id": "c"},
		{"switch_id": "a", "port_id": nil},
		{"hostname": "a", "port_id": "c"},
		{"network_type": "unmanaged"},
		{"switch_info": map[string]any{"model": 1.0}},
	} {
		requireSurvivesPacking(t, &inventory.Port{LocalLinkConnection: link})
	}
}

func TestASearchUnpacksOnlyThePortsThatItFinds(t *testing.T) {
	var ports []*inventory.Port
	for i := range 200 {
		id := fmt.Sprintf("%03d", i)
		link := map[string]any{"port_id": id}
		ports = append(ports, &inventory.Port{UUID: id, NodeUUID: fmt.Sprint(i % 50), Address: id, LocalLinkConnection: link, Created: 1})
	}
	q := persistence.PortSearch{After: ports[7], Wanted: func(p *inventory.Port) bool { return p.NodeUUID == "7" }}
	r := replicaWith(ports...)
	search := func() (found []*inventory.Port) {
		r.FindPorts(q, func(p *inventory.Port) bool {
			found = append(found, p)
			return len(found) < 2
		})
		return found
	}

	require.Equal(t, []*inventory.Port{ports[57], ports[107]}, search())
	require.Equal(t, []string{"007", "057", "107", "157"}, r.PortAddresses("7"))
	require.Less(t, testing.AllocsPerRun(10, func() { search() }), 50.0)
}

func TestWhatIsKeptForEachPortKeepsItsSizeClass(t *testing.T) {
	require.LessOrEqual(t, reflect.TypeFor[Stored]().Size(), uintptr(128))
	require.LessOrEqual(t, reflect.TypeFor[packedPort]().Size(), uintptr(160))
}
