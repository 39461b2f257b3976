// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package drivers

import (
	"context"
	"errors"
	"log/slog"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/internal/config"
	"ferrite/node"
)

func host(t *testing.T) bmc.Host {
	return bmc.Host{
		Name: "c1", DataDir: t.TempDir(), Logger: slog.New(slog.DiscardHandler), Go: func(string, func(context.Context) error) {},
		OnStop: func(_ string, stop func(context.Context) error) {
			t.Cleanup(func() { assert.NoError(t, stop(context.Background())) })
		},
	}
}

// Nodes are placed by the skills that are known before the drivers start: they must be those of the drivers.
func TestDriversHaveTheSkillsThatNodesArePlacedBy(t *testing.T) {
	cfg := config.Defaults(Defaults())
	list := cfg.Descriptors()
	require.NoError(t, list.Validate())
	catalog := list.Catalog()
	all, err := list.Start(host(t))
	require.NoError(t, err)
	require.Len(t, all, len(catalog.Drivers))
	for name, d := range all {
		assert.Same(t, catalog.Drivers[name], d.Skills, name)
		assert.Equal(t, d.Ramdisk == nil, d.Image == nil, "%s has both checks of a deployment, or neither", name)
	}
	for _, h := range catalog.Types {
		d := all[h.Interfaces["power"][0]]
		require.NotNil(t, d, h.Name)
		assert.NotEmpty(t, d.Properties, "the API shows those of its first power interface for %s", h.Name)
	}
}

func TestEachNameIsDeclaredOnceAndOffered(t *testing.T) {
	all := (&Config{Programs: []string{"pdu"}}).Descriptors()
	types := all.Catalog().Types
	var offered, declared []string
	for _, kind := range node.InterfaceKinds {
		offered = append(offered, types.Interfaces(kind)...)
	}
	for _, d := range all {
		for _, in := range d.Interfaces {
			assert.NotContains(t, declared, in.Name)
			assert.Contains(t, offered, in.Name, "no hardware type lists it")
			declared = append(declared, in.Name)
		}
	}
	for i, name := range types.Names() {
		assert.NotContains(t, types.Names()[:i], name)
	}
}

func TestWhatIsEnabledByDefault(t *testing.T) {
	p := List{
		{
			Types:      []node.HardwareType{{Name: "a", Interfaces: map[string][]string{"power": {"late", "rare", "both", "unbuilt"}, "raid": {"both"}}}},
			Interfaces: []bmc.Interface{{Name: "late", Late: true}, {Name: "rare", OptIn: true}},
		},
		{Interfaces: []bmc.Interface{{Name: "both"}, {Name: "unlisted"}}},
	}.Policy()
	assert.Equal(t, []string{"both", "late"}, p.Enabled["power"])
	assert.Equal(t, []string{"both"}, p.Enabled["raid"])
	assert.Empty(t, p.Enabled["boot"])
}

func TestTheFirstFailureEndsValidateAndStart(t *testing.T) {
	broken := errors.New("broken")
	list := List{
		{},
		{Validate: func() error { return broken }, Start: func(bmc.Host) error { return broken }},
		{Validate: func() error { return nil }, Start: func(bmc.Host) error { t.Error("a later driver has started"); return nil }},
	}
	require.ErrorIs(t, list.Validate(), broken)
	_, err := list.Start(host(t))
	require.ErrorIs(t, err, broken)
}
