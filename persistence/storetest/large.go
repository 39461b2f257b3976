// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package storetest

import (
	"encoding/base64"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"ferrite/internal/testkit/testwait"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// Noise returns base64 of random bytes, as a config drive that does not compress. Equal seeds give equal texts.
func Noise(seed byte, size int) string {
	b := make([]byte, size*3/4)
	_, _ = rand.NewChaCha8([32]byte{seed}).Read(b) // it never fails
	return base64.StdEncoding.EncodeToString(b)
}

// putDrive writes a node with a config drive, or without one if that is nil.
func (s *suite) putDrive(i int, drive any) error {
	p := putNode(i, "")
	if drive != nil {
		p.Value.(*node.Node).InstanceInfo = map[string]any{"configdrive": drive, "image_source": "x"}
	}
	cur, _ := s.s.Get(p.Key)
	_, err := s.s.Commit(s.ctx, persistence.Tx{If: cond(p.Key, cur.Rev), Put: []persistence.Put{p}})
	return err
}

func (s *suite) gone(ref node.Large) bool {
	_, err := s.s.Large(ref)
	return errors.Is(err, persistence.ErrLargeGone)
}

func (s *suite) stash(v any) (node.Large, func()) {
	s.t.Helper()
	ref, release, err := s.s.Stash(s.ctx, v)
	if err != nil {
		s.t.Fatal(err)
	}
	return ref, release
}

// L7: equal values are one, a hold or a user keeps it, and nothing can refer to it afterwards.
func testStash(t *testing.T, s *suite) {
	drive := Noise(1, 1<<20)
	ref, release := s.stash(drive)
	again, releaseAgain := s.stash(drive)
	if again != ref {
		t.Fatalf("equal values are stored as %s and %s", ref.ID, again.ID)
	}
	release()
	if err := errors.Join(s.putDrive(1, ref), s.putDrive(2, ref)); err != nil {
		t.Fatal(err)
	}
	releaseAgain()
	if err := s.putDrive(1, nil); err != nil {
		t.Fatal(err)
	}
	n, _ := s.s.Node(uuid(2))
	if got, err := s.s.Large(ref); got != drive || n.InstanceInfo["configdrive"] != ref || n.InstanceInfo["image_source"] != "x" {
		t.Fatalf("the last user has %v, and reading gives %v", n.InstanceInfo, err)
	}
	s.must(persistence.Tx{If: cond(nodeKey(2), n.Rev), Del: []persistence.Key{nodeKey(2)}})
	testwait.Until(t, "the value is deleted with its last user", func() bool { return s.gone(ref) })
	var conflict *persistence.Conflict
	if err := s.putDrive(3, ref); !errors.As(err, &conflict) {
		t.Errorf("a reference to a deleted value gives %v", err)
	}

	unused, release := s.stash(map[string]any{"user_data": "x"})
	release()
	testwait.Until(t, "a released value without users is deleted", func() bool { return s.gone(unused) })
}

// L7: the store splits off what a transaction brings, also if that does not fit one entry.
func testLargeParts(t *testing.T, s *suite) {
	_, release := s.stash("the log uses the new formats from here on")
	release()
	for i, drive := range []any{Noise(2, 4<<10), Noise(3, 2<<20), map[string]any{"user_data": Noise(4, 4<<10), "n": 7.0}} {
		if err := s.putDrive(i, drive); err != nil {
			t.Fatal(err)
		}
		n, _ := s.s.Node(uuid(i))
		ref, _ := n.InstanceInfo["configdrive"].(node.Large)
		if got, err := s.s.Large(ref); !reflect.DeepEqual(got, drive) {
			t.Errorf("drive %d does not come back: %v", i, err)
		}
		if err := s.putDrive(i, "https://images.example/"+Noise(5, 2<<10)); err != nil || !s.gone(ref) {
			t.Errorf("drive %d stays after it was replaced: %v", i, err)
		}
		if n, _ := s.s.Node(uuid(i)); reflect.TypeOf(n.InstanceInfo["configdrive"]) != reflect.TypeFor[string]() {
			t.Error("a URL was split off")
		}
	}

	hardware := &inventory.Hardware{UUID: uuid(1), Inventory: map[string]any{"dmi": Noise(6, 1<<20), "cpus": 2.0}, PluginData: map[string]any{"a": []any{"b"}}}
	bios := &inventory.BIOS{UUID: uuid(1), CreatedAt: GoldenTime}
	for i := range 400 {
		bios.Settings = append(bios.Settings, node.BIOSSetting{Name: fmt.Sprint("Setting", i), Value: fmt.Sprint(i), Allowed: []string{"On", "Off"}, Upper: new(i), CreatedAt: GoldenTime})
	}
	bios.Settings[1].Value, bios.Settings[2].Value, bios.Settings[3].Value = "", `{"Value":"<ä>\`, "{"
	keys := []persistence.Key{{Kind: persistence.KindInventory, ID: uuid(1)}, {Kind: persistence.KindBIOS, ID: uuid(1)}}
	rev := s.must(persistence.Tx{If: cond(keys[0], 0), Put: []persistence.Put{{Key: keys[0], Value: hardware}, {Key: keys[1], Value: bios}}})
	hardware.Rev, hardware.Created, bios.Rev, bios.Created = rev, rev, rev, rev
	for i, want := range []any{hardware, bios} {
		if got, _ := s.s.Get(keys[i]); !reflect.DeepEqual(got.Value, want) {
			t.Errorf("the %s record does not come back whole", keys[i].Kind.Info().Name)
		}
	}
	some := s.s.StoredMembers(uuid(1), "cpus", "a", "absent")
	if some.Inventory["cpus"] != 2.0 || !reflect.DeepEqual(some.PluginData, hardware.PluginData) || s.s.StoredMembers(uuid(2)) != nil {
		t.Error("StoredMembers differs from Get")
	}
	if s.s.StoredInventory(uuid(1), "cpus").Inventory["cpus"] != 2.0 || s.s.StoredInventory(uuid(2)) != nil {
		t.Error("StoredInventory differs from Get")
	}
	var known persistence.Registries
	for range 2 {
		got := s.s.StoredBIOS(uuid(1), &known)
		for i := range got.Settings {
			got.Settings[i].CreatedAt = GoldenTime
		}
		if !reflect.DeepEqual(got, bios) || s.s.StoredBIOS(uuid(2), &known) != nil {
			t.Error("StoredBIOS differs from Get")
		}
	}
}
