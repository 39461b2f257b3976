// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/slow"
	"ferrite/internal/testwait"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/raftstore"
)

// Before the switch of formats, the node's owner and another conductor refuse an oversized record with the same text, and both accept one that fits.
func TestLargeRecordsMeetTheSameLimitEverywhere(t *testing.T) {
	slow.Test(t, "it waits for real conductors")
	cs := several(t, 2, func(_ int, c *Config) { c.KeepOldFormats = true })
	agree(t, cs...)
	if code, text := ask(t, cs[0], "POST", "/v1/nodes", `{"name":"n","driver":"fake-hardware"}`); code != 201 {
		t.Fatalf("%d %s", code, text)
	}
	set := func(c *Conductor, size int) (int, string) {
		return ask(t, c, "PATCH", "/v1/nodes/n", `[{"op":"add","path":"/instance_info/configdrive","value":"`+strings.Repeat("x", size)+`"}]`)
	}
	var refusals []string
	for _, c := range cs {
		if code, text := set(c, 350<<10); code != 200 {
			t.Errorf("350 KB: %d %.300s", code, text)
		}
		code, text := set(c, 600<<10)
		if code != 400 || !strings.Contains(text, "instance_info/configdrive") || !strings.Contains(text, "URL") {
			t.Errorf("600 KB: %d %.300s", code, text)
		}
		refusals = append(refusals, text)
	}
	if refusals[0] != refusals[1] {
		t.Errorf("%s\n%s", refusals[0], refusals[1])
	}
}

func TestAnyConductorStoresKeepsAndDeletesALargeDrive(t *testing.T) {
	slow.Test(t, "it waits for real conductors")
	cs := several(t, 2, nil)
	agree(t, cs...)
	code, text := ask(t, cs[0], "POST", "/v1/nodes", `{"name":"n","driver":"fake-hardware"}`)
	require.Equal(t, 201, code, text)
	provision(t, cs[0], "n", `{"target":"manage"}`, "manageable")
	provision(t, cs[0], "n", `{"target":"provide"}`, "available")
	for i, c := range cs { // one of them is not the owner
		drive := strings.Repeat("AAAA", 300<<10+i)
		provision(t, c, "n", `{"target":"active","configdrive":"`+drive+`"}`, "active")
		code, text = ask(t, c, "PATCH", "/v1/nodes/n", `[{"op":"add","path":"/instance_info/a","value":1}]`)
		require.Equal(t, 200, code, text)
		provision(t, c, "n", `{"target":"rebuild"}`, "active")
		key, _ := c.store.Holder("name/n")
		n, _ := c.store.Node(key.ID)
		require.IsType(t, node.Large{}, n.InstanceInfo["configdrive"])
		ref, _ := n.StoredDrive()
		require.NotContains(t, text, ref.Key)
		got, err := c.store.Large(ref)
		require.NoError(t, err)
		require.Len(t, got, len(drive))
		provision(t, c, "n", `{"target":"deleted"}`, "available")
		testwait.Until(t, "the drive is deleted", func() bool {
			_, err := c.store.Large(ref)
			return errors.Is(err, persistence.ErrLargeGone)
		})
	}
}

func TestTheFirstLargeValueIsStoredWhileAConductorIsDown(t *testing.T) { // L1
	slow.Test(t, "it waits for real conductors")
	cs := three(t)
	testwait.Until(t, "all three vote", func() bool { return cs[0].store.(*raftstore.Store).LogFigures().Voters == 3 })
	stop(t, cs[2])
	testwait.Until(t, "a large value is stored", func() bool {
		_, _, err := cs[0].store.Stash(t.Context(), "a value")
		require.NotErrorIs(t, err, persistence.ErrVersionTooLow)
		return err == nil
	})
}
