// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"strings"
	"testing"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/notify"
	"ferrite/persistence"
	"ferrite/persistence/memory"
)

// TestChassisInTheLog: stored with its notifications in one entry, in order, under its revision; secrets sealed with it.
func TestChassisInTheLog(t *testing.T) { // N1, S5
	s := memory.New(memory.Options{})
	t.Cleanup(func() { _ = s.Close() })
	c := &Resources{Store: s, Encoder: &notify.Encoder{Host: "c1", Level: "info"}, Logger: slog.New(slog.DiscardHandler)}
	ctx := context.Background()
	rules := inventory.ChassisRules
	change := func(m node.Msg) *inventory.Chassis {
		t.Helper()
		x, err := c.Change(ctx, node.Meta{}, rules.Change(m))
		if err != nil {
			t.Fatal(err)
		}
		got, _ := x.(*inventory.Chassis)
		return got
	}
	one := func(id string) (*inventory.Chassis, bool) { return persistence.One[inventory.Chassis](s, id) }
	list := func() (ids []string) {
		persistence.Each(s, 0, "", func(x *inventory.Chassis) bool { ids = append(ids, x.UUID); return true })
		return ids
	}
	for _, id := range []string{"b", "a", "c"} {
		change(inventory.Create[inventory.Chassis]{New: &inventory.Chassis{UUID: id, Extra: map[string]any{"n": 1.0}}})
	}
	if order := list(); strings.Join(order, "") != "bac" {
		t.Errorf("listed %v; wanted the order of creation", order)
	}
	first, _ := one("a")
	want := *first
	want.Description = "row 3"
	done := change(inventory.Update[inventory.Chassis]{Want: &want, Changed: []string{"description"}})
	if got, _ := one("a"); got.Description != "row 3" || got.Rev != done.Rev || got.Created != first.Created || got.Rev == first.Rev {
		t.Errorf("stored %+v, answered %+v", got, done)
	}
	for what, m := range map[string]node.Msg{
		"stale": inventory.Update[inventory.Chassis]{Want: &want, Changed: []string{"description"}}, "exists": inventory.Create[inventory.Chassis]{New: &want},
		"not_found": inventory.Delete[inventory.Chassis]{UUID: "z"},
	} {
		var e *node.Error
		if _, err := c.Change(ctx, node.Meta{}, rules.Change(m)); !errors.As(err, &e) {
			t.Errorf("%s: %v", what, err)
		}
	}
	n := persistence.Key{Kind: persistence.KindNode, ID: "n1"} // in no chassis
	if _, err := s.Commit(ctx, persistence.Tx{If: []persistence.Cond{{Key: n}}, Put: []persistence.Put{{Key: n, Value: &node.Node{UUID: "n1"}}}}); err != nil {
		t.Fatal(err)
	}
	change(inventory.Delete[inventory.Chassis]{UUID: "a"})
	if _, ok := one("a"); ok || len(list()) != 2 {
		t.Error("it is still there")
	}
	out, err := s.Outbox(ctx, 0, -1, 100)
	if err != nil {
		t.Fatal(err)
	}
	var told []string
	for _, e := range out {
		var body struct {
			Type    string `json:"event_type"`
			Payload struct {
				Data struct{ UUID string } `json:"ironic_object.data"`
			}
		}
		if err := json.Unmarshal(e.Body, &body); err != nil {
			t.Fatal(err)
		}
		if body.Payload.Data.UUID == "a" && !strings.HasSuffix(body.Type, ".error") {
			told = append(told, strings.TrimPrefix(body.Type, "baremetal.chassis."))
		}
	}
	if got := strings.Join(told, " "); !strings.HasPrefix(got, "create.start create.end update.start update.end") || !strings.HasSuffix(got, "delete.start delete.end") {
		t.Errorf("told %s", got)
	}
}
